package io.balsa.cli.launch;

import io.balsa.kv.State;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps all changes to a stored state in memory, so that a dry run can apply the log. Owned by one thread. */
final class OverlayState implements State {
    private static final int OVERHEAD_BYTES = 96;

    private final State stored;
    private final long bytesMax;

    /** The value of a removed key is null. */
    private final NavigableMap<byte[], byte @Nullable []> changes = new TreeMap<>(Arrays::compareUnsigned);

    private long bytes;
    private long lastApplied;

    /** Creates an overlay that has no capacity once its changes take {@code bytesMax} of memory. */
    OverlayState(State stored, long bytesMax) {
        this.stored = stored;
        this.bytesMax = bytesMax;
        this.lastApplied = stored.lastApplied();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return changes.containsKey(key) ? changes.get(key) : stored.get(key);
    }

    @Override
    public void put(byte[] key, byte[] value) {
        change(key, value);
    }

    @Override
    public void remove(byte[] key) {
        change(key, null);
    }

    private void change(byte[] key, byte @Nullable [] value) {
        bytes += changes.containsKey(key) ? 0 : OVERHEAD_BYTES + key.length;
        byte[] replaced = changes.put(key, value);
        bytes += (value == null ? 0 : value.length) - (replaced == null ? 0 : replaced.length);
    }

    @Override
    public void scan(byte[] start, byte @Nullable [] end, boolean reverse, Visitor visitor) {
        if (end != null && Arrays.compareUnsigned(start, end) >= 0) {
            return;
        }
        var range = end == null ? changes.tailMap(start, true) : changes.subMap(start, true, end, false);
        Merge merge = new Merge(reverse ? range.descendingMap() : range, visitor);
        stored.scan(start, end, reverse, merge);
        merge.visitChangesBefore(null);
    }

    /** Passes on the stored records of a scan, with the changes in their places. */
    private static final class Merge implements Visitor {
        private final NavigableMap<byte[], byte @Nullable []> changes;
        private final Visitor visitor;
        private byte @Nullable [] lastStored;
        private boolean continues = true;

        Merge(NavigableMap<byte[], byte @Nullable []> changes, Visitor visitor) {
            this.changes = changes;
            this.visitor = visitor;
        }

        @Override
        public boolean visit(byte[] key, byte[] value) {
            visitChangesBefore(key);
            lastStored = key;
            pass(key, changes.containsKey(key) ? changes.get(key) : value);
            return continues;
        }

        /** Visits the changes between the last stored key and this one, or the end of the range if it is null. */
        void visitChangesBefore(byte @Nullable [] key) {
            var rest = lastStored == null ? changes : changes.tailMap(lastStored, false);
            for (Map.Entry<byte[], byte @Nullable []> change :
                    (key == null ? rest : rest.headMap(key, false)).entrySet()) {
                if (!continues) {
                    return;
                }
                pass(change.getKey(), change.getValue());
            }
        }

        private void pass(byte[] key, byte @Nullable [] value) {
            continues = continues && (value == null || visitor.visit(key, value));
        }
    }

    @Override
    public boolean hasCapacity() {
        return bytes < bytesMax;
    }

    @Override
    public void applied(long index) {
        lastApplied = index;
    }

    @Override
    public long lastApplied() {
        return lastApplied;
    }

    @Override
    public long durableIndex() {
        return stored.durableIndex();
    }
}
