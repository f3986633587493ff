package io.balsa.cli.etcd;

import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Reads a prefix in key order, at the revision of the first page. etcd limits a page only by its number of keys, so
 * that number adapts to the size of the values.
 */
public final class KeyPages implements EtcdKey.Cursor {
    private static final long PAGE_BYTES = 2 << 20;

    /** The number of keys in the first page, and the factor by which it may grow. */
    private static final int STEP = 8;

    /** etcd counts all keys of a range for each page, so a range with more pages than this is read in parts. */
    private static final int RANGE_PAGES_MAX = 64;

    /** The ends of the nested ranges that are being read, innermost first. Each has a prefix that is one byte longer. */
    private final Deque<byte[]> ends = new ArrayDeque<>();

    private final Gateway gateway;
    private final int prefixBytes;
    private final int keysMax;
    private final boolean keysOnly;
    private final Deque<EtcdKey> page = new ArrayDeque<>();

    private byte[] start;
    private long limit = STEP;
    private long revision;
    private long count;
    private long received;

    /** After a dropped page, twice its size is read in pages of two keys, which bounds the share of wasted work. */
    private long cautiousBytes;

    KeyPages(Gateway gateway, byte[] prefix, int keysMax, boolean keysOnly) throws IOException {
        this.gateway = gateway;
        this.prefixBytes = prefix.length;
        this.keysMax = keysMax;
        this.keysOnly = keysOnly;
        // A zero byte is the first key. As the end of a range, it means that there is no end.
        this.start = prefix.length == 0 ? new byte[1] : prefix;
        ends.push(endOf(prefix));
        readPage();
    }

    private static byte[] endOf(byte[] prefix) {
        return Objects.requireNonNullElse(KeyRange.ofPrefix(prefix).end(), new byte[1]);
    }

    public long revision() {
        return revision;
    }

    /** Returns the number of keys in all pages. */
    public long count() {
        return count;
    }

    @Override
    public @Nullable EtcdKey next() throws IOException {
        while (page.isEmpty() && !ends.isEmpty()) {
            readPage();
        }
        if (page.isEmpty() && received != count) {
            throw new IOException("the server counted " + count + " keys, but listed " + received);
        }
        return page.poll();
    }

    private void readPage() throws IOException {
        KeyPage response = request();
        cautiousBytes = Math.max(0, cautiousBytes - response.bytes);
        if (revision == 0) {
            revision = response.revision;
            count = response.count;
        }
        page.addAll(response.keys);
        if (!page.isEmpty()) {
            received += page.size();
            byte[] last = page.getLast().key();
            start = Arrays.copyOf(last, last.length + 1);
            limit = Math.max(1, Math.min(PAGE_BYTES * page.size() / response.bytes, Math.min(STEP * limit, keysMax)));
        }
        int longerPrefix = prefixBytes + ends.size();
        if (!response.more || page.isEmpty()) {
            ends.pop();
        } else if (response.count > (long) RANGE_PAGES_MAX * keysMax
                && longerPrefix < start.length
                && longerPrefix < Key.BYTES_MAX) {
            ends.push(endOf(Arrays.copyOf(start, longerPrefix)));
        }
    }

    private KeyPage request() throws IOException {
        while (true) {
            limit = cautiousBytes > 0 ? Math.min(limit, 2) : limit;
            try {
                return gateway.call("kv/range", json -> writeRequest(json, keysOnly), KeyPage::read);
            } catch (GatewayException failure) {
                if (failure.droppedBytes() == 0) {
                    throw failure;
                }
                if (limit == 1) {
                    return gateway.call("kv/range", json -> writeRequest(json, true), KeyPage::read)
                            .withOversizedValues();
                }
                cautiousBytes += 2 * failure.droppedBytes();
                limit = 1;
            }
        }
    }

    private void writeRequest(JsonGenerator json, boolean withoutValues) {
        json.writeBinaryProperty("key", start);
        json.writeBinaryProperty("range_end", ends.element());
        json.writeNumberProperty("limit", limit);
        json.writeStringProperty("revision", Long.toString(revision));
        json.writeBooleanProperty("serializable", revision != 0); // A past revision needs no quorum.
        json.writeBooleanProperty("keys_only", withoutValues);
    }
}
