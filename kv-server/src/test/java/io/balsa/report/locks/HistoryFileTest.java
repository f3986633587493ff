package io.balsa.report.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Key;
import io.balsa.kv.LeaseEnd;
import io.balsa.kv.ReleaseReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class HistoryFileTest {
    private static final Key JOB = Key.of("job");
    private static final ByteBuffer VALUE = StandardCharsets.UTF_8.encode("höst");

    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Path file;
    private long now = 100;
    private LockHistory history = new LockHistory(() -> now, () -> true);

    HistoryFileTest(@TempDir Path directory) {
        file = directory.resolve("locks");
    }

    private HistoryFile start(String directoryId, long lastApplied) {
        now += 100;
        history = new LockHistory(() -> now, () -> true);
        return new HistoryFile(file, directoryId, history, () -> lastApplied, warnings::add);
    }

    private void passFrom1To2() {
        history.acquired(JOB, 1, VALUE, "app");
        history.ended(new LeaseEnd(
                1,
                "app",
                JOB,
                VALUE,
                LeaseEnd.Reason.RELEASED,
                "app",
                "ann",
                new ReleaseReason(ReleaseReason.Cause.FAILED, "größe")));
        history.acquired(JOB, 2, VALUE, null);
    }

    private LockHistory.View firstRun() {
        HistoryFile first = start("a", 9);
        passFrom1To2();
        first.close();
        return history.of(JOB, 2);
    }

    @Test
    void restartAndReplayChangeNothing() {
        LockHistory.View before = firstRun();
        start("a", 5).close();
        passFrom1To2();
        assertThat(history.of(JOB, 2)).usingRecursiveComparison().isEqualTo(before);
        assertThat(warnings).isEmpty();
    }

    @Test
    void holderWhoseEndWasMissedIsNotCurrent() {
        assertThat(firstRun().completeSinceMillis()).isEqualTo(200);
        start("a", 10).close();
        assertThat(history.of(JOB, 2).completeSinceMillis()).isEqualTo(300);
        start("a", 10).close();
        assertThat(history.of(JOB, 2).holds().get(0).state()).isEqualTo(Hold.State.HELD);
        assertThat(history.of(JOB, 0).holds().get(0).state()).isEqualTo(Hold.State.UNKNOWN);

        history.acquired(JOB, 7, VALUE, null);
        assertThat(history.of(JOB, 7).holds())
                .extracting(Hold::state)
                .containsExactly(Hold.State.HELD, Hold.State.UNKNOWN, Hold.State.RELEASED);
    }

    @Test
    void crashKeepsWhatWasSavedButLeavesAGap() {
        try (HistoryFile crashed = start("a", 9)) {
            passFrom1To2();
            crashed.saveChanges();
            start("a", 9).close();
        }
        assertThat(history.of(JOB, 2).holds()).hasSize(2);
        assertThat(history.of(JOB, 2).completeSinceMillis()).isEqualTo(300);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void onlyTheOwnerCanReadTheFileEvenAfterAnInterruptedSave() throws IOException {
        Path leftover = Files.createFile(file.resolveSibling("locks.tmp"));
        Files.setPosixFilePermissions(leftover, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(firstRun().holds()).hasSize(2);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void fileOfAnotherDirectoryIsIgnored() {
        assertThat(firstRun().holds()).hasSize(2);
        start("b", 9).close();
        assertThat(history.of(JOB, 2).holds()).isEmpty();
    }

    @Test
    void everyTruncationAndChangedByteIsOnlyAWarning() throws IOException {
        assertThat(firstRun().holds()).hasSize(2);
        byte[] intact = Files.readAllBytes(file);
        for (int at = 0; at < intact.length; at++) {
            byte[] changed = intact.clone();
            changed[at]++;
            for (byte[] damaged : List.of(changed, Arrays.copyOf(intact, at))) {
                Files.write(file, damaged);
                start("a", 9).close();
                assertThat(history.of(JOB, 2).holds()).isEmpty();
            }
        }
        assertThat(warnings).hasSize(2 * intact.length);
    }

    @Test
    void unwritableFileIsReportedOnce() throws IOException {
        try (HistoryFile running = start("a", 9)) {
            Files.createDirectories(file.resolve("obstacle"));
            passFrom1To2();
            running.saveChanges();
        }
        assertThat(warnings).singleElement().asString().contains("cannot be saved");
        assertThat(file.resolveSibling("locks.tmp")).doesNotExist();
    }
}
