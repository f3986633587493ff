package io.balsa.tools.compatibility.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs one row of {@link OutageCheck} in the slow tier. */
final class OutageTest {
    @Test
    @Tag("slow")
    void idleInstancesBackOffAndKeepTheirEntriesWhileAllServersAreDown(@TempDir Path work) throws Exception {
        try (FaultInjector faults =
                new FaultInjector(new Build("current", ServerProcess.java()), work, LocalNode.STEADY)) {
            Figures figures = Row.idle(Fault.DOWN, 20).run(faults);

            assertThat(figures.missedCounts()).isEmpty();
        }
    }
}
