package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Consistency;
import io.balsa.node.Observer;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.StallGuard;
import io.balsa.node.Timeouts;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteResult;
import io.balsa.raft.EntryId;
import io.balsa.raft.Envelope;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The leader of two voters on a real event loop. The test decides when each flush ends, and advances the guard's clock. */
@Timeout(60)
final class BlockedLoopTest {
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId PEER = new NodeId(2);
    private static final long PATIENT_MILLIS = 600_000;

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Semaphore flushBegan = new Semaphore(0);
    private final Semaphore flushMayEnd = new Semaphore(0);
    private final StallGuard guard = new StallGuard(Timeouts.LAN);
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private volatile boolean holdsFlushes;
    private long skippedNanos;

    private final MemoryLog log = new MemoryLog() {
        @Override
        public void write(@Nullable HardState newHardState, List<LogEntry> newEntries) {
            if (holdsFlushes) {
                flushBegan.release();
                flushMayEnd.acquireUninterruptibly();
            }
            super.write(newHardState, newEntries);
        }
    };

    @SuppressWarnings("NullAway.Init") // Each test calls lead() first.
    private RaftThread node;

    private void lead(NodeId... voters) {
        RaftLoop loop = TestLoop.of(
                new KvStateMachine(new MemoryState()), log, sent -> sent.forEach(this::respond), Observer.NONE, voters);
        node = new RaftThread(loop, group.next(), guard, 100, 100, failure::complete);
        node.start();
        await().until(() -> node.status().isLeader());
        assertThat(write(PATIENT_MILLIS).join()).isInstanceOf(WriteResult.Applied.class);
        holdsFlushes = true;
    }

    /** Responds as a healthy follower. Like a socket, a timer is served only when the event loop polls. */
    private void respond(Envelope envelope) {
        Message request = envelope.message();
        Message response;
        if (request instanceof Message.AppendEntries append) {
            response = new Message.AppendEntriesReply(
                    append.term(),
                    true,
                    append.prevLog().index() + append.entries().size(),
                    0,
                    EntryId.NONE,
                    append.round());
        } else if (request instanceof Message.PreVote) {
            response = new Message.PreVoteReply(request.term(), true);
        } else {
            response = new Message.RequestVoteReply(request.term(), true);
        }
        var _ = group.schedule(() -> node.receive(List.of(new Envelope(PEER, SELF, response))), 0, TimeUnit.SECONDS);
    }

    @AfterEach
    void stop() {
        releaseDisk();
        assertThat(failure).isNotDone();
        var _ = group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private void releaseDisk() {
        holdsFlushes = false;
        flushMayEnd.release();
    }

    private CompletableFuture<WriteResult> write(long timeoutMillis) {
        CompletableFuture<WriteResult> result = new CompletableFuture<>();
        Command put = new Command.Put(Key.of("key"), ByteBuffer.allocate(1), Precondition.NONE, false);
        node.write(CommandCodec.encode(put), timeoutMillis, result::complete);
        return result;
    }

    private CompletableFuture<ReadResult> read(long timeoutMillis) {
        CompletableFuture<ReadResult> result = new CompletableFuture<>();
        node.read(new Query.Get(Key.of("key")), Consistency.LINEARIZABLE, timeoutMillis, result::complete);
        return result;
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += StallGuard.CHECK_MILLIS) {
            jump(StallGuard.CHECK_MILLIS);
        }
    }

    private void jump(long millis) {
        skippedNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        guard.check(System.nanoTime() + skippedNanos, node.status());
    }

    @Test
    void eachResponseLeavesTheEventLoopBeforeTheNextFlushBegins() throws InterruptedException {
        lead(SELF, PEER);
        CompletableFuture<WriteResult> flushing = write(PATIENT_MILLIS);
        flushBegan.acquire();
        for (int i = 0; i < 20; i++) {
            // A connection on this event loop needs one task to encode a response, and another to send it.
            var sent = flushing.thenApplyAsync(result -> result, group).thenApplyAsync(result -> result, group);
            flushing = write(PATIENT_MILLIS);
            flushMayEnd.release();
            flushBegan.acquire();
            assertThat(sent).isCompletedWithValueMatching(WriteResult.Applied.class::isInstance);
        }
    }

    @Test
    void hungBackgroundFlushStallsTheLeaderInTheSameWay() throws InterruptedException {
        log.defersAppends = true;
        stalledLeaderStopsClaimingToLeadAndEndsEachRequestWithItsTrueOutcome();
    }

    @Test
    void stalledLeaderStopsClaimingToLeadAndEndsEachRequestWithItsTrueOutcome() throws InterruptedException {
        lead(SELF, PEER);
        long term = node.status().term();
        var inLog = write(100_000);
        flushBegan.acquire();
        var queued = write(PATIENT_MILLIS);
        var read = read(PATIENT_MILLIS);
        pass(700);
        assertThat(node.status().isLeader()).isTrue();
        assertThat(queued).isNotDone();

        pass(1_000);
        WriteResult rejected = new WriteResult.NotApplied(Refusal.NO_LEADER, null, term);
        assertThat(node.status().leader()).isNull();
        assertThat(node.status().role()).isEqualTo("follower");
        assertThat(queued).isCompletedWithValue(rejected);
        assertThat(write(PATIENT_MILLIS)).isCompletedWithValue(rejected);
        assertThat(read).isCompletedWithValue(new ReadResult.Refused(Refusal.NO_LEADER, null, term));
        assertThat(inLog).isNotDone();
        pass(100_000);
        assertThat(inLog).isCompletedWithValue(new WriteResult.Unknown(Uncertainty.COMMIT_TIMEOUT, null, term));

        releaseDisk();
        await().until(() -> node.status().isLeader());
        assertThat(write(PATIENT_MILLIS).join())
                .isInstanceOfSatisfying(
                        WriteResult.Applied.class,
                        applied -> assertThat(applied.index())
                                .as("a no-op and three writes, without the rejected ones")
                                .isEqualTo(4));
    }

    @Test
    void stalledSoleVoterKeepsRequestsUntilTheirDeadlines() throws InterruptedException {
        lead(SELF);
        long term = node.status().term();
        var inLog = write(PATIENT_MILLIS);
        flushBegan.acquire();
        var write = write(1_000);
        var read = read(1_000);
        pass(3_000);
        var patient = write(PATIENT_MILLIS);
        assertThat(guard.stalledMillis()).isPositive();
        assertThat(write).isCompletedWithValue(new WriteResult.NotApplied(Refusal.BUSY, SELF, term));
        assertThat(read).isCompletedWithValue(new ReadResult.Refused(Refusal.TIMEOUT, SELF, term));
        releaseDisk();
        assertThat(List.of(inLog.join(), patient.join())).hasOnlyElementsOfType(WriteResult.Applied.class);
    }

    @Test
    void pauseOfTheWholeProcessIsNoStall() throws InterruptedException {
        lead(SELF, PEER);
        var inLog = write(PATIENT_MILLIS);
        flushBegan.acquire();
        jump(StallGuard.CHECK_MILLIS);
        jump(60_000);
        assertThat(guard.stalledMillis()).isZero();
        assertThat(inLog).isNotDone();
    }
}
