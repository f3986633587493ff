package io.balsa.cli.support;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.base.arguments.Arguments;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisabledOnOs(OS.WINDOWS)
final class ArgumentsTest {
    @Test
    void decodedArgumentsAreUnchanged() {
        assertThat(Arguments.checked("put", "имя", "год 😀")).containsExactly("put", "имя", "год 😀");
    }

    @Test
    void argumentThatTheLocaleCouldNotDecodeIsRejected() {
        String inTheCLocale = new String("имя".getBytes(UTF_8), US_ASCII);
        String notUtf8 = new String(new byte[] {'a', (byte) 0xe9}, UTF_8);
        for (String decoded : List.of(inTheCLocale, notUtf8)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Arguments.checked("put", decoded))
                    .withMessageContainingAll("is not UTF-8", "set LC_ALL=C.UTF-8", "--file");
        }
    }
}
