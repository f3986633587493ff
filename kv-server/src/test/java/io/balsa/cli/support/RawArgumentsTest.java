package io.balsa.cli.support;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a JVM makes of its arguments, and what {@link RawArguments} makes of that. */
final class RawArgumentsTest {
    /** Of a process that was started with {@code java -jar balsa.jar} and the arguments, in a locale of that charset. */
    private static String[] typed(Charset charset, byte[]... arguments) {
        List<byte[]> commandLine = Stream.concat(
                        Stream.of("java", "-jar", "balsa.jar").map(word -> word.getBytes(UTF_8)),
                        Arrays.stream(arguments))
                .toList();
        return RawArguments.arguments(decoded(charset, arguments), commandLine, charset);
    }

    private static String[] decoded(Charset charset, byte[]... arguments) {
        return Arrays.stream(arguments).map(bytes -> new String(bytes, charset)).toArray(String[]::new);
    }

    @Test
    void nonAsciiArgumentsAreRecoveredInTheCLocale() {
        assertThat(typed(US_ASCII, "put".getBytes(UTF_8), "имя".getBytes(UTF_8), "год 😀".getBytes(UTF_8)))
                .containsExactly("put", "имя", "год 😀");
    }

    @Test
    void literalReplacementCharacterIsAccepted() {
        assertThat(typed(UTF_8, "a\uFFFDb".getBytes(UTF_8))).containsExactly("a\uFFFDb");
    }

    @Test
    void nonUtf8ArgumentIsRejected() {
        for (Charset charset : List.of(US_ASCII, UTF_8)) {
            assertThatThrownBy(() -> typed(charset, new byte[] {'a', (byte) 0xe9}))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("is not UTF-8")
                    .hasMessageContaining("--file");
        }
    }

    @Test
    void unrecoverableArgumentIsRejectedWithALocaleHint() {
        String[] hidden = decoded(US_ASCII, "имя".getBytes(UTF_8));
        for (List<byte[]> commandLine : List.of(
                List.<byte[]>of(), // No /proc.
                List.of("java".getBytes(UTF_8), "@arguments".getBytes(UTF_8)))) {
            assertThatThrownBy(() -> RawArguments.arguments(hidden, commandLine, US_ASCII))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("set LC_ALL=C.UTF-8");
        }
    }
}
