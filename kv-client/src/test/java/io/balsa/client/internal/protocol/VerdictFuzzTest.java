package io.balsa.client.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.fuzz.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Refusals and redirects: each proves something, and where it sends the client is an address that means itself. */
final class VerdictFuzzTest implements FuzzTest {
    @Override
    public List<byte[]> examples() {
        return Stream.of(
                        "http://127.0.0.1:8081/v1/kv/a",
                        "http://[fe80::1%25eth0]:8081",
                        "HTTP://Balsa_1.example.",
                        "http://b\u00fccher.example:80/",
                        "{\"code\":\"not_leader\",\"detail\":\"n2 leads\",\"outcome\":\"not_applied\",\"retryable\":true,"
                                + "\"leader\":\"http://h:1\",\"limit\":1,\"actual\":2,\"modRevision\":3}",
                        "<html>502</html>")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    @Override
    public void check(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        Endpoint endpoint = Endpoint.ofLocation(text);
        if (endpoint != null) {
            assertThat(Endpoint.parse(endpoint.url())).isEqualTo(endpoint);
            assertThat(endpoint.port()).isBetween(1, 65_535);
            assertThat(endpoint.authority()).doesNotContain("%");
            var _ = endpoint.address();
        }
        for (int status : new int[] {200, 302, 307, 400, 408, 429, 503}) {
            Outcome outcome = Outcome.of(new HttpTransport.Reply(status, text, text, input));
            assertThat(outcome instanceof Outcome.Done).isEqualTo(status == 200);
            assertThat(outcome instanceof Outcome.Redirect).isEqualTo(status == 307 && endpoint != null);
        }
    }
}
