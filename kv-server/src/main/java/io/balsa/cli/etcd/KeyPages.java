package io.balsa.cli.etcd;

import io.balsa.health.JsonObject;
import io.balsa.kv.KeyRange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a prefix in key order, at the revision of the first page. etcd limits a page only by its number of keys, so
 * that number adapts to the size of the values.
 */
public final class KeyPages implements EtcdKey.Cursor {
    private static final int KEYS_MAX = 500;
    private static final long PAGE_BYTES = 2 << 20;

    /** The factor by which the number of keys may grow, and by which it shrinks after an oversized response. */
    private static final int STEP = 8;

    private final Gateway gateway;
    private final byte[] end;
    private final boolean keysOnly;
    private final Deque<EtcdKey> page = new ArrayDeque<>();

    private byte[] start;
    private long limit = STEP;
    private long revision;
    private long count;
    private long received;
    private boolean more;

    KeyPages(Gateway gateway, byte[] prefix, boolean keysOnly) throws IOException {
        this.gateway = gateway;
        this.keysOnly = keysOnly;
        // A zero byte is the first key. As the end of a range, it means that there is no end.
        this.start = prefix.length == 0 ? new byte[1] : prefix;
        this.end = Objects.requireNonNullElse(KeyRange.ofPrefix(prefix).end(), new byte[1]);
        readPage();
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
        if (page.isEmpty() && more) {
            readPage();
        }
        if (page.isEmpty() && received != count) {
            throw new IOException("the server counted " + count + " keys, but listed " + received);
        }
        return page.poll();
    }

    private void readPage() throws IOException {
        JsonObject response = request();
        if (revision == 0) {
            revision = response.object("header").number("revision", 0);
            count = response.number("count", 0);
        }
        more = response.isTrue("more");
        for (JsonObject item : response.objects("kvs")) {
            page.add(new EtcdKey(
                    item.base64("key"),
                    item.base64("value"),
                    item.number("lease", 0),
                    item.number("create_revision", 0),
                    item.number("mod_revision", 0)));
        }
        if (!page.isEmpty()) {
            received += page.size();
            byte[] last = page.getLast().key();
            start = Arrays.copyOf(last, last.length + 1);
            long fitting = PAGE_BYTES
                    * page.size()
                    / page.stream().mapToLong(EtcdKey::bytes).sum();
            limit = Math.max(1, Math.min(fitting, Math.min(STEP * limit, KEYS_MAX)));
        }
    }

    private JsonObject request() throws IOException {
        while (true) {
            try {
                return gateway.call("kv/range", json -> {
                    json.writeBinaryField("key", start);
                    json.writeBinaryField("range_end", end);
                    json.writeNumberField("limit", limit);
                    json.writeStringField("revision", Long.toString(revision));
                    json.writeBooleanField("keys_only", keysOnly);
                });
            } catch (GatewayException failure) {
                if (limit == 1 || !failure.is(GatewayException.Reason.RESPONSE_TOO_LARGE)) {
                    throw failure;
                }
                limit = Math.max(1, limit / STEP);
            }
        }
    }
}
