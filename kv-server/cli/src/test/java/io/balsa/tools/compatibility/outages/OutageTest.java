package io.balsa.tools.compatibility.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One row of {@link OutageComparison}, without the control, which needs the Git history. */
final class OutageTest {
    @Test
    @Tag("slow")
    void idleInstancesBackOffAndKeepTheirEntriesWhileAllServersAreDown(@TempDir Path work) throws Exception {
        ClientBuild client = new ClientBuild("current", OutageTest.class.getClassLoader());
        try (Servers servers =
                new Servers(new Build("current", ServerProcess.java()), work, "down", LocalNode.STEADY)) {
            Figures figures =
                    Row.idle(Fault.DOWN, 20).run(servers, List.of(client)).get(0);

            assertThat(figures.missedCounts()).isEmpty();
        }
    }
}
