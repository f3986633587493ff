package io.balsa.base.platform;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ChildArgumentsTest {
    @Test
    void onlyWindowsRefusesDoubleQuotes() {
        List<String> quoted = List.of("balsa", "get", "a\"b\"c");
        Platform.LINUX.requireIntactArguments(quoted);
        Platform.WINDOWS.requireIntactArguments(List.of("balsa", "get", "a b*"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Platform.WINDOWS.requireIntactArguments(quoted))
                .withMessageContaining("double quotes");
    }
}
