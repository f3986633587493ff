package io.balsa.port.watch;

import io.balsa.kv.machine.ChangeReader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watches that match a key or lock, with one lookup for exact keys and one per watched prefix length. Owned
 * by one thread.
 */
final class WatchIndex {
    /** An array slice as a map key. Lookups reuse one mutable instance to avoid allocation. */
    private static final class Bytes {
        private byte[] source;
        private int from;
        private int length;
        private int hash;

        Bytes(byte[] source) {
            this.source = source;
            this.length = source.length;
            this.hash = WatchIndex.hash(0, source, 0, source.length);
        }

        void moveTo(byte[] array, int first, int count, int sliceHash) {
            source = array;
            from = first;
            length = count;
            hash = sliceHash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Bytes bytes
                    && Arrays.equals(source, from, from + length, bytes.source, bytes.from, bytes.from + bytes.length);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    /** The watches of keys, or those of locks. */
    private static final class Names {
        final Map<Bytes, Set<Watch>> exact = new HashMap<>();
        final TreeMap<Integer, Map<Bytes, Set<Watch>>> prefixes = new TreeMap<>();
    }

    private final Names keys = new Names();
    private final Names locks = new Names();

    private final Bytes lookupKey = new Bytes(new byte[0]);

    private static int hash(int before, byte[] source, int from, int to) {
        int hash = before;
        for (int i = from; i < to; i++) {
            hash = 31 * hash + source[i];
        }
        return hash;
    }

    void add(Watch watch) {
        for (Selection.Selector selector : watch.selection.selectors) {
            Map<Bytes, Set<Watch>> map = selector.isPrefix()
                    ? namesOf(selector).prefixes.computeIfAbsent(selector.bytes().length, length -> new HashMap<>())
                    : namesOf(selector).exact;
            map.computeIfAbsent(new Bytes(selector.bytes()), bytes -> new LinkedHashSet<>(2))
                    .add(watch);
        }
    }

    private Names namesOf(Selection.Selector selector) {
        return selector.isOfLocks() ? locks : keys;
    }

    void remove(Watch watch) {
        for (Selection.Selector selector : watch.selection.selectors) {
            int length = selector.bytes().length;
            Map<Bytes, Set<Watch>> map =
                    selector.isPrefix() ? namesOf(selector).prefixes.get(length) : namesOf(selector).exact;
            Bytes bytes = new Bytes(selector.bytes());
            Set<Watch> watches = map == null ? null : map.get(bytes);
            if (map != null && watches != null && watches.remove(watch) && watches.isEmpty()) {
                map.remove(bytes);
                if (selector.isPrefix() && map.isEmpty()) {
                    namesOf(selector).prefixes.remove(length);
                }
            }
        }
    }

    /** Passes each watch that matches the reader's current change to {@code found}, once per matching selector. */
    void find(ChangeReader reader, Consumer<Watch> found) {
        find(reader.isLockChange() ? locks : keys, reader.bytes(), reader.keyFrom(), reader.keyBytes(), found);
    }

    /** Passes each watch that matches the key to {@code found}, once per matching selector. */
    void find(byte[] source, int from, int length, Consumer<Watch> found) {
        find(keys, source, from, length, found);
    }

    private void find(Names names, byte[] source, int from, int length, Consumer<Watch> found) {
        int hash = 0;
        int hashed = 0;
        for (Map.Entry<Integer, Map<Bytes, Set<Watch>>> entry : names.prefixes.entrySet()) {
            int prefixBytes = entry.getKey();
            if (prefixBytes > length) {
                break;
            }
            hash = hash(hash, source, from + hashed, from + prefixBytes);
            hashed = prefixBytes;
            lookupKey.moveTo(source, from, prefixBytes, hash);
            visit(entry.getValue().get(lookupKey), found);
        }
        if (!names.exact.isEmpty()) {
            lookupKey.moveTo(source, from, length, hash(hash, source, from + hashed, from + length));
            visit(names.exact.get(lookupKey), found);
        }
    }

    private static void visit(@Nullable Set<Watch> watches, Consumer<Watch> found) {
        if (watches != null) {
            watches.forEach(found);
        }
    }
}
