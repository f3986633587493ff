package io.balsa.cli.keys;

import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.client.BalsaClient;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.kv.machine.HistoryCost;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Iterator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@code balsa del --dry-run}: prints the keys that would be deleted, and returns the exit code of the real command. */
record DeletePreview(BalsaClient client, PrintWriter out, PrintWriter err, boolean json) {
    /** The servers' {@code deletedKeys} limit. */
    static final int KEYS_MAX = 10_000;

    static final String ADVICE = "; add --non-atomic to delete the keys in several transactions";

    private static final int PAGE_SIZE = 1_000;

    int prefix(Key prefix, boolean nonAtomic) throws IOException {
        ListQuery query = ListQuery.prefix(prefix).withPageSize(PAGE_SIZE);
        Iterator<KeyValue> keys = client.scan(query.withoutValues()).iterator();
        long count = 0;
        for (; !out.checkError() && keys.hasNext(); count++) {
            print(keys.next());
        }
        if (count > KEYS_MAX && !nonAtomic) {
            err.println("balsa: the delete would be rejected: " + count + " keys match, and the limit is " + KEYS_MAX
                    + ADVICE);
            return ExitCodes.NOT_APPLIED;
        }
        long limit = count > 1 && !nonAtomic ? exceededHistoryLimit(query) : 0;
        if (limit > 0) {
            err.println("balsa: the delete would be rejected: the keys have more than the "
                    + HistoryCost.describe(limit) + " that history records for one request" + ADVICE);
            return ExitCodes.NOT_APPLIED;
        }
        printTotal(count);
        return ExitCodes.OK;
    }

    /** Returns history's limit for one write if the keys exceed it, and otherwise 0. */
    private long exceededHistoryLimit(ListQuery query) {
        var history = client.history().status();
        if (!history.enabled()) {
            return 0;
        }
        long limit = HistoryCost.limit(history.maxBytes());
        long bytes = 0;
        Iterator<KeyValue> entries = client.history().pin().list(query).iterator();
        while (bytes <= limit && entries.hasNext()) {
            KeyValue entry = entries.next();
            bytes += HistoryCost.ofDelete(
                    entry.key().bytes().length, entry.value().remaining(), entry.lease() != 0);
        }
        return bytes > limit ? limit : 0;
    }

    int key(Key key, @Nullable Long expectedRevision) throws IOException {
        Optional<KeyValue> found = client.get(key);
        long revision = found.map(KeyValue::modRevision).orElse(0L);
        if (expectedRevision != null && expectedRevision != revision) {
            err.println("balsa: the condition would fail: "
                    + (found.isEmpty() ? "the key does not exist" : "the key's modRevision is " + revision));
            return ExitCodes.CONDITION_FAILED;
        }
        if (found.isEmpty()) {
            err.println("balsa: no such key: " + ExitCodes.oneLine(key.toString()));
            return ExitCodes.NOT_FOUND;
        }
        print(found.get());
        printTotal(1);
        return ExitCodes.OK;
    }

    private void print(KeyValue entry) throws IOException {
        if (json) {
            Json.line(out, fields -> Json.keyValue(fields, entry, false));
        } else {
            out.println(Table.cell(entry.key().toString(), Integer.MAX_VALUE));
        }
    }

    private void printTotal(long count) throws IOException {
        if (json) {
            Json.line(out, fields -> fields.writeNumberProperty("wouldDelete", count));
        } else {
            out.println("would delete " + count);
        }
    }
}
