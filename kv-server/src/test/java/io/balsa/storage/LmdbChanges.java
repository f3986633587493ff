package io.balsa.storage;

import io.balsa.storage.lmdb.Environments;
import io.balsa.storage.lmdb.TreeWalk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.CopyFlagSet;
import org.lmdbjava.CopyFlags;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * Runs random LMDB transactions, and checks after each that the scrub finds exactly the written records. It includes
 * patterns that the server never produces: values resized within a transaction, emptied trees, and readers that pin
 * freed pages.
 */
final class LmdbChanges implements AutoCloseable {
    private static final long MAP_BYTES = 1L << 30;
    private static final int KEYS = 400;
    private static final int KEY_BYTES_MAX = 511;

    private final Path directory;
    private final TreeWalk.Order order;
    private final Random random;
    private final ByteBuffer key = ByteBuffer.allocateDirect(KEY_BYTES_MAX).order(ByteOrder.nativeOrder());
    private Env<ByteBuffer> env;
    private Dbi<ByteBuffer> dbi;
    private @Nullable Txn<ByteBuffer> reader;

    /** The expected value size of each key. Every byte of a value equals the low byte of its size. */
    private Map<ByteBuffer, Integer> sizes = new HashMap<>();

    LmdbChanges(Path directory, TreeWalk.Order order, long seed) {
        this.directory = directory;
        this.order = order;
        this.random = new Random(seed);
        this.env = openEnvironment();
        this.dbi = openTree();
    }

    private Env<ByteBuffer> openEnvironment() {
        return Environments.open(directory, MAP_BYTES, MAP_BYTES, EnvFlags.MDB_NOTLS, EnvFlags.MDB_NOSYNC);
    }

    private Dbi<ByteBuffer> openTree() {
        DbiFlags[] flags =
                order == TreeWalk.Order.INTEGERS ? new DbiFlags[] {DbiFlags.MDB_INTEGERKEY} : new DbiFlags[0];
        return Environments.tree(env, flags);
    }

    int pageBytes() {
        return env.stat().pageSize;
    }

    /** Runs this many transactions, and checks the file after each. */
    void run(int transactions) throws IOException {
        for (int i = 0; i < transactions; i++) {
            Map<ByteBuffer, Integer> before = new HashMap<>(sizes);
            try (Txn<ByteBuffer> txn = env.txnWrite()) {
                for (int shapes = 1 + random.nextInt(3); shapes > 0; shapes--) {
                    change(txn);
                }
                if (random.nextInt(10) == 0) {
                    changeInNestedTransaction(txn);
                }
                if (random.nextInt(20) == 0) {
                    txn.abort();
                    sizes = before;
                } else {
                    txn.commit();
                }
            }
            check(directory.resolve("data.mdb"), sizes);
            toggleReader();
            copy();
            if (random.nextInt(50) == 0) {
                close();
                env = openEnvironment();
                dbi = openTree();
            }
        }
    }

    private void changeInNestedTransaction(Txn<ByteBuffer> txn) {
        Map<ByteBuffer, Integer> before = new HashMap<>(sizes);
        try (Txn<ByteBuffer> inner = env.txn(txn)) {
            change(inner);
            if (random.nextBoolean()) {
                inner.commit();
            } else {
                inner.abort();
                sizes = before;
            }
        }
    }

