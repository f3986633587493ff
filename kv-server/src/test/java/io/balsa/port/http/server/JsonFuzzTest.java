package io.balsa.port.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Small bodies of JSON. A text that was read is the same when it is written and read again. */
final class JsonFuzzTest implements FuzzTest {
    @Override
    public List<byte[]> examples() {
        return Stream.of(
                        "{\"id\":\"n4\",\"text\":\"a\\u00fc\\n\\\"\",\"flag\":false}",
                        "{\"text\":null,\"flag\":true}",
                        "\u0000{\u0000\"\u0000i\u0000d\u0000\"\u0000:\u0000\"\u0000n\u0000\"\u0000}")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    @Override
    public void check(byte[] input) {
        JsonBuffer json = new JsonBuffer();
        json.beginObject();
        json.textField("text", input); // Whatever it is, this is JSON.
        json.endObject();
        assertThat(read(json.between("", "")).text("text")).isEqualTo(new String(input, StandardCharsets.UTF_8));
        try {
            JsonBody body = read(ByteBuffer.wrap(input));
            var _ = body.flag("flag", false);
            String text = body.requiredText("text");
            if (StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
                json.clear().beginObject();
                json.field("text", text);
                json.endObject();
                assertThat(read(json.between("", "")).text("text")).isEqualTo(text);
            }
        } catch (Refused refused) {
            assertThat(refused.problem().code().status()).isEqualTo(400);
        }
    }

    private static JsonBody read(ByteBuffer body) {
        return JsonBody.read(body, "an example", "id", "text", "flag");
    }
}
