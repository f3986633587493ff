package io.balsa.storage.state;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The updates to the {@link KeyIndex} that result from one checkpoint. The checkpointer collects them while the index
 * is unchanged, and the Raft thread applies them all once the checkpoint is durable. Slot numbers refer to the index
 * before the updates.
 */
final class IndexChanges {
    /** A growable list of triples of longs. */
    private static final class Triples {
        private long[] numbers = new long[3 << 10];
        private int end;

        void add(long one, long other, long third) {
            if (end == numbers.length) {
                numbers = Arrays.copyOf(numbers, 2 * end);
            }
            numbers[end] = one;
            numbers[end + 1] = other;
            numbers[end + 2] = third;
            end += 3;
        }
    }

    private final Triples moves = new Triples();
    private final Triples removals = new Triples();
    private final Triples additions = new Triples();
    private long growthBytes;
    private long segments;
    private long transaction;

    /** Records a new location for the key in {@code slot}. If a slot is moved repeatedly, the last move wins. */
    void move(long slot, long location, int recordBytes) {
        moves.add(slot, location, recordBytes);
    }

    void remove(long slot, long hash) {
        removals.add(slot, hash, 0);
    }

    /** Records the addition of a key that is not in the index yet. */
    void add(long hash, long location, int recordBytes) {
        additions.add(hash, location, recordBytes);
    }

    /** Adds to the amount by which these updates will change {@link KeyIndex#recordBytes}. */
    void grow(long bytes) {
        growthBytes += bytes;
    }

    long growthBytes() {
        return growthBytes;
    }

    /** Sets the number of segments that exist after the checkpoint. */
    void setSegmentCount(long count) {
        segments = count;
    }

    long segments() {
        return segments;
    }

    /** Sets the ID of the LMDB transaction that writes the checkpoint. */
    void setTransaction(long id) {
        transaction = id;
    }

    long transaction() {
        return transaction;
    }

    /** Reports the record locations that {@link #applyTo} is about to remove from the index. */
    void forEachDisplaced(KeyIndex index, LongConsumer visitor) {
        for (Triples slots : List.of(moves, removals)) {
            for (int i = 0; i < slots.end; i += 3) {
                visitor.accept(index.locationAt(slots.numbers[i]));
            }
        }
    }

    void applyTo(KeyIndex index) {
        for (int i = 0; i < moves.end; i += 3) {
            index.move(moves.numbers[i], moves.numbers[i + 1], (int) moves.numbers[i + 2]);
        }
        // Look up all record locations first, because each removal shifts slots.
        for (int i = 0; i < removals.end; i += 3) {
            removals.numbers[i + 2] = index.locationAt(removals.numbers[i]);
        }
        for (int i = 0; i < removals.end; i += 3) {
            index.remove(index.find(removals.numbers[i + 1], removals.numbers[i + 2]));
        }
        for (int i = 0; i < additions.end; i += 3) {
            index.add(additions.numbers[i], additions.numbers[i + 1], (int) additions.numbers[i + 2]);
        }
    }
}
