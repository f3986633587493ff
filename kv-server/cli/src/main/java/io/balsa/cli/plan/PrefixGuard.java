package io.balsa.cli.plan;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.Txn;
import io.balsa.client.TxnCondition;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Detects other clients' changes under a prefix, also to keys that a plan does not write. */
public final class PrefixGuard {
    /** The most keys that the servers examine for a condition. */
    private static final int EXAMINED_KEYS_MAX = 10_000;

    private static final int PAGE_SIZE = 1_000;

    private final String prefix;
    private final Predicate<KeyValue> isForeign;
    private final Map<Key, Long> revisions = new HashMap<>();
    private boolean hasForeignKeys;

    /**
     * Creates a guard that expects the prefix to have exactly these entries.
     *
     * @param isForeign selects the entries that other clients may add, change and delete
     */
    public PrefixGuard(String prefix, Collection<KeyValue> entries, Predicate<KeyValue> isForeign) {
        this.prefix = prefix;
        this.isForeign = isForeign;
        for (KeyValue entry : entries) {
            if (isForeign.test(entry)) {
                hasForeignKeys = true;
            } else {
                revisions.put(entry.key(), entry.modRevision());
            }
        }
    }

    /** Also expects these writes. */
    void record(List<Write> writes, long revision) {
        for (Write write : writes) {
            if (write.value() == null) {
                revisions.remove(write.key());
            } else {
                revisions.put(write.key(), revision);
            }
        }
    }

    /** Lists the prefix, and returns a key that is not as expected, or null if there is none. */
    @Nullable
    Key changedKey(BalsaClient client) {
        Map<Key, Long> missing = new HashMap<>(revisions);
        ListQuery query = ListQuery.prefix(prefix).withoutValues().withPageSize(PAGE_SIZE);
        Iterator<KeyValue> listing = client.scan(query, CallOption.consistency(Consistency.LINEARIZABLE))
                .iterator();
        while (listing.hasNext()) {
            KeyValue entry = listing.next();
            Long expected = missing.remove(entry.key());
            if (expected == null && isForeign.test(entry)) {
                hasForeignKeys = true;
            } else if (expected == null || expected != entry.modRevision()) {
                return entry.key();
            }
        }
        return missing.keySet().stream().sorted().findFirst().orElse(null);
    }

    /**
     * Returns the conditions for a transaction that directly follows {@link #changedKey}. One condition detects any put, but a
     * deletion needs one for each key, so they cover as many keys as fit. With foreign keys, they cover only the writes.
     */
    Stream<TxnCondition> conditions(List<Write> writes) {
        if (hasForeignKeys || revisions.size() > EXAMINED_KEYS_MAX) {
            return writes.stream().map(Write::condition);
        }
        long newest = revisions.values().stream().max(Long::compare).orElse(0L);
        Stream<Key> keys = Stream.concat(
                writes.stream().map(Write::key).filter(revisions::containsKey),
                revisions.keySet().stream().filter(key -> Batches.extraBytes(key) == 0));
        return Stream.concat(
                        Stream.of(Txn.modRevision(prefix, newest + 1).less().forPrefix()),
                        keys.distinct().map(Txn::present))
                .limit(WritePlan.KEYS_MAX);
    }
}
