package io.balsa.storage.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.node.Storage;
import io.balsa.node.StorageException;
import io.balsa.raft.EntryId;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackgroundAppendTest {
    private static final LmdbLog.Options OPTIONS =
            new LmdbLog.Options(4 << 10, 0, 64 << 10, 64 << 10, FlushMode.BACKGROUND);

    private final List<Integer> commits = new ArrayList<>();
    private final CountDownLatch done = new CountDownLatch(1);
    private long nowMillis;

    private Flusher flusher() {
        return new Flusher(FlushMode.ADAPTIVE, () -> nowMillis * 1_000_000);
    }

    private LmdbLog open(Path directory) {
        return LmdbLog.open(directory, 1L << 30, OPTIONS, (nanos, entries, bytes) -> commits.add(entries));
    }

    private static List<LogEntry> entry(long index, int bytes) {
        return List.of(new LogEntry(index, 0, ByteBuffer.allocate(bytes)));
    }

    @Test
    void logIsReadableButNotWritableUntilTheFlushIsFinished(@TempDir Path directory) throws InterruptedException {
        try (LmdbLog log = open(directory)) {
            log.write(null, entry(1, 1));
            Storage.Flush flush = requireNonNull(log.startAppend(entry(2, 1), done::countDown));
            log.truncateBefore(2);
            log.prepare();
            assertThat(log.read(1, log.last().index(), Long.MAX_VALUE)).isEqualTo(entry(1, 1));
            List<Runnable> writes = List.of(
                    () -> log.startAppend(entry(2, 1), () -> {}),
                    () -> log.write(new HardState(1, null), List.of()),
                    () -> log.reset(new EntryId(9, 1)));
            writes.forEach(write -> assertThatThrownBy(write::run).hasMessageContaining("during a flush"));
            done.await();
            assertThat(flush.isDone()).isTrue();
            assertThat(flush.finish()).isPositive();
            assertThat(log.last().index()).isEqualTo(2);
        }
    }

    @Test
    void writesThatNeedLmdbAreLeftToTheCaller(@TempDir Path directory) {
        try (LmdbLog log = open(directory)) {
            log.write(null, entry(1, 1));
            assertThat(log.startAppend(entry(1, 2), () -> {})).as("a conflict").isNull();
            assertThat(log.startAppend(entry(2, 32 << 10), () -> {}))
                    .as("a large entry")
                    .isNull();
            log.truncateBefore(2);
            assertThat(log.startAppend(entry(2, 1), () -> {}))
                    .as("a compaction")
                    .isNull();
        }
    }

    @Test
    void closeCompletesTheFlush(@TempDir Path directory) {
        for (int index = 1; index <= 2; index++) {
            try (LmdbLog log = open(directory)) {
                assertThat(log.startAppend(entry(index, 1), () -> {})).isNotNull();
                if (index == 2) {
                    log.abandon();
                }
            }
        }
        assertThat(commits).containsExactly(1, 1);
        try (LmdbLog log = open(directory)) {
            assertThat(log.last().index()).isEqualTo(2);
        }
    }

    @Test
    void failedFlushWakesTheCallerAndThrows() throws InterruptedException {
        StorageException failure = new StorageException("I/O error");
        try (Flusher flusher = flusher()) {
            CompletableFuture<Long> result = flusher.start(
                    () -> {
                        throw failure;
                    },
                    done::countDown);
            done.await();
            assertThatThrownBy(() -> Flusher.await(result)).isSameAs(failure);
        }
    }

    @Test
    void lastingSlownessMovesFlushesToTheBackgroundButAShortSpikeDoesNot() {
        Runnable slowFlush = () -> nowMillis += 3;
        try (Flusher flusher = flusher()) {
            flusher.run(slowFlush);
            assertThat(flusher.usesBackground()).isFalse();
            for (int i = 0; i < 5; i++) {
                flusher.run(slowFlush);
            }
            assertThat(flusher.usesBackground()).isTrue();
            for (int i = 0; i < 50; i++) {
                flusher.run(() -> {});
            }
            assertThat(flusher.usesBackground()).isFalse();
        }
    }

    @Test
    void oneStallMovesAThousandFlushesToTheBackground() {
        try (Flusher flusher = flusher()) {
            flusher.run(() -> nowMillis += 50);
            for (int i = 0; i < 1_000; i++) {
                assertThat(flusher.usesBackground()).isTrue();
                flusher.run(() -> {});
            }
            assertThat(flusher.usesBackground()).isFalse();
        }
    }
}
