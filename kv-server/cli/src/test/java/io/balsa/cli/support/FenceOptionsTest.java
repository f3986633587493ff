package io.balsa.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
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
    void fenceCannotReplaceThatOfAnEnclosingLock() {
        FenceOptions options = CommandLine.populateCommand(new FenceOptions(), "--fence=a=1");

        assertThat(options.options(Map.of("BALSA_LOCK", "a", "BALSA_FENCE", "1")))
                .hasSize(1);
        assertThat(options.options(Map.of("BALSA_LOCK", "b"))).hasSize(1);
        assertThatThrownBy(() -> options.options(Map.of("BALSA_LOCK", "b", "BALSA_FENCE", "2")))
                .hasMessageContaining("env -u BALSA_FENCE");
    }

    @Test
    void fenceAndNoFenceAreRejected() {
        FenceOptions options = CommandLine.populateCommand(new FenceOptions(), "--fence=a=1", "--no-fence");

        assertThatThrownBy(() -> options.options(Map.of())).hasMessageContaining("cannot be combined");
    }
}
