package io.balsa.storage.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The change numbers of a {@link MemTable} in key order, stored as a list of sorted blocks. A tree would need several
 * objects per change. One range delete makes 200,000 changes, and tracing that many objects pauses the server for long
 * enough to cause an election. Used by one thread.
 */
final class SortedChanges {
    static final int BLOCK_CHANGES = 256;

    /** Compares the key of a change with another key, as unsigned bytes. */
    interface KeyComparison {
        int compare(int change, byte[] key);
    }

    private static final class Block {
        final int[] changes = new int[BLOCK_CHANGES];
        int size;
    }

    private final KeyComparison keys;

    /** There is always at least one block, and it is empty only until the first change is added. */
    private final List<Block> blocks = new ArrayList<>(List.of(new Block()));

    SortedChanges(KeyComparison keys) {
        this.keys = keys;
    }

    /** Adds a change whose key is not present yet. */
    void add(int change, byte[] key) {
        int number = blockFor(key);
        if (blocks.get(number).size == BLOCK_CHANGES) {
            split(number);
            number = blockFor(key);
        }
        Block block = blocks.get(number);
        int at = countBefore(block, key);
        System.arraycopy(block.changes, at, block.changes, at + 1, block.size - at);
        block.changes[at] = change;
        block.size++;
    }

    private void split(int number) {
        Block lower = blocks.get(number);
        Block upper = new Block();
        upper.size = lower.size / 2;
        lower.size -= upper.size;
        System.arraycopy(lower.changes, lower.size, upper.changes, 0, upper.size);
        blocks.add(number + 1, upper);
    }

    /** Returns the number of the last block whose first key is at most {@code key}, or 0 if there is none. */
    private int blockFor(byte[] key) {
        int low = 0;
        int high = blocks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (keys.compare(blocks.get(middle).changes[0], key) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Returns how many of the block's keys are less than {@code key}. */
    private int countBefore(Block block, byte[] key) {
        int low = 0;
        int high = block.size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (keys.compare(block.changes[middle], key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Returns the changes from {@code start} up to but excluding {@code end}, which is null or not less than
     * {@code start}. The result is valid until the next {@link #add}.
     */
    Range range(byte[] start, byte @Nullable [] end) {
        return new Range(start, end);
    }

    /** The changes between two positions. It shrinks as they are taken from either end. */
    final class Range {
        private int firstBlock;
        private int firstAt;
        private int endBlock;
        private int endAt;

        private Range(byte[] start, byte @Nullable [] end) {
            firstBlock = blockFor(start);
            firstAt = countBefore(blocks.get(firstBlock), start);
            endBlock = end == null ? blocks.size() - 1 : blockFor(end);
            endAt = end == null ? blocks.get(endBlock).size : countBefore(blocks.get(endBlock), end);
        }

        boolean isEmpty() {
            return firstBlock == endBlock
                    ? firstAt == endAt
                    : firstBlock + 1 == endBlock && firstAt == blocks.get(firstBlock).size && endAt == 0;
        }

        /** Takes the change with the lowest key. The range must not be empty. */
        int takeFirst() {
            if (firstAt == blocks.get(firstBlock).size) {
                firstBlock++;
                firstAt = 0;
            }
            return blocks.get(firstBlock).changes[firstAt++];
        }

        /** Takes the change with the highest key. The range must not be empty. */
        int takeLast() {
            if (endAt == 0) {
                endBlock--;
                endAt = blocks.get(endBlock).size;
            }
            return blocks.get(endBlock).changes[--endAt];
        }
    }
}
