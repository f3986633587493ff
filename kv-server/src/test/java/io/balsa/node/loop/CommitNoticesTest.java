package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Precondition;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Observer;
import io.balsa.node.StallGuard;
import io.balsa.node.Timeouts;
import io.balsa.node.VoterRecorder;
import io.balsa.raft.EntryId;
import io.balsa.raft.Envelope;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a leader tells its follower of a commit. No tick occurs after the election. */
final class CommitNoticesTest {
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId PEER = new NodeId(2);
    private static final long MILLI = 1_000_000;
    private static final Command PUT = new Command.Put(Key.of("key"), ByteBuffer.allocate(1), Precondition.NONE, false);

    private final MemoryLog log = new MemoryLog();
    private final AtomicLong nowNanos = new AtomicLong();
    private final BlockingQueue<Envelope> responses = new LinkedBlockingQueue<>();
    private final BlockingQueue<Long> notices = new LinkedBlockingQueue<>();
    private final RaftLoop loop = TestLoop.of(
            new KvStateMachine(new MemoryState()),
            log,
            VoterRecorder.NONE,
            sent -> sent.forEach(envelope -> responses.add(new Envelope(PEER, SELF, respond(envelope.message())))),
            Observer.NONE,
            nowNanos::get,
            SELF,
            PEER);

    private Message respond(Message message) {
        if (message instanceof Message.AppendEntries append) {
            if (append.entries().isEmpty()) {
                notices.add(append.leaderCommit());
            }
            long last = append.prevLog().index() + append.entries().size();
            return new Message.AppendEntriesReply(append.term(), true, last, 0, EntryId.NONE, append.round());
        }
        return message instanceof Message.PreVote
                ? new Message.PreVoteReply(message.term(), true)
                : new Message.RequestVoteReply(message.term(), true);
    }

    @BeforeEach
    void elect() {
        while (!loop.status().isLeader()) {
            run(RaftLoop::tick);
        }
        notices.clear();
    }

    /** Runs the loop until it is idle. */
    private void run(Input first) {
        boolean more = loop.turn(List.of(first));
        while (more || !responses.isEmpty() || loop.nanosUntilCommitNotice() == 0) {
            List<Envelope> received = new ArrayList<>();
            responses.drainTo(received);
            Input receive = node -> node.receive(received);
            more = loop.turn(
                    loop.nanosUntilCommitNotice() == 0
                            ? List.of(receive, RaftLoop::sendCommitNotice)
                            : List.of(receive));
        }
    }

    /** Commits a command after a pause, and returns its index. */
    private long write(long pauseNanos, Command command) {
        nowNanos.addAndGet(pauseNanos);
        run(node -> {});
        run(node -> node.write(CommandCodec.encode(command), 100, result -> {}));
        return log.last().index();
    }

    @Test
    void eachIsolatedChangeGetsOneImmediateNotice() {
        assertThat(notices).containsExactly(write(2 * MILLI, PUT), write(2 * MILLI, PUT));
        assertThat(loop.nanosUntilCommitNotice()).isEqualTo(RaftLoop.NEVER);
    }

    @Test
    void burstGetsNoticesOnlyForItsFirstAndLastChange() {
        long first = write(0, PUT);
        long last = first;
        for (int i = 0; i < 10; i++) {
            last = write(MILLI / 2, PUT);
        }
        assertThat(notices).containsExactly(first);
        assertThat(loop.nanosUntilCommitNotice()).isEqualTo(MILLI);

        long isolated = write(2 * MILLI, PUT);
        assertThat(notices).containsExactly(first, last, isolated);
    }

    @Test
    void leaseGetsNoticesOnlyForItsGrantAndItsExpiry() {
        long grant = write(0, new LeaseCommand.Grant(3_000));
        for (int i = 0; i < 10; i++) {
            nowNanos.addAndGet(400 * MILLI);
            run(node -> {});
        }
        assertThat(log.last().index())
                .as("the log has entries of the lease clock")
                .isGreaterThan(grant + 2);
        assertThat(notices).containsExactly(grant, log.last().index());
    }

    @Test
    void threadWakesUpForADelayedNotice() throws Exception {
        write(0, PUT);
        long last = write(0, PUT);
        notices.clear();
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
        try {
            RaftThread thread = new RaftThread(loop, executor, new StallGuard(Timeouts.LAN), 4, 4, failure -> {});
            thread.receive(List.of());
            executor.submit(() -> nowNanos.addAndGet(MILLI)).get();
            assertThat(notices.poll(Long.getLong("balsa.await.seconds", 60), TimeUnit.SECONDS))
                    .isEqualTo(last);
        } finally {
            executor.shutdownNow();
        }
    }
}
