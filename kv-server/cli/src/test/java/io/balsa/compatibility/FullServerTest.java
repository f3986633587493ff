package io.balsa.compatibility;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.Exchange;
import io.balsa.testkit.compatibility.FullDiskCheck;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** More cases like {@link FullDiskTest}. Too slow for Maven's tiers: {@code .ci/run --long damage} runs them. */
@Tag("on-demand")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs tmpfs")
final class FullServerTest {
    @Test
    @Timeout(600)
    void deletingTheNewestKeysOnAFullDiskLetsWritesResumeWithMvccHistoryDisabled(@TempDir Path work) throws Exception {
        FullDiskTest.fillAndDeleteTheNewestKeys(false, work);
    }

    @Test
    @Timeout(600)
    void burstsOfLargeValuesLeaveDiskSpaceForDeletes(@TempDir Path work) throws Exception {
        try (FullDiskCheck disk = new FullDiskCheck(work)) {
            assumeTrue(disk.mount(), "needs root");
            ServerProcess server = disk.start(new Build("today", ServerProcess.java()));
            try {
                Exchange.of("PUT /v1/history", "{\"enabled\":true}").succeedAt(server);
                // The second round starts with files that have grown, and a disk that has little free space.
                for (int round = 0; round < 2; round++) {
                    disk.delete(server, 0, disk.flood(server));
                    disk.awaitWrites(server);
                }
            } finally {
                server.kill();
            }
        }
    }
}
