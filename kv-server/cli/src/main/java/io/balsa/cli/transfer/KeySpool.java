package io.balsa.cli.transfer;

import io.balsa.cli.etcd.EtcdKey;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Predicate;

/** A {@link Spool} of etcd's keys, with their leases and revisions. */
final class KeySpool implements Closeable {
    private static final Entry.Position NO_POSITION = new Entry.Position(0, 0);

    /** Receives keys. */
    interface Sink {
        void accept(EtcdKey key) throws IOException;
    }

    private final Spool spool;

    KeySpool() throws IOException {
        spool = new Spool();
    }

    int size() {
        return spool.size();
    }

    void add(EtcdKey key) throws IOException {
        // The entry's key starts with the create revision, so that ExternalSort sorts by it.
        ByteBuffer head = ByteBuffer.allocate(3 * Long.BYTES + key.key().length);
        head.putLong(key.createRevision())
                .putLong(key.lease())
                .putLong(key.modRevision())
                .put(key.key());
        spool.add(new Entry(NO_POSITION, head.array(), key.value(), key.lease() != 0));
    }

    private static EtcdKey decode(Entry entry) {
        ByteBuffer head = ByteBuffer.wrap(entry.key());
        long createRevision = head.getLong();
        long lease = head.getLong();
        long modRevision = head.getLong();
        byte[] key = Arrays.copyOfRange(entry.key(), head.position(), head.limit());
        return new EtcdKey(key, entry.value(), lease, createRevision, modRevision);
    }

    /** Reads the keys that pass the filter; see {@link Spool#read}. */
    EtcdKey.Cursor read(Predicate<EtcdKey> filter) throws IOException {
        Spool.Cursor entries = spool.read();
        return () -> {
            for (Entry entry = entries.next(); entry != null; entry = entries.next()) {
                EtcdKey key = decode(entry);
                if (filter.test(key)) {
                    return key;
                }
            }
            return null;
        };
    }

    void forEach(Sink sink) throws IOException {
        spool.forEach(entry -> sink.accept(decode(entry)));
    }

    void forEachInCreationOrder(Sink sink) throws IOException {
        try (ExternalSort sort = new ExternalSort()) {
            spool.forEach(sort::add);
            sort.forEach(entry -> sink.accept(decode(entry)));
        }
    }

    @Override
    public void close() throws IOException {
        spool.close();
    }
}
