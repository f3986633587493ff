package io.balsa.cli.plan;

import io.balsa.cli.support.ExitCodes;
import io.balsa.client.Attempt;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.SpaceQuotaException;
import io.balsa.client.Txn;
import io.balsa.client.TxnCondition;
import io.balsa.client.TxnOperation;
import io.balsa.client.TxnResult;
import io.balsa.client.UnknownOutcomeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies a plan. Every write is conditional on the revision that its key had when the plan was made. */
public final class PlanWriter {
    /** The error code for a transaction that exceeds a proxy's size limit. */
    public static final String TOO_LARGE_FOR_PROXY = "http_413";

    private final BalsaClient client;
    private final String participle;
    private final WritePlan plan;

    private CallOption[] options;
    private @Nullable Markers markers;
    private @Nullable PrefixGuard guard;
    /** The current revision of each marker, or 0 before it is written. */
    private SortedMap<Key, Long> markerRevisions = new TreeMap<>();

    /** The markers that this change has written. */
    private final Set<Key> writtenMarkers = new HashSet<>();
    /** Whether the servers have rejected a marker for lack of space, so that a transaction went without it. */
    private boolean isStoreFull;

    private boolean allowsParts;
    private long applied;
    private long firstRevision;
    private long lastRevision;

    /** Creates a writer for a complete plan. Its messages use {@code participle}, such as "rolled back". */
    public PlanWriter(BalsaClient client, List<CallOption> options, String participle, WritePlan plan) {
        this.participle = participle;
        this.client = client;
        this.options = options.toArray(CallOption[]::new);
        this.plan = plan;
    }

    /** Encloses the writes in markers, if they need several transactions or complete an earlier change. */
    public void useMarkersIfNeeded(Markers available) throws IOException {
        if (plan.transactions() > 1 || available.exist()) {
            markers = available;
            markerRevisions = available.revisionsFor(plan);
        }
    }

    /** Fails the plan after any other change that the guard detects. */
    public void useGuard(PrefixGuard prefixGuard) {
        guard = prefixGuard;
    }

    /** Lets a deletion of several transactions proceed if the store is too full for its markers. */
    public void allowParts() {
        allowsParts = true;
    }

    public boolean usesMarkers() {
        return markers != null;
    }

    public long writes() {
        return plan.writes();
    }

    public long transactions() throws IOException {
        if (markers == null) {
            return plan.transactions();
        }
        Markers marks = markers;
        return markerBatches(marks, markerRevisions.keySet(), key -> marks.value())
                        .size()
                + forEachMarkedBatch(batch -> {})
                + markerBatches(marks, markerRevisions.keySet(), key -> null).size();
    }

    /**
     * Commits the transactions in order, and stops at the first one that fails. If that precedes the plan's first write, it
     * withdraws its markers.
     *
     * @throws PreconditionFailedException if a key was changed or a lease ended after the plan was made
     */
    public void apply() throws IOException {
        if (markers != null) {
            applyBetween(markers);
            return;
        }
        Batches batches = new Batches(WritePlan.KEYS_MAX, batch -> {
            commit(batch, batch, true);
            applied += batch.size();
        });
        plan.forEach(batches);
        batches.flush();
    }

    private void applyBetween(Markers marks) throws IOException {
        try {
            for (List<Write> batch : markerBatches(marks, markerRevisions.keySet(), key -> marks.value())) {
                commitWithRoot(marks.root(), marks.value(), batch, !hasWritten(), plan.onlyDeletes());
            }
            if (!allowsParts && markerRevisions.containsValue(0L) && forEachMarkedBatch(batch -> {}) > 1) {
                throw new NotAppliedException(
                        "space_quota",
                        "the store is full, so 'balsa pull' and Spring applications cannot be made to wait"
                                + (hasWritten() ? "" : "; nothing was " + participle)
                                + "; free space or raise --quota-mb first, or use 'balsa rollback --non-atomic' if"
                                + " they may see a part of these deletions");
            }
            var _ = forEachMarkedBatch(batch -> {
                commitWithRoot(marks.root(), marks.value(), batch, !hasWritten(), plan.onlyDeletes());
                applied += batch.size();
            });
        } catch (BalsaException failure) {
            throw applied == 0 && hasWritten() ? withdraw(marks, failure) : failure;
        }
        finish(marks, markerRevisions.keySet(), key -> null, true);
    }

    /**
     * Returns the markers to their earlier state, and returns the failure to report. This is safe even after an unknown outcome:
     * the plan's first transaction and this one both compare and write the root, so only one of them can succeed.
     */
    private BalsaException withdraw(Markers marks, BalsaException failure) {
        if (isStoreFull && !(failure instanceof NotAppliedException)) {
            return failure; // That transaction did not write the root.
        }
        options = new CallOption[0]; // The failure may be the loss of the lock.
        try {
            finish(marks, writtenMarkers, marks::earlierValue, false);
        } catch (BalsaException alsoFailed) {
            failure.addSuppressed(alsoFailed);
            return failure;
        }
        lastRevision = 0;
        String message = failure.getMessage() + "; nothing was " + participle;
        return ExitCodes.of(failure) == ExitCodes.CONDITION_FAILED
                ? new PreconditionFailedException(message, 0)
                : new NotAppliedException(failure.code(), message);
    }

    /** Gives markers their final values, the root last. A null value deletes one. */
    private void finish(Markers marks, Set<Key> keys, Function<Key, byte @Nullable []> values, boolean isGuarded) {
        List<List<Write>> batches = markerBatches(marks, keys, values);
        for (int i = 0; i < batches.size(); i++) {
            byte[] rootValue = i == batches.size() - 1 ? values.apply(marks.root()) : marks.value();
            commitWithRoot(marks.root(), rootValue, batches.get(i), isGuarded && i == 0, true);
        }
    }

