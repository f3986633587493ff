package io.balsa.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One server's part in divergence detection.
 *
 * <p>The Raft loop reports the state hash after each applied entry. The leader requests all servers' hashes for one
 * index at a time ({@link StateComparisons}) and announces the hash that a majority of the voters reported. Each server
 * compares that hash with its own response for the same index. A lost, delayed or duplicated message can therefore
 * postpone a comparison, but never produce a wrong result.
 */
public final class Digests {
    private long lastIndex;
    private long lastHash;

    /** The most recently requested index. It only grows: a leader requests indexes committed in its own term. */
    private long askedIndex;

    private Digest answer = Digest.NONE;
    private Digest judged = Digest.NONE;
    private long equalIndex;
    private long comparisons;
    private long differences;
    private @Nullable Divergence own;
    private List<Divergence> unreported = new ArrayList<>();

    /** Records the state hash after an entry was applied. Also called at startup, for the last applied entry. */
    public void applied(long index, long hash) {
        lastIndex = index;
        lastHash = hash;
        if (index == askedIndex) {
            answer = new Digest(index, hash);
        }
    }

    /** Records that a snapshot replaced the state, and discards the response that described the old state. */
    public void replaced(long index, long hash) {
        answer = Digest.NONE;
        applied(index, hash);
    }

    /**
     * Records a request for the hash at {@code index}. Only the latest hash is kept, so the request gets no response if
     * a later entry has already been applied.
     */
    void asked(long index) {
        if (index > askedIndex) {
            askedIndex = index;
            if (index == lastIndex) {
                answer = new Digest(index, lastHash);
            }
        }
    }

    /** Returns the latest response to a hash request, initially {@link Digest#NONE}. */
    Digest answer() {
        return answer;
    }

    /** Compares this server's response with the digest that a majority of the voters reported for the same index. */
    void agreed(NodeId self, Digest majority) {
        if (majority.index() == 0 || majority.index() != answer.index() || majority.equals(judged)) {
            return;
        }
        judged = majority;
        comparisons++;
        if (majority.equals(answer)) {
            equalIndex = majority.index();
        } else {
            Map<NodeId, Long> said = new TreeMap<>();
            said.put(self, answer.hash());
            own = new Divergence(majority.index(), said, majority.hash());
        }
    }

    void differ(Divergence found, int servers) {
        differences += servers;
        unreported.add(found);
    }

    /**
     * Returns how this server's state differs from the majority's, or null if no difference was found. A diverged
     * server must stop serving.
     */
    public @Nullable Divergence own() {
        return own;
    }

    /** Returns and clears the divergences that this server has found as leader. */
    public List<Divergence> takeFound() {
        if (unreported.isEmpty()) {
            return List.of();
        }
        List<Divergence> found = unreported;
        unreported = new ArrayList<>();
        return found;
    }

    /** Returns the last index at which this server's state matched the majority's, or 0 if there is none yet. */
    public long equalIndex() {
        return equalIndex;
    }

    /** Returns how often this server's state was compared with the majority's. */
    public long comparisons() {
        return comparisons;
    }

    /** Returns how often this server, as leader, found that a server's state differed. */
    public long differences() {
        return differences;
    }
}
