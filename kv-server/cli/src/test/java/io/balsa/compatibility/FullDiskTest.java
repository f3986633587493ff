package io.balsa.compatibility;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.FullDiskCheck;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Deleting keys frees a disk that the server itself has filled. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class FullDiskTest {
    @Test
    @Timeout(600)
    void deletingTheNewestKeysOnAFullDiskLetsWritesResumeWithMvccHistoryEnabled(@TempDir Path work) throws Exception {
        fillAndDeleteTheNewestKeys(true, work);
    }

    static void fillAndDeleteTheNewestKeys(boolean withHistory, Path work) throws Exception {
        try (FullDiskCheck disk = new FullDiskCheck(work)) {
            assumeTrue(disk.mount(), "needs root");
            ServerProcess server = disk.start(new Build("today", ServerProcess.java()));
            try {
                int keys = disk.fill(server, withHistory);
                // Cleaning starts at the oldest segments, so it must move all remaining keys to reach the garbage.
                int kept = keys / 4;
                disk.delete(server, kept, keys);
                disk.awaitWrites(server);
                disk.fillAgain(server);
                disk.verify(server, 0, kept);
            } finally {
                server.kill();
            }
        }
    }
}
