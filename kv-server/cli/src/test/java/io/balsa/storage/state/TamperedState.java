package io.balsa.storage.state;

import io.balsa.kv.machine.Reference;
import io.balsa.storage.lmdb.Environments;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;

/** Corrupts a value in a stopped server's state while keeping all checksums valid. */
public final class TamperedState {
    private static final long MAP_BYTES = 1L << 30;

    private TamperedState() {}

    /**
     * Flips the lowest bit of a key's value. Also removes the stored state hash, so that the server recomputes it from
     * the corrupt data, as it does for a store that predates state hashes.
     *
     * @param directory the server's data directory
     */
    public static void flipABitOf(String key, Path directory) {
        Path state = directory.resolve("state");
        StateLayout tables = new StateLayout(state.resolve(StoredState.FILE));
        try (Env<ByteBuffer> env = Environments.open(state, MAP_BYTES, MAP_BYTES)) {
            Dbi<ByteBuffer> dbi = Environments.tree(env);
            try (Txn<ByteBuffer> txn = env.txnWrite()) {
                byte[] record = Reference.record(key);
                Segments segments = new Segments(dbi, tables);
                Segments.Contents contents = segments.read(txn, KeyIndex.FULL_HASH_MASK);
                byte[] value = new RecordFinder(tables.file(), contents.index(), number -> segments.get(txn, number))
                        .get(record, Integer.MAX_VALUE);
                if (value == null) {
                    throw new AssertionError(key + " is not in " + state);
                }
                value[value.length - 1] ^= 1;
                if (!dbi.delete(txn, tables.storedKey(KeyNode.ROOT.row(Reference.hashRecord())))) {
                    throw new AssertionError("no hash in " + state);
                }
                SegmentWriter writer = new SegmentWriter(dbi, tables, txn, contents.next(), SegmentWriter.newBuffer());
                writer.put(record, ByteBuffer.wrap(value));
                writer.put(Reference.hashRecord(), null);
                writer.end();
                txn.commit();
            }
        }
    }
}
