package io.balsa.port.watch;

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

/** The keys, locks and prefixes of either that a watch observes. */
public final class Selection {
    enum Kind {
        KEY,
        PREFIX,
        LOCK,
        LOCK_PREFIX
    }

    /** One key, prefix or lock. An {@code interval} restricts a prefix to the keys in that range. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Selector(byte[] bytes, Kind kind, @Nullable KeyRange interval) {
        Selector(byte[] bytes, Kind kind) {
            this(bytes, kind, null);
        }

        boolean isPrefix() {
            return kind == Kind.PREFIX || kind == Kind.LOCK_PREFIX;
        }

        boolean isOfLocks() {
            return kind == Kind.LOCK || kind == Kind.LOCK_PREFIX;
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

    /** A watch counts as one more for each multiple of this many selectors. */
    private static final int SELECTORS_PER_WEIGHT = 16;

    final List<Selector> selectors = new ArrayList<>(1);
    private final Credential caller;

    /**
     * Whether any selector is a key range. {@link WatchIndex} stores a range under the common prefix of its bounds, so
     * a lookup may also match keys outside the range.
     */
    boolean hasInterval;

    /** Selects keys and prefixes for an anonymous caller. The empty prefix matches all keys. */
    public Selection(List<byte[]> keys, List<byte[]> prefixes) {
        this(keys, prefixes, List.of(), Credential.ANONYMOUS);
    }

    /** Selects keys, prefixes and locks. Changes are delivered only while {@code caller} is authorized. */
    public Selection(List<byte[]> keys, List<byte[]> prefixes, List<byte[]> locks, Credential caller) {
        this.caller = caller;
        keys.forEach(key -> selectors.add(new Selector(key, Kind.KEY)));
        prefixes.forEach(prefix -> selectors.add(new Selector(prefix, Kind.PREFIX)));
        locks.forEach(lock -> selectors.add(new Selector(lock, Kind.LOCK)));
    }

    /** Adds the locks whose names have one of these prefixes. Must be called before the selection is watched. */
    public Selection andLockPrefixes(List<byte[]> prefixes) {
        prefixes.forEach(prefix -> selectors.add(new Selector(prefix, Kind.LOCK_PREFIX)));
        return this;
    }

    /** Selects an arbitrary key range, for a watch without an initial listing. */
    public static Selection ofRange(KeyRange range, Credential caller) {
        Selection selection = new Selection(List.of(), List.of(), List.of(), caller);
        byte[] start = range.start();
        byte[] end = range.end();
        if (range.singleKey() != null) {
            selection.selectors.add(new Selector(start, Kind.KEY));
        } else if (range.equals(KeyRange.ofPrefix(start))) {
            selection.selectors.add(new Selector(start, Kind.PREFIX));
        } else {
            // Index the range under the prefix that all of its keys share.
            int shared = end == null ? 0 : Math.max(0, Arrays.mismatch(start, end));
            selection.selectors.add(new Selector(Arrays.copyOf(start, shared), Kind.PREFIX, range));
            selection.hasInterval = true;
        }
        return selection;
    }

    /** Returns how many watches this selection counts as: one per 16 selectors, and one for each KiB of long keys and bounds. */
    int weight() {
        int longBytes = 0;
        for (Selector selector : selectors) {
            KeyRange interval = selector.interval;
            longBytes += longBytes(selector.bytes);
            longBytes += interval == null ? 0 : longBytes(interval.start()) + longBytes(interval.end());
        }
        return 1 + (selectors.size() - 1) / SELECTORS_PER_WEIGHT + (longBytes >> 10);
    }

    private static int longBytes(byte @Nullable [] bytes) {
        return bytes != null && bytes.length > Key.SHORT_BYTES_MAX ? bytes.length : 0;
    }

    /** Returns whether the caller may watch the entire selection. */
    public boolean isAllowed(Access access) {
        return !access.isAuthEnabled() || selectors.stream().allMatch(selector -> isAllowed(access, selector));
    }

    /** A user who may take a lock may also read its holder, and waits for it with a watch. */
    private boolean isAllowed(Access access, Selector selector) {
        return access.isPermitted(caller, Role.Permission.WATCH, selector.range())
                || (selector.isOfLocks() && access.isPermitted(caller, Role.Permission.LOCK, selector.range()));
    }

    List<KeyRange> keyRanges() {
        return ranges(false);
    }

    List<KeyRange> lockRanges() {
        return ranges(true);
    }

    private List<KeyRange> ranges(boolean ofLocks) {
        return selectors.stream()
                .filter(selector -> selector.isOfLocks() == ofLocks)
                .map(Selector::range)
                .toList();
    }

    /** Returns whether the reader's current change is selected. */
    boolean matches(ChangeReader reader) {
        for (Selector selector : selectors) {
            if (selector.isOfLocks() == reader.isLockChange()
                    && selector.matches(reader.bytes(), reader.keyFrom(), reader.keyBytes())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether one of the first {@code count} selectors matches the key, or the lock's name. */
    boolean matches(boolean isLock, byte[] source, int from, int length, int count) {
        for (int i = 0; i < count; i++) {
            if (selectors.get(i).isOfLocks() == isLock && selectors.get(i).matches(source, from, length)) {
                return true;
            }
        }
        return false;
    }
}
