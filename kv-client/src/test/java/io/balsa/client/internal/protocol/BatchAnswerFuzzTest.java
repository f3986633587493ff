package io.balsa.client.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.internal.net.HttpTransport;
import io.balsa.fuzz.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** The answer to a batch: whatever it is, each operation gets one of its own. */
final class BatchAnswerFuzzTest implements FuzzTest {
    @Override
    public List<byte[]> examples() {
        return Stream.of(
                        "{\"results\":[{\"status\":200,\"key\":\"a\"},{\"status\":307,\"location\":\"http://h:1\",\"code\":\"not_leader\"}]}",
                        "{\"results\":[{\"status\":503,\"retryAfter\":\"1\",\"code\":\"batch_full\"},{\"status\":404}],\"more\":{\"a\":[1]}}")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    @Override
    public void check(byte[] input) {
        for (int operations = 1; operations <= 3; operations++) {
            List<HttpTransport.Reply> replies =
                    BatchResponse.of(new HttpTransport.Reply(200, "", "", input), operations);
            assertThat(replies).hasSize(operations);
            for (HttpTransport.Reply reply : replies) {
                boolean isUnreadable = reply.body().length == 0;
                assertThat(isUnreadable || Responses.isJson(reply)).isTrue();
                var _ = BatchResponse.mustBeResent(reply);
            }
        }
    }
}