    /** Returns at least one batch, which write or delete these markers except the root. */
    private List<List<Write>> markerBatches(Markers marks, Set<Key> keys, Function<Key, byte @Nullable []> values) {
        List<List<Write>> all = new ArrayList<>();
        Batches batches = new Batches(WritePlan.KEYS_MAX - 1, all::add);
        Key root = marks.root();
        markerRevisions.forEach((key, revision) -> {
            if (keys.contains(key) && !key.equals(root)) {
                batches.accept(new Write(key, revision, 0, values.apply(key), 0));
            }
        });
        batches.flush();
        return all.isEmpty() ? List.of(List.of()) : all;
    }

    /**
     * Passes on the plan's writes, and returns the number of batches. Those that free space come first, so that an interrupted
     * change leaves the prefix within the size limit of the commands that must read it.
     */
    private long forEachMarkedBatch(Consumer<List<Write>> action) throws IOException {
        Batches batches = new Batches(WritePlan.KEYS_MAX - 1, action);
        for (boolean shrinks : List.of(true, false)) {
            plan.forEach(write -> {
                if (write.shrinks() == shrinks) {
                    batches.accept(write);
                }
            });
        }
        batches.flush();
        return batches.count();
    }

    /**
     * Commits a batch together with a write of the root.
     *
     * @param mayOmitPuts whether to commit only the deletions if the store is full; the root is still compared
     */
    private void commitWithRoot(
            Key root, byte @Nullable [] value, List<Write> batch, boolean isGuarded, boolean mayOmitPuts) {
        List<Write> writes =
                new ArrayList<>(List.of(new Write(root, markerRevisions.getOrDefault(root, 0L), 0, value, 0)));
        writes.addAll(batch);
        try {
            commit(writes, writes, isGuarded);
        } catch (SpaceQuotaException full) {
            if (!mayOmitPuts) {
                throw full;
            }
            isStoreFull = true;
            List<Write> deletions =
                    writes.stream().filter(write -> write.value() == null).toList();
            if (!deletions.isEmpty()) {
                commit(writes, deletions, isGuarded);
            }
            return;
        }
        for (Write write : writes) {
            if (markerRevisions.replace(write.key(), lastRevision) != null) {
                writtenMarkers.add(write.key());
            }
        }
    }

    /** Returns whether a transaction is known to have been applied. */
    public boolean hasWritten() {
        return lastRevision != 0;
    }

    /** Returns the number of the plan's writes that are known to have been applied. */
    public long applied() {
        return applied;
    }

    /** Returns the revision just before the first write. Rolling back to it undoes the plan. */
    public long undoRevision() {
        return firstRevision - 1;
    }

    /** Returns whether a rollback can undo the writes. It cannot return to an earlier change that was incomplete. */
    public boolean canBeUndone() {
        return hasWritten() && (markers == null || !markers.exist());
    }

    public long lastRevision() {
        return lastRevision;
    }

    private void commit(List<Write> compared, List<Write> writes, boolean isGuarded) {
        Stream<TxnCondition> conditions = compared.stream().map(Write::condition);
        if (guard != null && isGuarded) {
            Key changed = guard.changedKey(client);
            if (changed != null) {
                throw changed(changed);
            }
            conditions = guard.conditions(compared);
        }
        Txn txn = Txn.when(conditions.toArray(TxnCondition[]::new))
                .then(writes.stream().map(Write::operation).toArray(TxnOperation[]::new));
        TxnResult result;
        try {
            result = client.commit(txn, options);
        } catch (NotAppliedException failure) {
            throw failure.code().equals(LeaseCheck.LEASE_NOT_FOUND) ? conflict("the lease of a key ended") : failure;
        } catch (UnknownOutcomeException failure) {
            // A proxy rejects a request for its size before Balsa has all of it. That proves nothing about other tries.
            if (failure.code().equals(TOO_LARGE_FOR_PROXY)
                    && failure.attempts().stream().mapToInt(Attempt::tries).sum() == 1) {
                throw new NotAppliedException(
                        TOO_LARGE_FOR_PROXY,
                        "a proxy rejected the transaction as too large (413); let it pass requests of 1.5 MiB"
                                + " (client_max_body_size in nginx), or connect to the servers directly"
                                + (hasWritten() ? "" : "; nothing was " + participle));
            }
            throw failure;
        }
        if (!result.succeeded()) {
            throw changed(guard == null ? changedKey(compared) : guard.changedKey(client));
        }
        firstRevision = hasWritten() ? firstRevision : result.revision();
        lastRevision = result.revision();
        if (guard != null) {
            guard.record(writes, lastRevision);
        }
    }

    private @Nullable Key changedKey(List<Write> writes) {
        for (Write write : writes) {
            if (client.get(write.key()).map(KeyValue::modRevision).orElse(0L) != write.expectedRevision()) {
                return write.key();
            }
        }
        return null;
    }

    private PreconditionFailedException changed(@Nullable Key key) {
        if (key != null && Markers.isMarker(key)) {
            return conflict("another push or rollback changed the prefix");
        }
        return conflict(
                "another client changed " + (key == null ? "a key" : "'" + Values.escaped(key.toString()) + "'"));
    }

    private PreconditionFailedException conflict(String cause) {
        return new PreconditionFailedException(
                cause + " after the changes were listed" + (hasWritten() ? "" : "; nothing was " + participle), 0);
    }
}
