package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.Reference;
import io.balsa.kv.machine.StateHash;
import io.balsa.raft.EntryId;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The global log of committed entries, applied to the reference model. It provides the expected outcome of every entry
 * and the expected keys at every revision.
 */
final class CommittedLog {
    private record Committed(
            LogEntry entry, long inTerm, @Nullable Outcome outcome) {}

    private final List<Committed> log = new ArrayList<>();
    private final Reference reference;
    private final Collection<Key> keys;
    private final List<Map<Key, KeyValue>> keysAtRevision = new ArrayList<>(List.of(new TreeMap<>()));
    private final TreeMap<Long, Long> stateHashes = new TreeMap<>();
    private Membership membership = Membership.NONE;
    private long termOfLastStamp;

    /** A leader with an injected divergence may believe that history is off, and then proposes no stamps. */
    final Set<Long> termsOfDivergedLeaders = new TreeSet<>();

    /** @param keys a live view of all keys that clients may write */
    CommittedLog(int idempotencyRecordsMax, Collection<Key> keys) {
        this.reference = new Reference(idempotencyRecordsMax);
        this.keys = keys;
    }

    void setInitialMembership(Membership first) {
        membership = first;
    }

    /** Returns the latest committed membership. */
    Membership membership() {
        return membership;
    }

    long lastIndex() {
        return log.size();
    }

    LogEntry entry(long index) {
        return log.get((int) index - 1).entry();
    }

    @Nullable
    Outcome outcome(long index) {
        return log.get((int) index - 1).outcome();
    }

    /** Returns the store's revision after the last committed entry. */
    long revision() {
        return (long) keysAtRevision.size() - 1;
    }

    Map<Key, KeyValue> keysAt(long revision) {
        require(
                revision <= revision(),
                "ReadsAreCommitted",
                "revision %d was reported, but only %d is committed",
                revision,
                revision());
        return keysAtRevision.get((int) revision);
    }

    /** Returns the last index committed in a term before {@code term}. */
    long lastIndexCommittedBefore(long term) {
        int index = log.size();
        while (index > 0 && log.get(index - 1).inTerm() >= term) {
            index--;
        }
        return index;
    }

    /** @param inTerm the term of the leader that committed the entry */
    void append(LogEntry entry, long inTerm) {
        require(
                entry.index() == lastIndex() + 1,
                "StateMachineSafety",
                "entry %s was committed directly after entry %d",
                entry.id(),
                log.size());
        boolean change = entry.kind() == LogEntry.Kind.MEMBERSHIP;
        if (change) {
            changeMembership(entry.membership());
            reference.require(entry.membership().commandVersion());
        }
        long revisionBefore = revision();
        Outcome outcome =
                change || entry.isNoOp() ? null : reference.apply(entry.index(), entry.command(), this::recordKeys);
        log.add(new Committed(entry, inTerm, outcome));
        if (outcome != null && outcome.revision() == revision() + 1) {
            recordKeys();
        }
        if (outcome instanceof Outcome.HistoryChanged && commandOf(entry) instanceof HistoryCommand.Stamp) {
            termOfLastStamp = entry.term();
        }
        require(
                revision() == revisionBefore
                        || timeOf(revision()) == 0
                        || termOfLastStamp == entry.term()
                        || termsOfDivergedLeaders.contains(entry.term()),
                "LeadersStampTheirOwnChanges",
                "%s got the time of a stamp from term %d",
                entry.id(),
                termOfLastStamp);
    }

    private static @Nullable Command commandOf(LogEntry entry) {
        try {
            return CommandCodec.decode(entry.command()).unwrapped();
        } catch (MalformedCommandException malformed) {
            return null;
        }
    }

    /** See {@link Reference#timeOf}. */
    long timeOf(long revision) {
        return reference.timeOf(revision);
    }

    private void recordKeys() {
        keysAtRevision.add(reference.present(keys));
    }

    /** See {@link Reference#history}. */
    HistoryStatus history() {
        return reference.history();
    }

    boolean hasLease(long lease) {
        return reference.hasLease(lease);
    }

    int leases() {
        return reference.leases();
    }

    /** Checks that consecutive memberships differ by at most one voter, so that their majorities overlap. */
    private void changeMembership(Membership next) {
        Set<NodeId> different = new TreeSet<>(next.voters());
        membership.voters().forEach(voter -> {
            if (!different.remove(voter)) {
                different.add(voter);
            }
        });
        require(different.size() <= 1, "OneChangeAtATime", "%s follows %s", next, membership);
        membership = next;
    }

