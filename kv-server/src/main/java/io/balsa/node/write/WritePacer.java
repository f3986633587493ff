package io.balsa.node.write;

import io.balsa.kv.Command;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.WriteResult;
import io.balsa.raft.Raft;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Limits the writes that enter the leader's log: the bytes that one iteration of the Raft loop must flush, and the size
 * and number of unapplied entries. Writes beyond these limits are queued in order, with two exceptions: lease renewals
 * and revocations are never queued, and other writes may overtake {@linkplain Command#isBulk bulk} ones. Used only by the Raft thread.
 */
public final class WritePacer {
    private static final long UNAPPLIED_BYTES_MAX = 8 << 20;

    /** A {@code WriteRequest} whose timeout has been converted to a deadline. */
    record Write(ByteBuffer command, long since, long deadlineTick, Consumer<WriteResult> reply) {}

    private record Queued(Write write, long sequence, long expiryTick) {}

    /** The writes that one loop iteration admitted, which are applied once {@code lastIndex} is. */
    private record Group(long lastIndex, int writes) {}

    /**
     * A queue with a limit on its unapplied writes. While writes queue only because of the round trip to the followers,
     * the limit doubles with each round trip, like a congestion window in slow start.
     */
    private static final class Lane {
        final ArrayDeque<Queued> queue = new ArrayDeque<>();
        final ArrayDeque<Group> groups = new ArrayDeque<>();
        final int limitMin;
        int limit;
        int unapplied;
        int admittedThisTurn;
        boolean hasFallenBehind;

        Lane(int limitMin) {
            this.limitMin = limitMin;
            this.limit = limitMin;
        }

        long firstSequence() {
            return queue.isEmpty() ? Long.MAX_VALUE : queue.getFirst().sequence();
        }

        void endTurn(long lastIndex, long lastApplied, boolean isBehind) {
            if (admittedThisTurn > 0) {
                groups.add(new Group(lastIndex, admittedThisTurn));
                admittedThisTurn = 0;
            }
            int applied = 0;
            while (!groups.isEmpty() && groups.getFirst().lastIndex() <= lastApplied) {
                applied += groups.remove().writes();
            }
            hasFallenBehind |= isBehind;
            if (hasFallenBehind || (unapplied == applied && queue.isEmpty())) {
                limit = limitMin;
            } else if (unapplied >= limit) {
                limit += applied;
            }
            unapplied -= applied;
            hasFallenBehind &= applied == 0 && unapplied > 0;
        }
    }

    public final ListingWindow listingWindow = new ListingWindow();

    private final Raft raft;
    private final long turnBytesMax;
    private final Consumer<Write> propose;

    /** The Java client's largest batch enters the log at once. */
    private final Lane ordinary = new Lane(512);

    private final Lane bulk = new Lane(2);
    private long turnBytes;
    private long sequence;

    WritePacer(Raft raft, long turnBytesMax, Consumer<Write> propose) {
        this.raft = raft;
        this.turnBytesMax = turnBytesMax;
        this.propose = propose;
    }

    /** Proposes the write now or queues it. It is queued for at most half its timeout, to leave time for the commit. */
    void add(Write write, long tick) {
        Lane lane = laneOf(write.command());
        if (lane == null) {
            propose.accept(write);
        } else if (ordinary.queue.isEmpty() && lane.queue.isEmpty() && turnBytes < turnBytesMax && hasCapacity(lane)) {
            admit(lane, write);
        } else {
            lane.queue.add(new Queued(write, sequence++, (tick + write.deadlineTick()) / 2));
        }
    }

    /** Returns the command's lane, or null for a renewal or a release, which no slow write may delay. */
    private @Nullable Lane laneOf(ByteBuffer encoded) {
        try {
            Command command = CommandCodec.decode(encoded).unwrapped();
            boolean isRelease = command instanceof LeaseCommand.Revoke revoke && revoke.kind() == LeaseKind.NATIVE;
            return command.isRenewal() || isRelease ? null : command.isBulk() ? bulk : ordinary;
        } catch (MalformedCommandException appliesNothing) {
            return ordinary;
        }
    }

    public void beginTurn() {
        turnBytes = 0;
        for (Lane lane = next(); lane != null && turnBytes < turnBytesMax; lane = next()) {
            admit(lane, lane.queue.remove().write());
        }
    }

    private @Nullable Lane next() {
        if (bulk.firstSequence() < ordinary.firstSequence() && hasCapacity(bulk)) {
            return bulk;
        }
        return !ordinary.queue.isEmpty() && hasCapacity(ordinary) ? ordinary : null;
    }

    private boolean hasCapacity(Lane lane) {
        if (!raft.isLeader()) {
            return true;
        }
        long bytes = raft.replication().unappliedBytes();
        return lane.unapplied < lane.limit && bytes < UNAPPLIED_BYTES_MAX && listingWindow.hasCapacity(bytes);
    }

    private void admit(Lane lane, Write write) {
        turnBytes += write.command().remaining();
        listingWindow.admitted(write.command().remaining());
        lane.unapplied++;
        lane.admittedThisTurn++;
        propose.accept(write);
    }

    /**
     * Frees the capacity of applied writes. Called after a loop iteration has proposed and applied its entries.
     *
     * @param isBehind whether the committed entries exceeded the iteration's budget
     */
    public void endTurn(long lastApplied, boolean isBehind) {
        // Another leader may replace the entries of a former one, whose indexes would then never be reached.
        long freedIndex = raft.isLeader() ? lastApplied : Long.MAX_VALUE;
        ordinary.endTurn(raft.lastLog().index(), freedIndex, isBehind);
        bulk.endTurn(raft.lastLog().index(), freedIndex, isBehind);
    }

    /** Returns whether the next loop iteration could propose a queued write. */
    public boolean hasWork() {
        return next() != null;
    }

    /** Removes and returns the queued writes whose waiting time has expired by {@code tick}. */
    List<Write> takeExpired(long tick) {
        List<Write> expired = new ArrayList<>();
        Predicate<Queued> take = queued -> queued.expiryTick() <= tick && expired.add(queued.write());
        ordinary.queue.removeIf(take);
        bulk.queue.removeIf(take);
        return expired;
    }

    int size() {
        return ordinary.queue.size() + bulk.queue.size();
    }
}
