package io.balsa.cli.plan;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnCondition;
import io.balsa.client.TxnOperation;
import io.balsa.client.TxnResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies a plan. Every write is conditional on the revision that its key had when the plan was made. */
public final class PlanWriter {
    private final BalsaClient client;
    private final CallOption[] options;
    private final String participle;
    private final WritePlan plan;

    private @Nullable Markers markers;
    private @Nullable PrefixGuard guard;
    /** The current revision of each marker, or 0 before it is written. */
    private SortedMap<Key, Long> markerRevisions = new TreeMap<>();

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
        return markerBatches(markers, markers.value()).size()
                + forEachMarkedBatch(batch -> {})
                + markerBatches(markers, null).size();
    }

    /**
     * Commits the transactions in order, and stops at the first one that fails.
     *
     * @throws PreconditionFailedException if a key was changed or a lease ended after the plan was made
     */
    public void apply() throws IOException {
        if (markers != null) {
            applyBetween(markers);
            return;
        }
        Batches batches = new Batches(WritePlan.KEYS_MAX, batch -> {
            commit(batch, true);
            applied += batch.size();
        });
        plan.forEach(batches);
        batches.flush();
    }

    private void applyBetween(Markers marks) throws IOException {
        for (List<Write> batch : markerBatches(marks, marks.value())) {
            commitWithRoot(marks.root(), marks.value(), batch, !hasWritten());
        }
        var unused = forEachMarkedBatch(batch -> {
            commitWithRoot(marks.root(), marks.value(), batch, false);
            applied += batch.size();
        });
        List<List<Write>> deletions = markerBatches(marks, null);
        for (int i = 0; i < deletions.size(); i++) {
            commitWithRoot(marks.root(), i == deletions.size() - 1 ? null : marks.value(), deletions.get(i), i == 0);
        }
    }

    /** Returns at least one batch, which write or delete all markers except the root. */
    private List<List<Write>> markerBatches(Markers marks, byte @Nullable [] value) {
        List<List<Write>> all = new ArrayList<>();
        Batches batches = new Batches(WritePlan.KEYS_MAX - 1, all::add);
        Key root = marks.root();
        for (Map.Entry<Key, Long> marker : markerRevisions.entrySet()) {
            if (!marker.getKey().equals(root)) {
                batches.accept(new Write(marker.getKey(), marker.getValue(), 0, value, 0));
            }
        }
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

    private void commitWithRoot(Key root, byte @Nullable [] value, List<Write> batch, boolean isGuarded) {
        List<Write> writes =
                new ArrayList<>(List.of(new Write(root, markerRevisions.getOrDefault(root, 0L), 0, value, 0)));
        writes.addAll(batch);
        commit(writes, isGuarded);
        writes.forEach(write -> markerRevisions.replace(write.key(), lastRevision));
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

    public long lastRevision() {
        return lastRevision;
    }

    private void commit(List<Write> writes, boolean isGuarded) {
        Stream<TxnCondition> conditions = writes.stream().map(Write::condition);
        if (guard != null && isGuarded) {
            Key changed = guard.changedKey(client);
            if (changed != null) {
                throw changed(changed);
            }
            conditions = guard.conditions(writes);
        }
        Txn txn = Txn.when(conditions.toArray(TxnCondition[]::new))
                .then(writes.stream().map(Write::operation).toArray(TxnOperation[]::new));
        TxnResult result;
        try {
            result = client.commit(txn, options);
        } catch (NotAppliedException failure) {
            throw failure.code().equals(LeaseCheck.LEASE_NOT_FOUND) ? conflict("the lease of a key ended") : failure;
        }
        if (!result.succeeded()) {
            throw changed(guard == null ? changedKey(writes) : guard.changedKey(client));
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
