package io.balsa.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** An argument as it was typed, whatever the locale has made of it: the same text, or refused. */
final class ArgumentFuzzTest implements FuzzTest {
    @Override
    public List<byte[]> examples() {
        return List.of(
                "key".getBytes(StandardCharsets.UTF_8),
                "b\u00fccher \uD83D\uDE00".getBytes(StandardCharsets.UTF_8),
                "\uFFFD".getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void check(byte[] input) {
        for (Charset locale : List.of(StandardCharsets.US_ASCII, StandardCharsets.UTF_8)) {
            String[] decoded = {"put", new String(input, locale)};
            List<byte[]> commandLine = List.of(new byte[] {'b'}, new byte[] {'p', 'u', 't'}, input);
            try {
                String typed = RawArguments.arguments(decoded, commandLine, locale)[1];
                assertThat(Arrays.equals(typed.getBytes(StandardCharsets.UTF_8), input))
                        .isTrue();
            } catch (IllegalArgumentException noText) {
                assertThat(new String(input, StandardCharsets.UTF_8)).contains("\uFFFD");
            }
        }
    }
}
