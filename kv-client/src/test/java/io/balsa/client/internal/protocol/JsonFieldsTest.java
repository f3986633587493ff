package io.balsa.client.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JsonFieldsTest {
    private static JsonFields fields(String json) throws IOException {
        byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return JsonFields.of(new HttpTransport.Reply(200, "", "", body));
    }

    @Test
    void nestedArraysAreFoundAfterWhitespaceAndMultibyteText() throws IOException {
        JsonFields fields =
                fields("\uFEFF {'a':'\u20ac', 'outer' :\n [{'inner': [{'n':1}, {'n':2}]}, {'inner':[{'n':3}]}, {}]}");

        assertThat(fields.objects("outer", outer -> outer.objects("inner", inner -> inner.number("n"))))
                .containsExactly(List.of(1L, 2L), List.of(3L), List.of());
    }

    @Test
    void nullCountsAsAbsent() throws IOException {
        JsonFields fields = fields("{'a':null}");

        assertThat(fields.text("a", "none")).isEqualTo("none");
        assertThat(fields.number("a", -1)).isEqualTo(-1);
        assertThat(fields.flag("a")).isFalse();
        assertThatIOException()
                .isThrownBy(() -> fields.text("a"))
                .withMessage("the response is missing the field \"a\"");
    }

    @Test
    void fieldOfAnotherTypeIsRejected() throws IOException {
        JsonFields fields = fields("{'a':1}");

        assertThatIOException().isThrownBy(() -> fields.flag("a"));
        assertThatIOException().isThrownBy(() -> fields.stringOrNull("a"));
        assertThatIOException()
                .isThrownBy(() -> fields.objects("a", item -> item))
                .withMessage("expected a JSON array, found VALUE_NUMBER_INT");
    }

    @Test
    void unknownFieldsMustNotBeTruncatedOrTooDeep() {
        assertThatIOException().isThrownBy(() -> fields("{'a':[1,"));
        assertThatIOException().isThrownBy(() -> fields("{'a':" + "[".repeat(40) + "]".repeat(40) + "}"));
    }
}
