package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Precondition;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Observer;
import io.balsa.node.StallGuard;
import io.balsa.node.Storage;
import io.balsa.node.Timeouts;
import io.balsa.node.VoterRecorder;
import io.balsa.node.WriteResult;
import io.balsa.raft.NodeId;
import io.balsa.storage.log.CommitObserver;
import io.balsa.storage.log.FlushMode;
import io.balsa.storage.log.LmdbLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When {@link RaftThread} runs a turn. Only the test advances its clock, so no tick can hide a missing wake-up. */
final class TurnSchedulingTest {
    private static final NodeId SELF = new NodeId(1);
    private static final int WRITES = 10;
    private static final Duration WAIT_MAX = Duration.ofSeconds(Long.getLong("balsa.await.seconds", 60));

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong nowMillis = new AtomicLong();
    private final Semaphore turns = new Semaphore(0);
    private final AtomicInteger backgroundFlushes = new AtomicInteger();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    @AfterEach
    void stop() {
        executor.shutdownNow();
        assertThat(failure).isNotDone();
    }

    private RaftLoop loop(Storage log, NodeId... voters) {
        Observer observer = new Observer() {
            @Override
            public void turn(long nanos, int inputs) {
                turns.release();
            }
        };
        return TestLoop.of(
                new KvStateMachine(new MemoryState()),
                log,
                VoterRecorder.NONE,
                sent -> {},
                observer,
                () -> nowMillis.get() * 1_000_000,
                voters);
    }

    private RaftThread thread(RaftLoop loop) {
        return new RaftThread(loop, executor, new StallGuard(Timeouts.LAN), 4, 4, failure::complete);
    }

    /** Elects a sole voter, and writes without ever starting its timer. Only these writes' turns and flushes are counted. */
    private void writeWithoutTicks(Storage log) throws InterruptedException {
        RaftLoop loop = loop(log, SELF);
        while (loop.status().state().appliedIndex() == 0) {
            loop.turn(List.of(RaftLoop::tick));
        }
        turns.drainPermits();
        backgroundFlushes.set(0);
        RaftThread thread = thread(loop);
        Command put = new Command.Put(Key.of("key"), ByteBuffer.allocate(1), Precondition.NONE, false);
        try {
            for (int i = 0; i < WRITES; i++) {
                CompletableFuture<WriteResult> result = new CompletableFuture<>();
                thread.write(CommandCodec.encode(put), WAIT_MAX.toMillis(), result::complete);
                assertThat(result).succeedsWithin(WAIT_MAX).isInstanceOf(WriteResult.Applied.class);
            }
        } finally {
            thread.close();
        }
    }

    @Test
    void writeTakesTwoTurns() throws InterruptedException {
        writeWithoutTicks(new MemoryLog());
        assertThat(turns.availablePermits()).isEqualTo(2 * WRITES);
    }

    @ParameterizedTest
    @CsvSource({"BLOCKING, 0", "BACKGROUND, " + WRITES})
    void writeToARealLogWaitsForNoTick(FlushMode mode, int expectedInBackground, @TempDir Path directory)
            throws InterruptedException {
        CommitObserver observer = new CommitObserver() {
            @Override
            public void committed(long nanos, int entries, long bytes) {}

            @Override
            public void flushedInBackground() {
                backgroundFlushes.incrementAndGet();
            }
        };
        try (LmdbLog log =
                LmdbLog.open(directory, 1L << 30, new LmdbLog.Options(4 << 10, 0, 0, 1 << 20, mode), observer)) {
            writeWithoutTicks(log);
        }
        assertThat(backgroundFlushes).hasValue(expectedInBackground);
    }

    /** After a pause, the leader's messages may be waiting to be read. */
    @Test
    void missedTicksStartNoElection() throws Exception {
        RaftThread follower = thread(loop(new MemoryLog(), SELF, new NodeId(2), new NodeId(3)));
        follower.start();
        assertThat(roleOf(follower)).isEqualTo("follower");

        advance(10L * Timeouts.LAN.electionMillisMax());
        assertThat(roleOf(follower)).isEqualTo("follower");

        for (int millis = 0; millis < Timeouts.LAN.electionMillisMax(); millis += Timeouts.TICK_MILLIS) {
            advance(Timeouts.TICK_MILLIS);
        }
        assertThat(roleOf(follower)).isEqualTo("pre-candidate");
    }

    private void advance(long millis) throws InterruptedException {
        nowMillis.addAndGet(millis);
        turns.acquire();
    }

    private String roleOf(RaftThread thread) throws Exception {
        return executor.submit(() -> thread.statusNow().leadership().role()).get();
    }
}
