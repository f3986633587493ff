package io.balsa.port.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonBodyTest {
    private static final String HINT = "like {\"id\":\"n4\"}";

    private static JsonBody read(String body) {
        return JsonBody.read(ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8)), HINT, "id", "promote");
    }

    @Test
    void fieldsAreReadByName() {
        JsonBody body = read("{\"promote\":false,\"id\":\"n4\"}");
        assertThat(body.text("id")).isEqualTo("n4");
        assertThat(body.requiredText("id")).isEqualTo("n4");
        assertThat(body.flag("promote", true)).isFalse();
    }

    @Test
    void absentFieldsReturnTheirDefaults() {
        assertThat(read("{}").text("id")).isNull();
        assertThat(read("{\"id\":null}").text("id")).isNull();
        assertThat(read("{}").flag("promote", true)).isTrue();
    }

    @Test
    void bodyAtABufferOffsetIsReadWithoutMovingThePosition() {
        ByteBuffer buffer = ByteBuffer.allocateDirect(20);
        buffer.put(5, "{\"id\":\"a\"}".getBytes(StandardCharsets.UTF_8))
                .position(5)
                .limit(15);
        assertThat(JsonBody.read(buffer, HINT, "id").text("id")).isEqualTo("a");
        assertThat(buffer.position()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "\"id\"",
                "{",
                "{\"id\"",
                "{\"id\":",
                "{\"id\":\"n4\"}{}",
                "{\"id\":4.5}",
                "{\"id\":9223372036854775808}",
                "{\"id\":{}}",
                "{\"id\":[\"n4\"]}",
                "{\"id\":\"n4\",\"id\":\"n5\"}",
                "{\"name\":\"n4\"}"
            })
    void bodyThatIsNotAFlatObjectOfKnownFieldsIsRejected(String body) {
        assertThatThrownBy(() -> read(body))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.problem().code()).isEqualTo(Problem.BAD_REQUEST));
    }

    @Test
    void integerFieldCannotBeReadAsText() {
        JsonBody body = read("{\"id\":4}");
        assertThat(body.number("id")).isEqualTo(4);
        assertThatThrownBy(() -> body.text("id")).isInstanceOf(Refused.class);
    }

    @Test
    void fieldOfTheWrongTypeIsRejectedWithAMessageDescribingTheExpectedBody() {
        JsonBody body = read("{\"promote\":\"no\",\"id\":true}");
        assertThatThrownBy(() -> body.flag("promote", true)).isInstanceOf(Refused.class);
        assertThatThrownBy(() -> body.text("id")).hasMessage("the body must be " + HINT);
        assertThatThrownBy(() -> read("{}").requiredText("id")).isInstanceOf(Refused.class);
        assertThatThrownBy(() -> read("{\"promote\":null}").flag("promote", true))
                .isInstanceOf(Refused.class);
    }

    /** Each of these is an 'a' or more to a reader that does not look closely. */
    @ParameterizedTest
    @ValueSource(strings = {"c1a1", "e081a1", "eda080", "f08081a1", "80", "c3"})
    void invalidUtf8IsRejected(String hex) {
        byte[] id = HexFormat.of().parseHex(hex);
        ByteBuffer body = ByteBuffer.allocate(40).put("{\"id\":\"0123456789".getBytes(StandardCharsets.UTF_8));
        body.put(id).put("\"}".getBytes(StandardCharsets.UTF_8)).flip();
        assertThatThrownBy(() -> JsonBody.read(body, HINT, "id")).hasMessage("the body is not valid UTF-8");
    }

    @Test
    void byteOrderMarkIsSkipped() {
        byte[] body = "\uFEFF{\"id\":\"n\u00fc\"}".getBytes(StandardCharsets.UTF_8);
        assertThat(JsonBody.read(ByteBuffer.wrap(body), HINT, "id").text("id")).isEqualTo("n\u00fc");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16BE", "UTF-16LE", "UTF-32BE", "UTF-32LE"})
    void otherEncodingsAreRejected(String charset) {
        for (String mark : new String[] {"\uFEFF", ""}) {
            byte[] body = (mark + "{\"id\":\"n\"}").getBytes(Charset.forName(charset));
            assertThatThrownBy(() -> JsonBody.read(ByteBuffer.wrap(body), HINT, "id"))
                    .hasMessage("the body is not valid UTF-8");
        }
    }

    @Test
    void longUnknownFieldNameIsTruncatedInTheError() {
        assertThatThrownBy(() -> read("{\"" + "x".repeat(10_000) + "\":1}"))
                .satisfies(refused -> assertThat(refused.getMessage()).hasSizeLessThan(200));
    }
}
