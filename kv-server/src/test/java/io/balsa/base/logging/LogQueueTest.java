package io.balsa.base.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LogQueueTest {
    private final Queue<String> written = new ConcurrentLinkedQueue<>();
    private final LogQueue queue = new LogQueue(this::reportDrops);
    private final Semaphore reader = new Semaphore(0);

    /** Like the server's report, it passes through the queue. */
    private void reportDrops(long count) {
        queue.add(() -> written.add("dropped " + count), false);
    }

    @AfterEach
    void close() {
        reader.release();
        queue.release();
    }

    @Test
    void fullQueueDropsAndCountsLinesButKeepsAnError() {
        queue.add(reader::acquireUninterruptibly, false);
        List<String> lines = IntStream.range(1, LogQueue.CAPACITY)
                .mapToObj(Integer::toString)
                .toList();
        lines.forEach(line -> queue.add(() -> written.add(line), false));
        queue.add(() -> written.add("halted"), true);
        assertThat(queue.dropped()).isEqualTo(LogQueue.RESERVED);

        reader.release();
        assertThat(queue.flush()).isTrue();
        List<String> expected = new ArrayList<>(lines.subList(0, lines.size() - LogQueue.RESERVED));
        expected.addAll(List.of("halted", "dropped " + LogQueue.RESERVED));
        assertThat(List.copyOf(written)).isEqualTo(expected);
    }

    @Test
    void waitsEndWhileTheLogHangs() {
        queue.addAndWait(reader::acquireUninterruptibly, 1);
        assertThat(queue.flush()).isFalse();
        assertThat(queue.isWriting()).isTrue();
    }

    @Test
    @Tag("slow")
    void flushOutlastsTheStallLimitWhileTheLogMakesProgress() {
        for (int i = 0; i < 25; i++) {
            queue.add(LogQueueTest::writeSlowly, false);
        }
        queue.add(() -> written.add("halted"), true);
        assertThat(queue.flush()).isTrue();
        assertThat(written).containsExactly("halted");
    }

    @Test
    @Tag("slow")
    void slowLogGetsTheErrorBehindABacklogBeforeAnExit() {
        queue.add(() -> written.add("first"), false);
        for (int i = 0; i < 100; i++) {
            queue.add(LogQueueTest::writeSlowly, false);
        }
        queue.add(() -> written.add("halted"), true);
        queue.add(() -> written.add("last"), false);
        CompletableFuture.delayedExecutor(1_500, TimeUnit.MILLISECONDS).execute(queue::flushBeforeExit);
        assertThat(queue.flushBeforeExit()).isTrue();
        assertThat(String.join(", ", written)).matches("first, halted, last, dropped [789]\\d");
        assertThat(queue.dropped()).isZero();
    }

    @Test
    @Tag("slow")
    void exitSkipsNothingUnlessAnErrorWaits() {
        queue.add(() -> written.add("earlier error"), true);
        for (int i = 0; i < 25; i++) {
            queue.add(LogQueueTest::writeSlowly, false);
        }
        queue.add(() -> written.add("shut down"), false);
        assertThat(queue.flushBeforeExit()).isTrue();
        assertThat(written).containsExactly("earlier error", "shut down");
    }

    @Test
    void progressDoesNotExtendAWaitBeyondItsLimit() {
        queue.addAndWait(() -> writeRepeatedly(50), 300);
        assertThat(written).isEmpty();
    }

    /** Keeps the queue busy with this many further lines, or until the test ends. */
    private void writeRepeatedly(int lines) {
        if (lines == 0 || reader.availablePermits() > 0) {
            written.add("last");
        } else {
            queue.add(LogQueueTest::writeSlowly, false);
            queue.add(() -> writeRepeatedly(lines - 1), false);
        }
    }

    private static void writeSlowly() {
        try {
            Thread.sleep(100);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void linesAreWrittenAfterAFailureAndAfterARelease() {
        queue.add(
                () -> {
                    throw new OutOfMemoryError();
                },
                false);
        queue.add(() -> written.add("first"), false);
        queue.release();
        queue.add(() -> written.add("second"), false);
        queue.flush();
        assertThat(written).containsExactly("first", "second");
        assertThat(queue.dropped()).isOne();
    }
}
