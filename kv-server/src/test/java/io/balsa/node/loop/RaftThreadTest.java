package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Precondition;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.Observer;
import io.balsa.node.Refusal;
import io.balsa.node.StallGuard;
import io.balsa.node.StorageException;
import io.balsa.node.Timeouts;
import io.balsa.node.WriteResult;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server of one, which elects itself, on a thread that has other work too. */
@Timeout(20)
final class RaftThreadTest {
    private static final NodeId SELF = new NodeId(1);
    private static final long TIMEOUT_MILLIS = 10_000;

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final MemoryLog log = new MemoryLog();
    private final AtomicInteger turns = new AtomicInteger();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final StallGuard guard = new StallGuard(Timeouts.LAN);
    private final RaftThread thread = new RaftThread(loop(), executor, guard, 4, 4, failure::complete);

    private RaftLoop loop() {
        Observer observer = new Observer() {
            @Override
            public void turn(long nanos, int inputs) {
                turns.incrementAndGet();
            }
        };
        return TestLoop.of(new KvStateMachine(new MemoryState()), log, envelopes -> {}, observer, SELF);
    }

    @AfterEach
    void end() {
        executor.shutdownNow();
    }

    private void startAndLead() {
        thread.start();
        await().until(() -> thread.status().isLeader());
    }

    /** Makes the next write fail. The first write ensures that the leader's no-op entry is already stored. */
    private void startWithCorruptLog() {
        startAndLead();
        get(write());
        log.failure = new CorruptStoreException("a bit has flipped");
    }

    private CompletableFuture<WriteResult> write() {
        CompletableFuture<WriteResult> result = new CompletableFuture<>();
        write(result::complete);
        return result;
    }

    private void write(Consumer<WriteResult> reply) {
        Key key = Key.of("key");
        ByteBuffer value = ByteBuffer.wrap(new byte[] {1});
        thread.write(CommandCodec.encode(new Command.Put(key, value, Precondition.NONE, false)), TIMEOUT_MILLIS, reply);
    }

    private static boolean isRejectedAsStopping(@Nullable WriteResult result) {
        return result instanceof WriteResult.NotApplied refused && refused.reason() == Refusal.STOPPING;
    }

    /** Closes on another thread, and returns as soon as new writes are rejected. */
    private CompletableFuture<Void> beginClose() {
        CompletableFuture<Void> closed = CompletableFuture.runAsync(() -> {
            try {
                thread.close();
            } catch (InterruptedException interrupted) {
                throw new AssertionError(interrupted);
            }
        });
        await().until(() -> isRejectedAsStopping(write().getNow(null)));
        return closed;
    }

    /** Blocks the Raft thread in the callback of a write, until the returned future is completed. */
    private CompletableFuture<Void> blockInReply() {
        CompletableFuture<Void> go = new CompletableFuture<>();
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        write(result -> {
            blocked.complete(null);
            go.join();
        });
        get(blocked);
        return go;
    }

    /** Not join(): what hangs must fail here. */
    private static <T> T get(CompletableFuture<T> future) {
        return future.orTimeout(5, TimeUnit.SECONDS).join();
    }

    private CompletableFuture<Void> block() throws InterruptedException {
        CompletableFuture<Void> go = new CompletableFuture<>();
        CountDownLatch blocked = new CountDownLatch(1);
        executor.execute(() -> {
            blocked.countDown();
            go.join();
        });
        blocked.await();
        return go;
    }

