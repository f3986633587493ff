package io.balsa.cli.support;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** No option silently cancels {@code --fence}. */
final class FenceOptionsTest {
    @Test
    void secondFenceIsRejected() {
        assertThatThrownBy(() -> CommandLine.populateCommand(new FenceOptions(), "--fence=a=1", "--fence=b=2"))
                .hasMessageContaining("should be specified only once");
    }

    @Test
    void fenceAndNoFenceAreRejected() {
        FenceOptions options = CommandLine.populateCommand(new FenceOptions(), "--fence=a=1", "--no-fence");

        assertThatThrownBy(() -> options.options(Map.of())).hasMessageContaining("cannot be combined");
    }
}
