package io.balsa.cli.transfer;

import io.balsa.cli.etcd.EtcdKey;
import io.balsa.kv.Command;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Groups consecutive keys into transactions. Keys with different leases never share one: two waiters for a lock with
 * the same create revision would both hold it.
 */
final class KeyBatches implements KeySpool.Sink {
    private static final int BYTES_MAX = 512 << 10;

    /** Sends one batch, which is never empty. */
    interface Sender {
        void send(List<EtcdKey> batch) throws IOException;
    }

    private final Sender sender;
    private final LongConsumer progress;
    private final List<EtcdKey> batch = new ArrayList<>();
    private int bytes;
    private long sent;

    KeyBatches(Sender sender, LongConsumer progress) {
        this.sender = sender;
        this.progress = progress;
    }

    @Override
    public void accept(EtcdKey key) throws IOException {
        boolean isFull = batch.size() == Command.Txn.ENTRIES_MAX || bytes + key.bytes() > BYTES_MAX;
        if (isFull || (!batch.isEmpty() && batch.getFirst().lease() != key.lease())) {
            flush();
        }
        batch.add(key);
        bytes += key.bytes();
    }

    void flush() throws IOException {
        if (!batch.isEmpty()) {
            sender.send(batch);
            sent += batch.size();
            progress.accept(sent);
            batch.clear();
            bytes = 0;
        }
    }
}
