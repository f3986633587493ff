package io.balsa.kv.machine;

import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.State;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads one {@link Query.Page}; each instance is used once.
 *
 * <p>The scan continues until an item does not fit, which shows that another page follows. At a folder (a common prefix
 * up to the delimiter), the scan restarts after the folder's keys, so a folder costs as much as one key.
 */
final class PageReader {
    private final State state;
    private final Query.Page query;
    private final int limit;
    private final byte @Nullable [] delimiter;
    private final int folderPrefixBytes;

    private byte[] start;
    private byte[] end;
    private boolean scanAgain;

    private final List<KeyValue> items = new ArrayList<>();
    private final List<Key> folders = new ArrayList<>();
    private final List<Key> deleted = new ArrayList<>();
    private long bytes;
    private byte @Nullable [] lastReturned;
    private boolean more;

    PageReader(State state, Query.Page query) {
        this.state = state;
        this.query = query;
        this.limit = Math.max(1, query.limit());
        byte[] requestedDelimiter = query.delimiter();
        // An empty delimiter would match everywhere, so it is treated as none.
        this.delimiter = requestedDelimiter == null || requestedDelimiter.length == 0 ? null : requestedDelimiter;
        this.folderPrefixBytes = Math.clamp(query.folderPrefixBytes(), 0, Key.BYTES_MAX);
        this.start = Tables.keysFrom(query.range().start());
        this.end = Tables.keysTo(query.range().end());
        if (query.after() != null) {
            continueAfter(query.after());
        }
    }

    QueryResult.Page read(long revision) {
        // With a delimiter, most keys may be grouped into common prefixes, which need no values. The scan then skips
        // all values, and those of the returned keys are read one by one.
        int headBytes = query.keysOnly() ? Tables.KEY_METADATA_BYTES : delimiter == null ? Integer.MAX_VALUE : 0;
        do {
            scanAgain = false;
            Queries.scan(state, start, end, query.reverse(), headBytes, this::visit);
        } while (scanAgain);
        return result(revision);
    }

    /** Returns whether a key record is in the range, and after the previous page. */
    boolean covers(byte[] record) {
        return Arrays.compareUnsigned(start, record) <= 0 && Arrays.compareUnsigned(record, end) < 0;
    }

    /** Reads only these key records, which are in the page's order, instead of {@link #read}. */
    QueryResult.Since readChanged(Iterable<byte[]> records, long revision) {
        int headBytes = query.keysOnly() ? Tables.KEY_METADATA_BYTES : Integer.MAX_VALUE;
        for (byte[] record : records) {
            int itemsBefore = items.size();
            // Unlike a get, a scan can skip the value.
            state.scanHeads(record, Arrays.copyOf(record, record.length + 1), false, headBytes, this::visit);
            if (!more && items.size() == itemsBefore && fits(record.length - 1L)) {
                Key key = Tables.key(record);
                deleted.add(key);
                lastReturned = key.sharedBytes();
            }
            if (more) {
                break;
            }
        }
        return new QueryResult.Since(result(revision), deleted);
    }

    QueryResult.Page result(long revision) {
        return new QueryResult.Page(revision, items, folders, more ? lastReturned : null);
    }

    /** Returns a scan of the remaining range at a past revision, to be used instead of {@link #read}. */
    PastRange remainingRange(MeteredState metered, PastReader reader) {
        scanAgain = false;
        return PastRange.of(metered, reader, start, end, query.reverse(), !query.keysOnly());
    }

    /** Returns whether the last scan stopped at a folder (a common prefix), so that another must continue after it. */
    boolean needsAnotherScan() {
        return scanAgain;
    }

    boolean isInFolder(byte[] record) {
        return delimiter != null && folderBytes(record, 1, delimiter) > 0;
    }

    /** Ends the page before its limit, unless it is empty. Returns whether the page was ended. */
    boolean endEarly() {
        more = lastReturned != null;
        return more;
    }

    boolean visit(byte[] record, byte[] head) {
        int folderBytes = delimiter == null ? 0 : folderBytes(record, 1, delimiter);
        if (folderBytes == 0) {
            byte[] value = head.length > 0 ? head : Objects.requireNonNull(state.get(record));
            int valueBytes = query.keysOnly() ? 0 : Tables.valueBytes(value);
            if (!fits(record.length - 1L + valueBytes)) {
                return false;
            }
            Key key = Tables.key(record);
            items.add(Tables.keyValue(key, value, !query.keysOnly()));
            lastReturned = key.sharedBytes();
            return true;
        }
        if (fits(folderBytes)) {
            Key folder = Key.wrap(Arrays.copyOfRange(record, 1, 1 + folderBytes));
            folders.add(folder);
            lastReturned = folder.sharedBytes();
            continueAfter(folder.sharedBytes());
            scanAgain = true;
        }
        return false;
    }

    /** Adds the item's size to the page and returns true, or returns false if it belongs on the next page. */
    private boolean fits(long itemBytes) {
        int itemCount = items.size() + folders.size() + deleted.size();
        if (itemCount == limit || (itemCount > 0 && bytes + itemBytes > query.bytesMax())) {
            more = true;
            return false;
        }
        bytes += itemBytes;
        return true;
    }

    /** Moves the start of the scan past a key, or past all keys of a folder. */
    private void continueAfter(byte[] after) {
        if (query.reverse()) {
            byte[] before = Tables.keysFrom(after); // A folder's name sorts before all of its keys.
            end = Arrays.compareUnsigned(before, end) < 0 ? before : end;
            return;
        }
        boolean folder = delimiter != null && after.length > 0 && folderBytes(after, 0, delimiter) == after.length;
        byte[] next = folder
                ? Tables.keysTo(KeyRange.ofPrefix(after).end())
                : Tables.keysFrom(Arrays.copyOf(after, after.length + 1)); // The next possible key.
        start = Arrays.compareUnsigned(next, start) > 0 ? next : start;
    }

    /** Returns the length of the folder name of the key that starts at {@code keyAt}, or 0 if it is in no folder. */
    private int folderBytes(byte[] bytes, int keyAt, byte[] delimiter) {
        for (int at = keyAt + folderPrefixBytes; at + delimiter.length <= bytes.length; at++) {
            if (Arrays.equals(bytes, at, at + delimiter.length, delimiter, 0, delimiter.length)) {
                return at + delimiter.length - keyAt;
            }
        }
        return 0;
    }
}
