package io.balsa.cli.transfer;

import io.balsa.cli.plan.IncompleteChange;
import io.balsa.cli.plan.Markers;
import io.balsa.cli.plan.PlanWriter;
import io.balsa.cli.plan.SplitOptions;
import io.balsa.cli.plan.WritePlan;
import io.balsa.cli.support.CommandText;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the writes of a file's import, so that they become visible together: in one transaction, or between
 * {@link Markers}.
 */
final class ImportPlan implements AutoCloseable {
    private static final int PAGE_SIZE = 1_000;

    private final BalsaClient client;
    private final LeasePolicy leases;
    private final SplitOptions split;
    private final WritePlan plan = new WritePlan();

    /** The keys that keep a value that differs from the file's. Collected only for files. */
    private final Set<Key> conflicts = new HashSet<>();

    /** The innermost directory that contains all entries, which is the same when an import is repeated. */
    private @Nullable String directory;

    private long writes;
    private boolean hasTtl;
    private boolean hasMarker;

    ImportPlan(BalsaClient client, LeasePolicy leases, SplitOptions split) throws IOException {
        this.client = client;
        this.leases = leases;
        this.split = split;
    }

    void add(Entry entry, KeyImporter.Result compared) throws IOException {
        Key key = Key.of(entry.key());
        if (split.holdsFiles()) {
            directory = Markers.commonDirectory(directory, key);
            hasMarker |= Markers.isMarker(key);
            if (compared.action() == Action.CONFLICT) {
                conflicts.add(key);
            }
        }
        if (compared.action().writes()) {
            writes++;
            hasTtl |= leases.expires(entry);
            if (split.holdsFiles() || plan.transactions() <= 1) {
                plan.addPut(key, compared.modRevision(), compared.valueBytes(), entry.value());
            }
        }
    }

    /**
     * Returns the writer for the plan, or null if the keys can be written one by one.
     *
     * @throws IOException if clients could see a part of a change, and the user has not allowed that
     */
    @Nullable
    PlanWriter writer(ImportFile file, CommandText command, List<CallOption> fence) throws IOException {
        if (split.allowsParts()) {
            return null;
        }
        if (hasTtl && (writes > 1 || split.holdsFiles())) {
            throw refusal(
                    "this import cannot be atomic, because a transaction cannot give keys a TTL", split.adviseParts());
        }
        if (!split.holdsFiles() && plan.transactions() > 1) {
            throw refusal(
                    "this import cannot be atomic, because a transaction is limited to " + WritePlan.LIMITS,
                    SplitOptions.CHOICES);
        }
        PlanWriter writer = new PlanWriter(client, fence, "imported", plan);
        if (directory != null) {
            writer.useMarkersIfNeeded(takeOver(directory, file, command));
        }
        return writes > 1 || writer.usesMarkers() ? writer : null;
    }

    /** Returns the markers to take over. Throws if the import would publish a part of another change. */
    private Markers takeOver(String prefix, ImportFile file, CommandText command) throws IOException {
        if (hasMarker) {
            throw refusal(
                    "the file was exported during an incomplete change, and has only a part of it",
                    "export another revision or backup");
        }
        List<KeyValue> markers = new ArrayList<>();
        ListQuery keys = ListQuery.prefix(prefix).withoutValues().withPageSize(PAGE_SIZE);
        client.list(keys)
                .map(KeyValue::key)
                .filter(Markers::isMarker)
                .forEach(key -> client.get(key).ifPresent(markers::add));
        List<IncompleteChange> changes = IncompleteChange.among(markers);
        for (IncompleteChange change : changes) {
            Set<Key> leftovers = new HashSet<>();
            client.list(keys)
                    .filter(entry -> !Markers.isMarker(entry.key()) && change.mayHaveWritten(entry))
                    .forEach(entry -> leftovers.add(entry.key()));
            boolean keepsOne = conflicts.stream().anyMatch(leftovers::contains);
            file.forEach(entry -> leftovers.remove(Key.of(entry.key())));
            if (change.isWiderThan(prefix) || change.isNarrowerThan(prefix) || keepsOne || !leftovers.isEmpty()) {
                throw refusal(
                        change.describe() + ", and this import would publish a part of it", change.remedies(command));
            }
        }
        return new Markers(prefix, changes);
    }

    private static IOException refusal(String problem, String advice) {
        return new IOException(problem + "; nothing was written; " + advice);
    }

    @Override
    public void close() throws IOException {
        plan.close();
    }
}
