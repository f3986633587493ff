package io.balsa.port.http;

import io.balsa.kv.Access;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.HolderListener;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.ChangeResult;
import io.balsa.node.Consistency;
import io.balsa.node.LockWait;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import io.balsa.port.watch.Watches;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.NodeId;
import io.balsa.report.locks.LockHistory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Node} without Raft that applies commands to a real state machine on a dedicated thread. Tests can make it
 * reject requests, lose write outcomes or delay responses.
 */
public final class InProcessNode implements Node, AutoCloseable {
    public static final NodeId OWN = new NodeId(1);
    public static final NodeId OTHER = new NodeId(2);

    private final ExecutorService thread = Executors.newSingleThreadExecutor(daemon());
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(daemon());
    /** Added to the watches' clock. */
    public final AtomicLong clockOffsetMillis = new AtomicLong();

    public final Watches watches =
            new Watches(1 << 20, 300, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()) + clockOffsetMillis.get());
    public final LockHistory lockHistory = new LockHistory(System::currentTimeMillis, () -> true);
    private final KvStateMachine machine = new KvStateMachine(new MemoryState(), watches.log());
    private final Queue<Runnable> held = new ArrayDeque<>();
    private final Map<Long, Consumer<ReadResult>> lockWaits = new HashMap<>();

    private long index;
    private boolean holding;
    private volatile long writes;
    private long reads;
    private final AtomicInteger submitted = new AtomicInteger();
    private final AtomicInteger mostSubmittedTogether = new AtomicInteger();
    private volatile @Nullable Refusal refusal;
    private volatile @Nullable Uncertainty uncertainty;
    private volatile @Nullable NodeId leader = OWN;
    private volatile boolean broken;
    private volatile boolean holdsLease;
    private volatile long revision;
    private volatile long leases;
    private volatile long lastIndex = 12;
    private volatile long appliedIndex = 12;
    private volatile Membership membership = new Membership(
            57,
            "contract",
            List.of(
                    new Member(OWN, Member.Role.VOTER, "d1", "127.0.0.1:9081"),
                    new Member(OTHER, Member.Role.VOTER, "d2", "127.0.0.1:9082"),
                    new Member(new NodeId(3), Member.Role.VOTER, "d3", "127.0.0.1:9083")));
    private volatile long lastSince = -1;
    private volatile BiFunction<MembershipChange, Long, ChangeResult> changeResult =
            (change, expected) -> new ChangeResult.Changed(membership, leader, 7);

    public InProcessNode() {
        machine.setHolderListener(lockHistory);
    }

    private static ThreadFactory daemon() {
        return task -> {
            Thread thread = new Thread(task, "in-process-node");
            thread.setDaemon(true);
            return thread;
        };
    }

    public void recordsHolders(boolean records) {
        machine.setHolderListener(records ? lockHistory : HolderListener.NONE);
    }

    /** Clears the injected failures, and makes this node the leader again. */
    public void heal() {
        refusal = null;
        uncertainty = null;
        leader = OWN;
        broken = false;
        holdsLease = false;
        changeResult = (change, expected) -> new ChangeResult.Changed(membership, leader, 7);
    }

    /** Sets the log position in the status. The commit index equals the applied one. */
    public void progress(long lastIndex, long appliedIndex) {
        this.lastIndex = lastIndex;
        this.appliedIndex = appliedIndex;
    }

    public void refuse(Refusal reason, @Nullable NodeId newLeader) {
        refusal = reason;
        leader = newLeader;
        run(() -> {
            lockWaits.values().forEach(reply -> reply.accept(new ReadResult.Refused(reason, newLeader, 7)));
            lockWaits.clear();
        });
    }

    /** Makes the node apply writes but report their outcome as unknown. */
    public void loseOutcomes(Uncertainty reason) {
        uncertainty = reason;
    }

    /** Sets the function that computes the results of membership changes. */
    void onMembershipChange(BiFunction<MembershipChange, Long, ChangeResult> response) {
        changeResult = response;
    }

    public void membership(Membership next) {
        membership = next;
    }

    public Membership membership() {
        return membership;
    }

    /** Makes calls throw an unexpected exception, to simulate a bug. */
    public void throwOnCalls() {
        broken = true;
    }

    /** Lets lease reads use the lease instead of falling back to linearizable reads. */
    public void acquireReadLease() {
        holdsLease = true;
    }

    /** Delays responses until {@link #release}. */
    public void hold() {
        run(() -> holding = true);
    }

    public void release() {
        run(() -> {
            holding = false;
            while (!held.isEmpty()) {
                held.remove().run();
            }
        });
    }

    @Override
    public void submitTogether(Runnable submissions) {
        int before = submitted.get();
        submissions.run();
        mostSubmittedTogether.accumulateAndGet(submitted.get() - before, Math::max);
    }

    /** Returns the most reads and writes in one {@link #submitTogether} since the last call of this method. */
    public int takeMostSubmittedTogether() {
        return mostSubmittedTogether.getAndSet(0);
    }

    /** Returns the number of commands submitted to this node. */
    public long writes() {
        run(() -> {});
        return writes;
    }

    /** Returns the {@code since} revision of the last write that had one, or -1. */
    public long lastSince() {
        run(() -> {});
        return lastSince;
    }

    /** Returns the number of queries submitted to this node. */
    long reads() {
        run(() -> {});
        return reads;
    }

    private void run(Runnable task) {
        try {
            thread.submit(task).get();
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }

    @Override
    public void write(WriteRequest request, Consumer<WriteResult> reply) {
        if (request.hasSince()) {
            writeOnce(request.command(), request.since(), reply);
        } else {
            apply(request.command(), reply);
        }
    }

    private void apply(ByteBuffer command, Consumer<WriteResult> reply) {
        submitted.incrementAndGet();
        if (broken) {
            throw new IllegalStateException("the node is broken, as the test asked");
        }
        thread.execute(() -> {
            int version = CommandCodec.version(command);
            if (version >= CommandVersions.STEP_DOWN && version > membership.commandVersion()) {
                Membership old = membership;
                membership(new Membership(old.revision(), old.clusterId(), version, old.members()));
            }
            WriteResult result = applyNow(command);
            respond(() -> reply.accept(result));
        });
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // One thread writes.
    private WriteResult applyNow(ByteBuffer command) {
        writes++;
        Refusal reason = refusal;
        if (reason != null) {
            return new WriteResult.NotApplied(reason, leader, 7);
        }
        index++;
        var outcome = machine.apply(index, command);
        leases = machine.leases().count();
        revision = machine.revision();
        watches.stateAdvanced(revision);
        List.copyOf(lockWaits.keySet()).forEach(lease -> completeLockWait(lease, false));
        Uncertainty lost = uncertainty;
        return lost != null ? new WriteResult.Unknown(lost, leader, 7) : new WriteResult.Applied(outcome, index, 7);
    }

    private void writeOnce(ByteBuffer command, long since, Consumer<WriteResult> reply) {
        lastSince = since;
        // Like the real node, it reports index 0 for a remembered outcome.
        AtomicBoolean remembered = new AtomicBoolean();
        thread.execute(() ->
                remembered.set(machine.lookupEarlierAttempt(command, since).outcome() != null));
        apply(
                command,
                result -> reply.accept(
                        remembered.get() && result instanceof WriteResult.Applied applied
                                ? new WriteResult.Applied(applied.outcome(), 0, applied.term())
                                : result));
    }

    @Override
    public void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        submitted.incrementAndGet();
        if (broken) {
            throw new IllegalStateException("the node is broken, as the test asked");
        }
        thread.execute(() -> {
            reads++;
            Refusal reason = refusal;
            boolean byLease = consistency == Consistency.LEASE && holdsLease;
            Consistency served = consistency == Consistency.STALE || byLease ? consistency : Consistency.LINEARIZABLE;
            ReadResult result = reason != null && consistency != Consistency.STALE
                    ? new ReadResult.Refused(reason, leader, 7)
                    : new ReadResult.Served(machine.query(query), served, leader, 7);
            respond(() -> reply.accept(result));
        });
    }

    @Override
    public void awaitLock(long lease, LockWait kind, long timeoutMillis, Consumer<ReadResult> reply) {
        thread.execute(() -> {
            Refusal reason = refusal;
            if (reason != null) {
                reply.accept(new ReadResult.Refused(reason, leader, 7));
                return;
            }
            lockWaits.put(lease, reply);
            completeLockWait(lease, false);
            var _ = timer.schedule(
                    () -> thread.execute(() -> completeLockWait(lease, true)), timeoutMillis, TimeUnit.MILLISECONDS);
        });
    }

    private void completeLockWait(long lease, boolean timedOut) {
        QueryResult.QueueEntry entry = (QueryResult.QueueEntry) machine.query(new Query.QueueEntry(lease));
        Consumer<ReadResult> reply = timedOut || !entry.waits() ? lockWaits.remove(lease) : null;
        if (reply != null) {
            reply.accept(new ReadResult.Served(entry, Consistency.LINEARIZABLE, leader, 7));
        }
    }

    /** Returns the number of requests that are waiting for a lock. */
    public int lockWaits() {
        int[] size = {0};
        run(() -> size[0] = lockWaits.size());
        return size[0];
    }

    public void advanceLeaseTime(int millis) {
        run(() -> applyNow(CommandCodec.encode(new LeaseCommand.Elapsed(millis))));
    }

    private void respond(Runnable response) {
        if (holding) {
            held.add(response);
        } else {
            response.run();
        }
    }

    /** Always fails: the API uses {@code LeaderTransfer} instead. */
    @Override
    public void transferLeadership(@Nullable NodeId target, Consumer<Boolean> reply) {
        reply.accept(false);
    }

    @Override
    public void change(
            MembershipChange change, long expectedRevision, long timeoutMillis, Consumer<ChangeResult> reply) {
        submitted.incrementAndGet();
        if (broken) {
            throw new IllegalStateException("the node is broken, as the test asked");
        }
        Refusal reason = refusal;
        ChangeResult result = reason != null
                ? new ChangeResult.NotApplied(reason, leader, 7)
                : changeResult.apply(change, expectedRevision);
        thread.execute(() -> reply.accept(result));
    }

    @Override
    public Access access() {
        return machine.access();
    }

    @Override
    public NodeStatus status() {
        NodeId currentLeader = leader;
        boolean own = OWN.equals(currentLeader);
        List<NodeStatus.Member> members = new ArrayList<>();
        members.add(new NodeStatus.Member(OWN, own ? 12 : 0, own ? 0 : -1));
        members.add(new NodeStatus.Member(OTHER, own ? 10 : 0, own ? 3 : -1));
        members.add(new NodeStatus.Member(new NodeId(3), own ? 9 : 0, own ? 40 : -1));
        return new NodeStatus(
                OWN,
                new NodeStatus.Leadership(own ? "leader" : "follower", 7, currentLeader, 1),
                new NodeStatus.Log(1, lastIndex, appliedIndex, 0),
                new NodeStatus.State(appliedIndex, appliedIndex, revision, leases, 0, 0),
                NodeStatus.Pending.NONE,
                new NodeStatus.ReadLease(holdsLease, own && holdsLease),
                NodeStatus.Comparisons.NONE,
                membership,
                List.copyOf(members),
                NodeStatus.Data.CURRENT);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        thread.shutdownNow();
    }
}
