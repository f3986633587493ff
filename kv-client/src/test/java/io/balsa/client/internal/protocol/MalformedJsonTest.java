package io.balsa.client.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.client.internal.net.HttpTransport;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The parser's unchecked exceptions must not reach the callers of a decoder, which expect an IOException. */
final class MalformedJsonTest {
    private static HttpTransport.Reply reply(String body) {
        return new HttpTransport.Reply(200, "", "", body.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<html>",
                "{\"version\":",
                "{\"results\":[{\"status\":200]}",
                "{\"version\":99999999999999999999}",
                "{\"a\":[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]}",
                "\0\0{\0"
            })
    void everyDecoderRejects(String body) {
        HttpTransport.Reply reply = reply(body);
        assertThatIOException().isThrownBy(() -> Responses.get(reply));
        assertThatIOException().isThrownBy(() -> Responses.put(reply));
        assertThatIOException().isThrownBy(() -> Responses.page(reply));
        assertThatIOException().isThrownBy(() -> JsonFields.of(reply));
        assertThatIOException().isThrownBy(() -> WatchEvent.read(reply.body()));
        assertThat(Problem.read(reply).code()).isEmpty();
        assertThat(BatchResponse.of(reply, 1).getFirst().body()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"1\"", "null", "[]", "99999999999999999999"})
    void valueOfTheWrongTypeIsRejected(String value) {
        assertThatIOException().isThrownBy(() -> Responses.get(reply("{\"version\":" + value + "}")));
        assertThatIOException().isThrownBy(() -> Responses.page(reply("{\"more\":" + value + "}")));
        assertThatIOException()
                .isThrownBy(() -> JsonFields.of(reply("{\"items\":[{\"version\":" + value + "}]}"))
                        .array("items", Responses::keyValue));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html>", "[]", "\0\0{\0"})
    void otherContentIsNotJson(String body) {
        assertThat(Responses.isJson(reply(body))).isFalse();
    }
}
