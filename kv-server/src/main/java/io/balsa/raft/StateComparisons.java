package io.balsa.raft;

import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of divergence detection: it requests state hashes for one log index at a time. Every AppendEntries
 * carries the requested index, and the responses carry the hashes. AppendEntries also carries the latest hash that a
 * majority of the voters reported, which each server compares with its own ({@link Digests}). Learners are checked too,
 * but do not count toward the majority. Without a majority, as when two voters disagree, no server is declared
 * diverged.
 */
final class StateComparisons {
    /** How many maximum election timeouts to wait for agreement before requesting the next index anyway. */
    private static final int PATIENCE = 10;

    private final Raft raft;
    private final Map<NodeId, Progress> peers;
    private final long firstIndex;
    private final TreeMap<NodeId, Long> answers = new TreeMap<>();
    private final TreeSet<NodeId> different = new TreeSet<>();

    /** The servers whose state differs from the leader's, while no majority has determined which state is correct. */
    private final TreeSet<NodeId> disputed = new TreeSet<>();

    private long askedIndex;
    private int ticksSinceAsked;
    private Digest agreed = Digest.NONE;

    /**
     * @param firstIndex the index of the first entry of the leader's term
     */
    StateComparisons(Raft raft, Map<NodeId, Progress> peers, long firstIndex) {
        this.raft = raft;
        this.peers = peers;
        this.firstIndex = firstIndex;
    }

    /** Returns the index whose hash is being requested, or 0 if there is none yet. */
    long askedIndex() {
        return askedIndex;
    }

    /**
     * Returns the majority's digest to send to a peer, or {@link Digest#NONE}. The digest for the current index is
     * withheld until the peer has responded, because a server that finds itself diverged stops responding, and the
     * leader would never report its divergence.
     */
    Digest agreedFor(NodeId peer) {
        return agreed.index() == askedIndex && !answers.containsKey(peer) ? Digest.NONE : agreed;
    }

    /**
     * Returns whether the leader's own state may be the diverged one. If so, it must not send snapshots: the recipient
     * would have the same state, and the two could form a majority.
     */
    boolean inDoubt() {
        return !disputed.isEmpty();
    }

    void tick() {
        ticksSinceAsked++;
    }

    /** Evaluates the responses on each heartbeat, and requests the commit index once the last comparison has ended. */
    void next() {
        judge();
        long commitIndex = raft.commitIndex();
        boolean impatient = ticksSinceAsked >= PATIENCE * raft.config().electionTicksMax();
        if (commitIndex >= firstIndex && commitIndex > askedIndex && (askedIndex == 0 || impatient || allAgree())) {
            askedIndex = commitIndex;
            ticksSinceAsked = 0;
            answers.clear();
            different.clear();
            raft.digests().asked(askedIndex);
        }
    }

    void answered(NodeId from, Digest digest) {
        if (askedIndex > 0 && digest.index() == askedIndex) {
            Long before = answers.put(from, digest.hash());
            if (before == null || before != digest.hash()) {
                judge();
            }
        }
    }

    /** Discards what is known about a peer's state, because it was removed or its disk was replaced. */
    void forget(NodeId peer) {
        answers.remove(peer);
        different.remove(peer);
        disputed.remove(peer);
    }

    /** Returns whether all responsive servers have responded and every response matches the majority's hash. */
    private boolean allAgree() {
        if (agreed.index() != askedIndex || !answers.containsKey(raft.self())) {
            return false;
        }
        for (Map.Entry<NodeId, Progress> peer : peers.entrySet()) {
            boolean there = peer.getValue().ticksSinceContact < raft.config().electionTicksMin();
            if (there && !answers.containsKey(peer.getKey())) {
                return false;
            }
        }
        for (long hash : answers.values()) {
            if (hash != agreed.hash()) {
                return false;
            }
        }
        return true;
    }

    private void judge() {
        Digest mine = raft.digests().answer();
        if (askedIndex == 0 || raft.membership().revision() > raft.commitIndex()) {
            return; // Nothing was requested, or an uncommitted membership change leaves the voters uncertain.
        }
        if (mine.index() == askedIndex) {
            answers.put(raft.self(), mine.hash());
        }
        Long majority = majority();
        if (majority != null) {
            agreed = new Digest(askedIndex, majority);
            raft.digests().agreed(raft.self(), agreed);
        }
        report(majority);
    }

    private @Nullable Long majority() {
        Map<Long, Integer> votes = new TreeMap<>();
        for (NodeId voter : raft.membership().voters()) {
            Long hash = answers.get(voter);
            if (hash != null
                    && votes.merge(hash, 1, Integer::sum) >= raft.membership().majority()) {
                return hash;
            }
        }
        return null;
    }

    /**
     * Reports each server that differs from the majority, once per requested index. Without a majority, reports the
     * servers that differ from the leader.
     */
    private void report(@Nullable Long majority) {
        Long standard = majority == null ? answers.get(raft.self()) : majority;
        if (standard == null) {
            return;
        }
        int before = different.size();
        answers.forEach((server, hash) -> {
            if (!hash.equals(standard)) {
                different.add(server);
            }
        });
        if (majority != null) {
            disputed.clear();
        } else {
            disputed.addAll(different);
        }
        if (different.size() > before) {
            raft.digests().differ(new Divergence(askedIndex, answers, majority), different.size() - before);
        }
    }
}
