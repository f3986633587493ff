package io.balsa.base.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

final class SyntaxErrorsTest {
    private static final JsonFactory JSON = JsonFactories.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(JsonFactories.limits().maxNestingDepth(3).build())
            .build();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            {"a":[1       | expected close marker for Array (start marker at line: 1, column: 6)
            [{"a":1]      | expected '}' (for Object starting at line: 1, column: 2)
            {"a":1,"a":2} | Duplicate field 'a'
            {a:1}         | was expecting double-quote to start field name
            [0x1F]        | Unexpected character ('x' (code 120))
            [NaN]         | Non-standard token 'NaN'
            [+1]          | does not allow numbers to have plus signs
            [/**/]        | maybe a (non-standard) comment?
            [[[[]]]]      | exceeds the maximum allowed (3)
            """)
    void messageDescribesOnlyTheDocument(String document, String ending) {
        JacksonException error = catchThrowableOfType(JacksonException.class, () -> {
            try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), document.getBytes(UTF_8))) {
                json.nextToken();
                json.skipChildren();
            }
        });
        assertThat(SyntaxErrors.describe(error)).endsWith(ending).doesNotContain("`");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<html>", "{\"a\":", "{\"a\":[1}", "\0\0{\0"})
    void malformedObjectIsEmpty(String document) {
        assertThat(JsonObject.parse(document.getBytes(UTF_8))).isEqualTo(JsonObject.EMPTY);
    }
}
