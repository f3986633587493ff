package io.balsa.raft;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The memberships in one server's log, oldest first, starting with the one in effect at the last applied entry. A
 * server uses a membership as soon as it is appended, without waiting for its commit, and reverts to the previous one
 * if the entry is overwritten (thesis §4.1).
 */
final class Memberships {
    private final List<Membership> known = new ArrayList<>();

    Memberships(Membership initial) {
        known.add(initial);
    }

    Membership latest() {
        return known.getLast();
    }

    void appended(Membership membership) {
        Check.that(membership.revision() > latest().revision(), "membership %s follows %s", membership, latest());
        known.add(membership);
    }

    /** Drops the memberships at or after {@code index}, where the log was truncated. */
    void truncatedFrom(long index) {
        while (known.size() > 1 && latest().revision() >= index) {
            known.removeLast();
        }
    }

    /** Drops the memberships that were superseded at or before {@code index}: applied entries are never overwritten. */
    void applied(long index) {
        while (known.size() > 1 && known.get(1).revision() <= index) {
            known.removeFirst();
        }
    }

    /**
     * Replaces the memberships up to {@code lastIncluded} with that of an installed snapshot.
     *
     * @param recorded the snapshot's membership, or null if the initial membership was never changed
     */
    void installed(@Nullable Membership recorded, long lastIncluded) {
        Membership initial = recorded == null ? known.getFirst() : recorded;
        known.removeIf(membership -> membership.revision() <= lastIncluded);
        known.addFirst(initial);
    }

    /** Sets the cluster's initial membership unless a membership is already known, and returns whether it did so. */
    boolean initialize(Membership initial) {
        boolean uninitialized = known.size() == 1 && latest().isEmpty();
        if (uninitialized) {
            known.set(0, initial);
        }
        return uninitialized;
    }

    /**
     * Returns whether any of the memberships contains the server with this data directory ID. If none does, the server
     * must not vote: its disk may have been wiped, together with the record of an earlier vote.
     */
    boolean knowsDisk(NodeId server, String directoryId) {
        return known.stream().anyMatch(membership -> membership.containsDisk(server, directoryId));
    }

    /**
     * Returns whether the server may start an election. A voter may, and so may a removed voter whose removal is not
     * known to be committed, because it may be the only server that can commit it (thesis §4.2.2).
     */
    boolean mayCampaign(NodeId server, String directoryId, long commitIndex) {
        for (int i = known.size() - 1; i >= 0; i--) {
            Membership membership = known.get(i);
            if (membership.isVoter(server) && membership.containsDisk(server, directoryId)) {
                return true;
            }
            if (membership.revision() <= commitIndex) {
                return false;
            }
        }
        return false;
    }
}
