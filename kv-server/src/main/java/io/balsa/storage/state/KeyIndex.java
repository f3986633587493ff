package io.balsa.storage.state;

import io.balsa.base.platform.NativeMemory;
import io.balsa.node.StorageException;
import io.balsa.raft.Check;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An off-heap hash index from keys to record locations, with 16 bytes per slot. Buckets split individually, so the
 * index grows without a pause (extendible hashing: Fagin, Nievergelt, Pippenger and Strong, 1979). A lookup costs one
 * CPU cache miss, compared with a dozen in a tree of 10⁷ keys.
 *
 * <pre>
 * directory: maps the leading bits of a hash to a bucket
 * bucket:    {@value #SLOTS} slots, probed linearly from the slot that further bits of the hash select
 * slot:
 *   +--------------------------------+------------------+----------------------------+
 *   | location (64 bits), 0 if empty | hash prefix (40) | record size / 16 (24 bits) |
 *   +--------------------------------+------------------+----------------------------+
 * </pre>
 *
 * <p>The index does not store keys, so the caller must compare the key in the record to rule out a hash collision. One
 * thread modifies the index. Other threads may read it only while it is not being modified.
 */
final class KeyIndex {
    /** The hash mask that keeps all bits. */
    static final long FULL_HASH_MASK = -1;

    /** The slot number that means "not found". */
    static final long NONE = -1;

    private static final int SLOTS = 512;
    private static final int SLOT_BYTES = 2 * Long.BYTES;
    private static final int BUCKET_BYTES = SLOTS * SLOT_BYTES;

    /** The occupancy at which a bucket is split. The remaining empty slots keep probe sequences short. */
    private static final int SLOTS_OCCUPIED_MAX = SLOTS / 8 * 7;

    private static final int SLAB_BUCKETS = 32;
    static final int SLAB_SLOTS = SLAB_BUCKETS * SLOTS;

    /** The maximum directory depth in hash bits. It is enough for 10⁹ keys, and the directory then uses 64 MiB. */
    private static final int BITS_MAX = 24;

    private static final int SIZE_BITS = 24;
    private static final long SIZE_MASK = (1L << SIZE_BITS) - 1;
    private static final int SIZE_UNIT_BYTES = 16;

    private final KeyHash keyHash = new KeyHash();
    private final long hashMask;
    private final List<ByteBuffer> slabs = new ArrayList<>();
    private int[] directory = {0, 0};
    private int directoryBits = 1;
    private byte[] bits = new byte[SLAB_BUCKETS];
    private short[] occupied = new short[SLAB_BUCKETS];
    private int buckets;
    private long keys;
    private long units;

    /** Stores the prefetched values, so that the JIT compiler cannot eliminate the reads. */
    @SuppressWarnings("UnusedVariable")
    private long touched;

    /** @param hashMask the hash bits to use; only tests use fewer than all, to force collisions */
    KeyIndex(long hashMask) {
        this.hashMask = hashMask;
        newBucket(0);
    }

    /** Frees the index's memory. No other thread may be reading it, and it is unusable afterwards. */
    void free() {
        slabs.forEach(NativeMemory::free);
        slabs.clear();
    }

    long keys() {
        return keys;
    }

    /** Returns the total size of all indexed records, each rounded up to a multiple of 16 bytes. */
    long recordBytes() {
        return units * SIZE_UNIT_BYTES;
    }

    static long rounded(int recordBytes) {
        return (long) (recordBytes + SIZE_UNIT_BYTES - 1) / SIZE_UNIT_BYTES * SIZE_UNIT_BYTES;
    }

    long hash(byte[] key, int length) {
        return keyHash.of(key, length) & hashMask;
    }

    /** Returns the first slot that matches the hash, or {@link #NONE}. The slot may belong to a colliding key. */
    long find(long hash) {
        int bucket = bucketOf(hash);
        return probe(bucket, homeOf(hash), hash);
    }

    /**
     * Returns the only slot that matches the hash, or {@link #NONE} if there are none or several. For a key that is
     * known to be present, this avoids reading its record.
     */
    long findUnique(long hash) {
        long slot = find(hash);
        return slot != NONE && findNext(slot, hash) == NONE ? slot : NONE;
    }

    /** Returns the next slot after {@code slot} that matches the hash, or {@link #NONE}. */
    long findNext(long slot, long hash) {
        return probe((int) (slot / SLOTS), (int) (slot + 1) % SLOTS, hash);
    }

    /**
     * Prefetches the home slots of the first {@code count} hashes into the CPU cache. The reads are independent, so
     * their cache misses overlap.
     */
    void prefetch(long[] hashes, int count) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            int bucket = bucketOf(hashes[i]);
            sum += slabs.get(bucket / SLAB_BUCKETS)
                    .getLong(bucket % SLAB_BUCKETS * BUCKET_BYTES + homeOf(hashes[i]) * SLOT_BYTES);
        }
        touched = sum;
    }

    private long probe(int bucket, int from, long hash) {
        ByteBuffer slab = slabs.get(bucket / SLAB_BUCKETS);
        int start = bucket % SLAB_BUCKETS * BUCKET_BYTES;
        for (int slot = from; ; slot = (slot + 1) % SLOTS) {
            int at = start + slot * SLOT_BYTES;
            if (slab.getLong(at) == 0) {
                return NONE;
            }
            if ((slab.getLong(at + Long.BYTES) ^ hash) >>> SIZE_BITS == 0) {
                return (long) bucket * SLOTS + slot;
            }
        }
    }

    /** Returns the location of the record that a slot refers to. */
    long locationAt(long slot) {
        return slab(slot).getLong(at(slot));
    }

    /** Returns the size of the record that a slot refers to, rounded up to a multiple of 16 bytes. */
    long bytesAt(long slot) {
        return (slab(slot).getLong(at(slot) + Long.BYTES) & SIZE_MASK) * SIZE_UNIT_BYTES;
    }

    /** Returns the slot that matches the hash and refers to the given record location, or {@link #NONE}. */
    long find(long hash, long location) {
        long slot = find(hash);
        while (slot != NONE && locationAt(slot) != location) {
            slot = findNext(slot, hash);
        }
        return slot;
    }

    /**
     * Copies the locations in one slab of buckets, and returns their number, or -1 after the last slab. The index may
     * change between calls: a key only ever moves to a later bucket, so an ascending scan misses none.
     */
    int copyLocations(int slab, long[] locations) {
        if (slab >= slabs.size()) {
            return -1;
        }
        ByteBuffer slots = slabs.get(slab);
        int count = 0;
        for (int slot = 0; slot < SLAB_SLOTS; slot++) {
            long location = slots.getLong(slot * SLOT_BYTES);
            locations[count] = location;
            count += Long.signum(location); // Skips empty slots without an unpredictable branch.
        }
        return count;
    }

    /** Adds a key that is not in the index yet. */
    void add(long hash, long location, int recordBytes) {
        int bucket = bucketOf(hash);
        while (occupied[bucket] == SLOTS_OCCUPIED_MAX) {
            split(bucket, hash);
            bucket = bucketOf(hash);
        }
        long size = rounded(recordBytes) / SIZE_UNIT_BYTES;
        Check.that(location != 0 && size <= SIZE_MASK, "invalid record location %d or size %d", location, recordBytes);
        store(bucket, location, (hash & ~SIZE_MASK) | size);
        keys++;
        units += size;
    }

    private void store(int bucket, long location, long hashAndSize) {
        ByteBuffer slab = slabs.get(bucket / SLAB_BUCKETS);
        int start = bucket % SLAB_BUCKETS * BUCKET_BYTES;
        int slot = homeOf(hashAndSize);
        while (slab.getLong(start + slot * SLOT_BYTES) != 0) {
            slot = (slot + 1) % SLOTS;
        }
        slab.putLong(start + slot * SLOT_BYTES, location);
        slab.putLong(start + slot * SLOT_BYTES + Long.BYTES, hashAndSize);
        occupied[bucket]++;
    }

    /** Points a slot at its key's new record. */
    void move(long slot, long location, int recordBytes) {
        ByteBuffer slab = slab(slot);
        int at = at(slot);
        long hashAndSize = slab.getLong(at + Long.BYTES);
        long size = rounded(recordBytes) / SIZE_UNIT_BYTES;
        slab.putLong(at, location);
        slab.putLong(at + Long.BYTES, (hashAndSize & ~SIZE_MASK) | size);
        units += size - (hashAndSize & SIZE_MASK);
    }

    /** Removes the key in a slot, and shifts later entries back so that linear probing still finds them. */
    void remove(long slot) {
        int bucket = (int) (slot / SLOTS);
        ByteBuffer slab = slab(slot);
        int start = bucket % SLAB_BUCKETS * BUCKET_BYTES;
        units -= bytesAt(slot) / SIZE_UNIT_BYTES;
        keys--;
        occupied[bucket]--;
        int hole = (int) (slot % SLOTS);
        for (int next = (hole + 1) % SLOTS; slab.getLong(start + next * SLOT_BYTES) != 0; next = (next + 1) % SLOTS) {
            long hashAndSize = slab.getLong(start + next * SLOT_BYTES + Long.BYTES);
            int steps = Math.floorMod(next - homeOf(hashAndSize), SLOTS);
            if (steps >= Math.floorMod(next - hole, SLOTS)) {
                slab.putLong(start + hole * SLOT_BYTES, slab.getLong(start + next * SLOT_BYTES));
                slab.putLong(start + hole * SLOT_BYTES + Long.BYTES, hashAndSize);
                hole = next;
            }
        }
        slab.putLong(start + hole * SLOT_BYTES, 0);
    }

    private ByteBuffer slab(long slot) {
        return slabs.get((int) (slot / SLOTS) / SLAB_BUCKETS);
    }

    private static int at(long slot) {
        return (int) (slot % (SLOTS * SLAB_BUCKETS)) * SLOT_BYTES;
    }

    private int bucketOf(long hash) {
        return directory[(int) (hash >>> (Long.SIZE - directoryBits))];
    }

    private static int homeOf(long hash) {
        return (int) (hash >>> SIZE_BITS & (SLOTS - 1));
    }

    private int newBucket(int depth) {
        int bucket = buckets;
        if (bucket % SLAB_BUCKETS == 0) {
            slabs.add(newSlab());
        }
        if (bucket == bits.length) {
            bits = Arrays.copyOf(bits, 2 * bucket);
            occupied = Arrays.copyOf(occupied, 2 * bucket);
        }
        bits[bucket] = (byte) depth;
        buckets++;
        return bucket;
    }

    private ByteBuffer newSlab() {
        try {
            return NativeMemory.allocate(SLAB_BUCKETS * BUCKET_BYTES).order(ByteOrder.nativeOrder());
        } catch (OutOfMemoryError full) {
            throw new StorageException(
                    "out of off-heap memory for the index of " + keys + " keys (" + full.getMessage()
                            + "). No data is lost: restart the server with a larger -XX:MaxDirectMemorySize,"
                            + " allowing 40 bytes per key.",
                    full);
        }
    }

    /** Splits a bucket by the next bit of the hash, which moves about half of its keys to a new bucket. */
    private void split(int bucket, long hash) {
        int bit = bits[bucket];
        Check.that(bit < BITS_MAX, "too many keys with one hash");
        if (bit == directoryBits) {
            int[] doubled = new int[2 * directory.length];
            Arrays.setAll(doubled, i -> directory[i / 2]);
            directory = doubled;
            directoryBits++;
        }
        ByteBuffer slots = slabs.get(bucket / SLAB_BUCKETS)
                .slice(bucket % SLAB_BUCKETS * BUCKET_BYTES, BUCKET_BYTES)
                .order(ByteOrder.nativeOrder());
        long[] old = new long[2 * SLOTS];
        slots.asLongBuffer().get(old);
        slots.put(new byte[BUCKET_BYTES]);
        bits[bucket]++;
        occupied[bucket] = 0;
        int other = newBucket(bit + 1);
        int half = 1 << (directoryBits - bit - 1);
        int first = (int) (hash >>> (Long.SIZE - directoryBits)) & -(2 * half);
        Arrays.fill(directory, first + half, first + 2 * half, other);
        for (int i = 0; i < old.length; i += 2) {
            if (old[i] != 0) {
                boolean moves = (old[i + 1] >>> (Long.SIZE - bit - 1) & 1) == 1;
                store(moves ? other : bucket, old[i], old[i + 1]);
            }
        }
    }
}