    private static void pause(long millis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @Test
    void requestsThatAreSubmittedTogetherShareATurnAlthoughOthersRunMeanwhile() {
        startAndLead();
        List<Integer> turnsAtReply = new CopyOnWriteArrayList<>();
        thread.submitTogether(() -> {
            write(_ -> turnsAtReply.add(turns.get()));
            WriteResult other = get(CompletableFuture.supplyAsync(() -> get(write())));
            assertThat(other).isInstanceOf(WriteResult.Applied.class);
            assertThat(turnsAtReply).isEmpty();
            write(_ -> turnsAtReply.add(turns.get()));
        });
        await().until(() -> turnsAtReply.size() == 2);
        assertThat(turnsAtReply).containsOnly(turnsAtReply.getFirst());
    }

    @Test
    void requestsThatAreSubmittedTogetherCountSeparatelyAndAreRejectedTogether() throws InterruptedException {
        startAndLead();
        CompletableFuture<Void> go = block();
        List<CompletableFuture<WriteResult>> admitted = new ArrayList<>();
        List<CompletableFuture<WriteResult>> rejected = new ArrayList<>();
        thread.submitTogether(() -> Stream.generate(this::write).limit(5).forEach(admitted::add));
        thread.submitTogether(() -> Stream.generate(this::write).limit(2).forEach(rejected::add));
        assertThat(rejected)
                .extracting(result -> ((WriteResult.NotApplied) get(result)).reason())
                .containsExactly(Refusal.BUSY, Refusal.BUSY);
        go.complete(null);
        assertThat(admitted).hasSize(5).allMatch(result -> get(result) instanceof WriteResult.Applied);
    }

    @Test
    void renewalsHaveAHigherLimitThanOtherRequests() throws InterruptedException {
        startAndLead();
        CompletableFuture<Void> go = block();
        Stream.generate(this::write).limit(4).forEach(_ -> {});
        List<WriteResult> results = new CopyOnWriteArrayList<>();
        thread.submitTogether(() -> {
            write(results::add);
            for (int i = 0; i < 5; i++) {
                thread.write(CommandCodec.encode(new LeaseCommand.KeepAlive(1, 0)), TIMEOUT_MILLIS, results::add);
            }
        });
        assertThat(results).hasSize(2).hasOnlyElementsOfType(WriteResult.NotApplied.class);
        go.complete(null);
        await().until(() -> results.size() == 6);
        assertThat(results.subList(2, 6)).hasOnlyElementsOfType(WriteResult.Applied.class);
    }

    @Test
    void requestIsSubmittedAlthoughTheRestOfItsBatchFails() {
        startAndLead();
        CompletableFuture<WriteResult> result = new CompletableFuture<>();
        assertThatIllegalStateException()
                .isThrownBy(() -> thread.submitTogether(() -> {
                    write(result::complete);
                    throw new IllegalStateException();
                }));
        assertThat(get(result)).isInstanceOf(WriteResult.Applied.class);
    }

    /** What servers tell each other when they meet: the status of the last tick may be older than a change of the membership. */
    @Test
    void onDemandStatusIncludesChangesSinceTheLastTick() {
        startAndLead();
        for (int i = 0; i < 50; i++) {
            get(write());
            long last = get(
                    CompletableFuture.supplyAsync(() -> thread.statusNow().log().lastIndex(), executor));
            assertThat(last).isEqualTo(log.last().index());
        }
    }

    @Test
    void inputsArrivingWhileTheThreadIsBusyAreBatchedIntoTheNextLoopIteration() throws InterruptedException {
        startAndLead();
        CompletableFuture<Void> go = block();
        List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            writes.add(write());
        }
        int before = turns.get();
        assertThat(get(write()))
                .isInstanceOfSatisfying(
                        WriteResult.NotApplied.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Refusal.BUSY));
        go.complete(null);
        writes.forEach(RaftThreadTest::get);
        assertThat(turns.get() - before).isLessThanOrEqualTo(4);
    }

    @Test
    void loopStopsAfterAStorageFailure() throws InterruptedException {
        startAndLead();
        log.failure = new StorageException("the disk has failed");
        CompletableFuture<WriteResult> lost = write();
        assertThat(get(failure)).isSameAs(log.failure);
        int before = turns.get();
        pause(100);
        assertThat(turns.get()).isEqualTo(before);
        assertThat(lost).as("the process is halted").isNotDone();
        thread.close();
    }

    /** The executor would log it and go on, and no tick would ever follow. */
    @Test
    void assertionErrorBetweenLoopIterationsIsReportedAsAFailure() throws InterruptedException {
        startAndLead();
        log.bug = new AssertionError("in the status");
        assertThat(get(failure)).isSameAs(log.bug);
        thread.close();
    }

    @Test
    void pendingWritesCompleteWithUnknownOutcomeOnStoreCorruption() throws InterruptedException {
        startWithCorruptLog();
        assertThat(get(write())).isInstanceOf(WriteResult.Unknown.class);
        assertThat(get(failure)).isSameAs(log.failure);
        CompletableFuture<WriteResult> after = write();
        thread.close();
        assertThat(get(after)).matches(RaftThreadTest::isRejectedAsStopping);
    }

    @Test
    void tickAfterStoreCorruptionDoesNotDropQueuedWrites() throws Exception {
        startWithCorruptLog();
        // The callback runs on the Raft thread, so this write is queued before the tick that is already scheduled.
        CompletableFuture<WriteResult> after = failure.thenCompose(corruption -> write());
        get(write());
        executor.schedule(() -> {}, 2 * Timeouts.TICK_MILLIS, TimeUnit.MILLISECONDS)
                .get();
        thread.close();
        assertThat(get(after)).matches(RaftThreadTest::isRejectedAsStopping);
    }

    /** Otherwise, the closing thread and the Raft thread would access the loop concurrently. */
    @Test
    void closeWaitsUntilTheLoopHasStoppedAfterStoreCorruption() {
        startWithCorruptLog();
        CompletableFuture<Void> go = blockInReply();
        CompletableFuture<Void> closed = beginClose();
        pause(100);
        boolean closedEarly = closed.isDone();
        go.complete(null);
        get(closed);
        assertThat(closedEarly).isFalse();
    }

    @Test
    void closeCompletesWritesQueuedDuringTheLastLoopIteration() {
        startAndLead();
        CompletableFuture<Void> go = blockInReply();
        CompletableFuture<WriteResult> queued = write();
        CompletableFuture<Void> closed = beginClose();
        go.complete(null);
        get(closed);
        assertThat(queued).isCompleted();
    }

    @Test
    void closeCompletesQueuedWritesAndRejectsNewOnes() throws Exception {
        startAndLead();
        CompletableFuture<Void> go = block();
        CompletableFuture<WriteResult> waiting = write();
        CompletableFuture<Void> closed = beginClose();
        go.complete(null);
        closed.get(5, TimeUnit.SECONDS);
        assertThat(get(waiting)).isNotNull();
        int before = turns.get();
        pause(50);
        assertThat(turns.get()).as("ticks").isEqualTo(before);
    }
}
