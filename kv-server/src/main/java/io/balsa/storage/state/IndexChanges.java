package io.balsa.storage.state;

import java.util.Arrays;

/**
 * What a checkpoint will change in the {@link KeyIndex} once it is durable: the checkpointer gathers it while the index stands
 * still, its owner applies it in one go. Slots are those of the index as it was.
 */
final class IndexChanges {
    /** Three numbers each. */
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
    private long moreBytes;
    private long segments;

    /** A key's record lies elsewhere now; the last move of a slot counts. */
    void move(long slot, long place, int recordBytes) {
        moves.add(slot, place, recordBytes);
    }

    void remove(long slot, long hash) {
        removals.add(slot, hash, 0);
    }

    /** A key that the index does not have. */
    void add(long hash, long place, int recordBytes) {
        additions.add(hash, place, recordBytes);
    }

    /** Records take so much more than before: what {@link KeyIndex#recordBytes} will have grown by. */
    void grow(long bytes) {
        moreBytes += bytes;
    }

    long moreBytes() {
        return moreBytes;
    }

    /** So many segments there are now. */
    void countSegments(long count) {
        segments = count;
    }

    long segments() {
        return segments;
    }

    void applyTo(KeyIndex index) {
        for (int i = 0; i < moves.end; i += 3) {
            index.move(moves.numbers[i], moves.numbers[i + 1], (int) moves.numbers[i + 2]);
        }
        for (int i = 0; i < removals.end; i += 3) { // Each removal may move others to other slots.
            removals.numbers[i + 2] = index.placeAt(removals.numbers[i]);
        }
        for (int i = 0; i < removals.end; i += 3) {
            index.remove(index.find(removals.numbers[i + 1], removals.numbers[i + 2]));
        }
        for (int i = 0; i < additions.end; i += 3) {
            index.add(additions.numbers[i], additions.numbers[i + 1], (int) additions.numbers[i + 2]);
        }
    }
}