    private void change(Txn<ByteBuffer> txn) {
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> putSome(txn, 1 + random.nextInt(8));
            case 3 -> putSome(txn, random.nextInt(KEYS));
            case 4, 5, 6 -> growAndShrink(txn);
            case 7, 8 -> deleteSome(txn, random.nextInt(KEYS / 4));
            case 9, 10 -> deleteRange(txn, random.nextInt(KEYS / 2));
            default -> empty(txn);
        }
    }

    private void putSome(Txn<ByteBuffer> txn, int count) {
        for (int i = 0; i < count; i++) {
            put(txn, random.nextInt(KEYS), size());
        }
    }

    private void growAndShrink(Txn<ByteBuffer> txn) {
        int number = random.nextInt(KEYS);
        for (int times = 2 + random.nextInt(4); times > 0; times--) {
            put(txn, number, random.nextInt(5 * pageBytes()));
        }
    }

    private void put(Txn<ByteBuffer> txn, int number, int size) {
        dbi.reserve(txn, keyOf(number), size).put(valueOf(size));
        sizes.put(copyOf(keyOf(number)), size);
    }

    private static byte[] valueOf(int size) {
        byte[] value = new byte[size];
        Arrays.fill(value, (byte) size);
        return value;
    }

    /** Returns a value size: usually small, sometimes near the overflow page threshold, and sometimes several pages. */
    private int size() {
        return switch (random.nextInt(20)) {
            case 0 -> random.nextInt(8 * pageBytes());
            case 1, 2, 3 -> pageBytes() / 2 - 40 + random.nextInt(60);
            case 4, 5 -> random.nextInt(3 * pageBytes());
            default -> random.nextInt(200);
        };
    }

    private void deleteSome(Txn<ByteBuffer> txn, int count) {
        for (int i = 0; i < count; i++) {
            int number = random.nextInt(KEYS);
            dbi.delete(txn, keyOf(number));
            sizes.remove(keyOf(number));
        }
    }

    private void deleteRange(Txn<ByteBuffer> txn, int count) {
        try (Cursor<ByteBuffer> cursor = dbi.openCursor(txn)) {
            boolean found = cursor.get(keyOf(random.nextInt(KEYS)), GetOp.MDB_SET_RANGE);
            for (int i = 0; found && i < count; i++) {
                sizes.remove(copyOf(cursor.key()));
                cursor.delete();
                found = cursor.next();
            }
        }
    }

    private void empty(Txn<ByteBuffer> txn) {
        if (random.nextBoolean()) {
            dbi.drop(txn);
        } else {
            sizes.keySet()
                    .forEach(each ->
                            dbi.delete(txn, key.clear().put(each.duplicate()).flip()));
        }
        sizes.clear();
    }

    /** Returns the key in a shared buffer, which the next call overwrites. */
    private ByteBuffer keyOf(int number) {
        if (order == TreeWalk.Order.INTEGERS) {
            return key.clear().putLong(number).flip();
        }
        byte[] text = (number * 7919 % KEYS + "x".repeat(number * 31 % 500)).getBytes(StandardCharsets.UTF_8);
        return key.clear().put(text).flip();
    }

    private static ByteBuffer copyOf(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }

    /** Occasionally opens or closes a read transaction, which prevents the reuse of freed pages. */
    private void toggleReader() {
        if (reader != null && random.nextInt(10) == 0) {
            reader.close();
            reader = null;
        } else if (reader == null && random.nextInt(20) == 0) {
            reader = env.txnRead();
        }
    }

    /** Occasionally checks a copy made by LMDB, with or without compaction. */
    private void copy() throws IOException {
        if (random.nextInt(20) == 0) {
            Path copy = Files.createDirectories(directory.resolve("copy"));
            env.copy(copy, random.nextBoolean() ? CopyFlags.MDB_CP_COMPACT : CopyFlagSet.empty());
            check(copy.resolve("data.mdb"), sizes);
            Files.delete(copy.resolve("data.mdb"));
        }
    }

    /** Checks the equivalent of a copy made during writes, which has old meta pages and newer data pages. */
    void checkConcurrentCopy(int transactions) throws IOException {
        Path file = directory.resolve("data.mdb");
        if (reader != null) {
            reader.close();
        }
        reader = env.txnRead(); // LMDB's copy also holds a read transaction.
        Map<ByteBuffer, Integer> copied = new HashMap<>(sizes);
        byte[] metaPages = Arrays.copyOf(Files.readAllBytes(file), 2 * pageBytes());
        for (int i = 0; i < transactions; i++) {
            try (Txn<ByteBuffer> txn = env.txnWrite()) {
                change(txn);
                txn.commit();
            }
        }
        byte[] content = Files.readAllBytes(file);
        System.arraycopy(metaPages, 0, content, 0, metaPages.length);
        Path copy = directory.resolve("copy.mdb");
        Files.write(copy, content);
        check(copy, copied);
    }

    private void check(Path file, Map<ByteBuffer, Integer> expected) {
        Map<ByteBuffer, Integer> left = new HashMap<>(expected);
        Scrub.scrub(file, order, (found, value) -> {
            Integer size = left.remove(copyOf(found));
            if (size == null || !value.equals(ByteBuffer.wrap(valueOf(size)))) {
                throw new AssertionError(
                        "read an unexpected value of " + value.remaining() + " bytes; the written size was " + size);
            }
        });
        if (!left.isEmpty()) {
            throw new AssertionError(left.size() + " records of " + expected.size() + " were not seen");
        }
    }

    @Override
    public void close() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
        env.close();
    }
}
