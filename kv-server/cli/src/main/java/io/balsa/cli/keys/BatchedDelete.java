package io.balsa.cli.keys;

import io.balsa.cli.support.Progress;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.Key;
import io.balsa.client.KeyCount;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnOperation;
import io.balsa.client.TxnResult;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** {@code balsa del --non-atomic}: lists the keys with a prefix, and deletes them in order, in many transactions. */
public final class BatchedDelete {
    /** The servers' {@code txnEntries} limit. */
    private static final int KEYS_MAX = 128;

    /** Keeps a request within the servers' {@code requestBytes} limit, even if JSON needs six bytes for each byte. */
    private static final int KEY_BYTES_MAX = 200 << 10;

    private static final int PAGE_SIZE = 1_000;

    /** A stale listing could miss keys. */
    private static final CallOption CURRENT = CallOption.consistency(Consistency.LINEARIZABLE);

    private final BalsaClient client;
    private final CallOption[] writeOptions;
    private final PrintWriter err;
    private long deleted;

    public BatchedDelete(BalsaClient client, List<CallOption> writeOptions, PrintWriter err) {
        this.client = client;
        this.writeOptions = writeOptions.toArray(CallOption[]::new);
        this.err = err;
    }

    /** Returns the number of keys that are known to have been deleted, also after a failure. */
    long deleted() {
        return deleted;
    }

    public void run(Key prefix) {
        ListQuery query = ListQuery.prefix(prefix).withoutValues();
        // Stop at the key that is now the last, so that clients that keep appending cannot prolong the command.
        List<KeyValue> last =
                client.listPage(query.reversed().withPageSize(1), CURRENT).items();
        if (last.isEmpty()) {
            return;
        }
        KeyCount total = client.count(query, CURRENT);
        err.println("balsa: deleting " + (total.capped() ? "at least " : "") + Progress.keys(total.keys())
                + " in several transactions; other clients can see the intermediate states");
        Progress progress = new Progress(err);
        Iterator<KeyValue> entries =
                client.scan(query.withPageSize(PAGE_SIZE), CURRENT).iterator();
        for (List<TxnOperation> batch = nextBatch(entries, last.getFirst().key());
                !batch.isEmpty();
                batch = nextBatch(entries, last.getFirst().key())) {
            commit(batch);
            if (total.capped() || deleted >= total.keys()) {
                progress.update("keys deleted", deleted);
            } else {
                progress.update("keys deleted", deleted, total.keys());
            }
        }
    }

    /** Deletes a batch, in halves if its values are too large for the history. A listing does not show their size. */
    private void commit(List<TxnOperation> batch) {
        try {
            TxnResult result = client.commit(Txn.when().then(batch.toArray(TxnOperation[]::new)), writeOptions);
            for (int i = 0; i < batch.size(); i++) {
                deleted += result.deleted(i) ? 1 : 0;
            }
        } catch (NotAppliedException rejected) {
            if (!rejected.code().equals("too_large") || batch.size() == 1) {
                throw rejected;
            }
            commit(batch.subList(0, batch.size() / 2));
            commit(batch.subList(batch.size() / 2, batch.size()));
        }
    }

    private static List<TxnOperation> nextBatch(Iterator<KeyValue> entries, Key last) {
        List<TxnOperation> batch = new ArrayList<>();
        int bytes = 0;
        while (batch.size() < KEYS_MAX && bytes < KEY_BYTES_MAX && entries.hasNext()) {
            Key key = entries.next().key();
            if (key.compareTo(last) > 0) {
                break;
            }
            batch.add(Txn.delete(key));
            bytes += key.bytes().length;
        }
        return batch;
    }
}
