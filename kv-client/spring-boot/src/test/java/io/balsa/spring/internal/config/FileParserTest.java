package io.balsa.spring.internal.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.StandardEnvironment;

final class FileParserTest {
    private final FileParser parser = new FileParser(new StandardEnvironment(), null);

    private List<String> parse(String extension, String text, Charset charset) {
        return parser.parse("p/application." + extension, extension, text.getBytes(charset)).stream()
                .flatMap(document ->
                        Stream.of(document.getPropertyNames()).map(name -> name + "=" + document.getProperty(name)))
                .toList();
    }

    @Test
    void byteOrderMarksAndLineEndingsMakeNoDifference() {
        Map.of("yml", "---", "properties", "#---").forEach((extension, separator) -> {
            for (String newline : List.of("\n", "\r\n")) {
                String text = String.join(newline, "größe: 東京 😀", separator, "b: $1", "");
                assertThat(parse(extension, text, UTF_8)).containsExactly("b=$1", "größe=東京 😀");
                assertThat(parse(extension, "\uFEFF" + text, UTF_8)).containsExactly("b=$1", "größe=東京 😀");
                assertThat(parse(extension, "\uFEFF", UTF_8)).isEmpty();
            }
            assertThat(parse(extension, "", UTF_8)).isEmpty();
        });
    }

    @Test
    void propertiesKeepTheirEscapes() {
        assertThat(parse("properties", "a=é \\é \\\\é \\u00e9 \\\r\n  é", UTF_8))
                .containsExactly("a=é é \\é é é");
    }

    @Test
    void otherEncodingsAreRejected() {
        for (String extension : List.of("yml", "properties")) {
            assertRejected(extension, "a: hunter2é!", ISO_8859_1, "UTF-8");
            for (Charset charset : List.of(UTF_16LE, UTF_16BE)) {
                assertRejected(extension, "a: hunter2", charset, "UTF-8");
                assertRejected(extension, "\uFEFFa: hunter2", charset, "UTF-8");
            }
        }
    }

    @Test
    void errorsNameTheCauseButNoValue() {
        assertRejected("yml", "a: hunter2\1", UTF_8, "control characters");
        assertRejected("yml", "a: 1\na: hunter2", UTF_8, "DuplicateKeyException at line 2, column 1");
        assertRejected("yml", "a: *hunter2", UTF_8, "line 1, column 4");
        assertRejected("yml", "a: !!int hunter2", UTF_8, "NumberFormatException");
        assertRejected("yml", "spring.profiles.include: [hunter2]", UTF_8, "sets spring.profiles.include");
        assertRejected("yml", "spring.config.activate.on-profile: a & b | hunter2", UTF_8, "spring.config.activate");
        assertRejected("properties", "spring.config.import=hunter2", UTF_8, "sets spring.config.import");
        assertRejected("properties", "a=C:\\users\\hunter2", UTF_8, "escape");
    }

    private void assertRejected(String extension, String text, Charset charset, String cause) {
        assertThatThrownBy(() -> parse(extension, text, charset))
                .hasMessageContainingAll("balsa:p/application." + extension, cause)
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }
}