    /**
     * Checks that an acknowledged write is committed at the reported index, with the outcome that the model predicts.
     */
    void checkApplied(LogEntry proposed, Outcome outcome) {
        require(
                proposed.index() <= log.size(),
                "AcknowledgedWritesAreCommitted",
                "%s was acknowledged, but only %d entries are committed",
                proposed.id(),
                log.size());
        Committed committed = log.get((int) proposed.index() - 1);
        require(
                committed.entry().equals(proposed),
                "AcknowledgedWritesAreCommitted",
                "%s was acknowledged, but %s is committed at that index",
                proposed.id(),
                committed.entry().id());
        require(
                Reference.predictable(outcome).equals(committed.outcome()) || isEarlyRenewal(committed, outcome),
                "OutcomesFollowTheLog",
                "%s gave %s instead of %s",
                proposed.id(),
                outcome,
                committed.outcome());
    }

    /** Returns whether the outcome of a renewal differs only by an earlier revision, or by confirming fewer leases. */
    private static boolean isEarlyRenewal(Committed committed, Outcome outcome) {
        if (outcome instanceof Outcome.Renewed early && committed.outcome() instanceof Outcome.Renewed applied) {
            List<Long> ttls = early.ttlMillis();
            return early.revision() <= applied.revision()
                    && ttls.size() == applied.ttlMillis().size()
                    && IntStream.range(0, ttls.size())
                            .allMatch(i -> ttls.get(i) == 0
                                    || ttls.get(i).equals(applied.ttlMillis().get(i)));
        }
        return commandOf(committed.entry()) instanceof LeaseCommand.KeepAlive
                && committed.outcome() instanceof Outcome.Granted expected
                && outcome.revision() < expected.revision()
                && outcome.equals(new Outcome.Granted(outcome.revision(), expected.lease(), expected.ttlMillis()));
    }

    /** Checks a read result against the model at the result's revision. */
    void checkRead(QueryResult result, Query query) {
        require(
                result.revision() <= revision(),
                "ReadsAreCommitted",
                "revision %d was read, %d is committed",
                result.revision(),
                revision());
        Map<Key, KeyValue> expectedKeys = keysAtRevision.get((int) result.revision());
        if (query instanceof Query.Get get && result instanceof QueryResult.One one) {
            KeyValue expected = expectedKeys.get(get.key());
            require(
                    Objects.equals(expected, one.keyValue()),
                    "ReadsFollowTheLog",
                    "%s was read as %s instead of %s",
                    get.key(),
                    one,
                    expected);
        } else if (query instanceof Query.Page pageQuery && result instanceof QueryResult.Page page) {
            byte[] prefix = pageQuery.range().start();
            List<KeyValue> expected = expectedKeys.values().stream()
                    .filter(keyValue -> keyValue.key().startsWith(prefix))
                    .toList();
            require(
                    page.items().equals(expected),
                    "ReadsFollowTheLog",
                    "the page at revision %d was %s instead of %s",
                    page.revision(),
                    page.items(),
                    expected);
        }
    }

    /**
     * Checks that a server's state equals that of the others at this index, and that its state machine has the correct
     * hash. Skips servers with an injected divergence.
     */
    void checkStateHash(SimulatedServer server, SimulatedServer.Incarnation process, long index) {
        checkStateHash(server, process.state, index);
        long recorded = StateHash.recorded(process.state).orElse(0);
        require(
                server.diverged() || process.machine.stateHash() == recorded,
                "HashMatchesState",
                "the state machine of %s at index %d has hash %x, but the stored hash is %x",
                server.id,
                index,
                process.machine.stateHash(),
                recorded);
    }

    /** Checks only the stored state, which the state machine may not have loaded yet. */
    void checkStateHash(SimulatedServer server, SimulatedState state, long index) {
        if (server.diverged()) {
            return;
        }
        long hash = StateHash.of(state);
        Long other = stateHashes.putIfAbsent(index, hash);
        require(
                other == null || other == hash,
                "EqualStates",
                "the state of %s differs from that of other servers at index %d",
                server.id,
                index);
        require(
                index == 0 || StateHash.recorded(state).orElse(~hash) == hash,
                "HashMatchesState",
                "the state of %s at index %d hashes to %x, but the stored hash is %s",
                server.id,
                index,
                hash,
                StateHash.recorded(state));
    }

    /** Checks that the last entry of a snapshot or compacted log prefix is committed. */
    void checkSnapshot(String server, EntryId lastIncluded) {
        long index = lastIncluded.index();
        require(
                index == 0 || (index <= lastIndex() && entry(index).id().equals(lastIncluded)),
                "LogMatching",
                "%s compacted its log up to %s, which is not a committed entry",
                server,
                lastIncluded);
    }
}
