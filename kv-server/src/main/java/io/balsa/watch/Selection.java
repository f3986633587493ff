package io.balsa.watch;

import io.balsa.kv.Access;
import io.balsa.kv.Credential;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.Role;
import io.balsa.kv.machine.ChangeReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a watch is about: some keys, all that begin with one of some texts, and some locks. */
public final class Selection {
    enum Kind {
        KEY,
        /** All keys that begin so. */
        PREFIX,
        LOCK
    }

    /** One key, one beginning of keys, or one lock. With an {@code interval}, only those keys of the prefix. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Selector(byte[] bytes, Kind kind, @Nullable KeyRange interval) {
        Selector(byte[] bytes, Kind kind) {
            this(bytes, kind, null);
        }

        boolean isPrefix() {
            return kind == Kind.PREFIX;
        }

        KeyRange range() {
            if (interval != null) {
                return interval;
            }
            return isPrefix() ? KeyRange.ofPrefix(bytes) : KeyRange.of(Key.of(bytes));
        }

        boolean matches(byte[] source, int from, int length) {
            if (interval != null) {
                return interval.contains(source, from, from + length);
            }
            return (isPrefix() ? length >= bytes.length : length == bytes.length)
                    && Arrays.equals(source, from, from + bytes.length, bytes, 0, bytes.length);
        }
    }

    final List<Selector> selectors = new ArrayList<>(1);
    private final Credential caller;

    /** Whether {@link WatchIndex} also finds this selection for keys that it does not match. */
    boolean hasInterval;

    /** @param prefixes an empty one: all keys */
    public Selection(List<byte[]> keys, List<byte[]> prefixes) {
        this(keys, prefixes, List.of(), Credential.NOBODY);
    }

    /**
     * The same, and who holds some locks.
     *
     * @param caller who is to be told, as long as he may know
     */
    public Selection(List<byte[]> keys, List<byte[]> prefixes, List<byte[]> locks, Credential caller) {
        this.caller = caller;
        keys.forEach(key -> selectors.add(new Selector(key, Kind.KEY)));
        prefixes.forEach(prefix -> selectors.add(new Selector(prefix, Kind.PREFIX)));
        locks.forEach(lock -> selectors.add(new Selector(lock, Kind.LOCK)));
    }

    /** Selects any range of keys, for a watch that does not begin with the present keys. */
    public static Selection ofRange(KeyRange range, Credential caller) {
        Selection selection = new Selection(List.of(), List.of(), List.of(), caller);
        byte[] start = range.start();
        byte[] end = range.end();
        if (range.singleKey() != null) {
            selection.selectors.add(new Selector(start, Kind.KEY));
        } else if (range.equals(KeyRange.ofPrefix(start))) {
            selection.selectors.add(new Selector(start, Kind.PREFIX));
        } else {
            // It is indexed under the prefix that all of its keys share.
            int shared = end == null ? 0 : Math.max(0, Arrays.mismatch(start, end));
            selection.selectors.add(new Selector(Arrays.copyOf(start, shared), Kind.PREFIX, range));
            selection.hasInterval = true;
        }
        return selection;
    }

    /** Whether who asks may know all of it. */
    public boolean isAllowed(Access access) {
        return !access.isOn()
                || selectors.stream().allMatch(selector -> access.may(caller, Role.Right.WATCH, selector.range()));
    }

    List<KeyRange> keyRanges() {
        return ranges(false);
    }

    List<KeyRange> lockRanges() {
        return ranges(true);
    }

    private List<KeyRange> ranges(boolean ofLocks) {
        return selectors.stream()
                .filter(selector -> (selector.kind == Kind.LOCK) == ofLocks)
                .map(Selector::range)
                .toList();
    }

    /** Whether it wants what the reader is at. */
    boolean matches(ChangeReader reader) {
        for (Selector selector : selectors) {
            if ((selector.kind == Kind.LOCK) == reader.isOfLock()
                    && selector.matches(reader.bytes(), reader.keyFrom(), reader.keyBytes())) {
                return true;
            }
        }
        return false;
    }

    /** Whether the first {@code count} of the selectors want a key. */
    boolean matches(byte[] source, int from, int length, int count) {
        for (int i = 0; i < count; i++) {
            if (selectors.get(i).kind != Kind.LOCK && selectors.get(i).matches(source, from, length)) {
                return true;
            }
        }
        return false;
    }
}
