package io.balsa.cli.etcd;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * One response of {@code kv/range}, which is parsed as it arrives, in bounded memory. A value that is too large for
 * Balsa is truncated to a size that is still too large.
 */
final class KeyPage {
    /** A page of up to this many keys is always read completely. */
    static final int SAFE_KEYS = 16;

    private static final int VALUE_BYTES_MAX = EtcdApi.PUT_BYTES_MAX + 1;

    final List<EtcdKey> keys = new ArrayList<>();
    long bytes;
    long revision;
    long count;
    boolean more;

    private KeyPage() {}

    /** Returns null if the response has no header. */
    static @Nullable KeyPage read(JsonParser json) {
        KeyPage page = new KeyPage();
        // Only the fields of keys could be mistaken for these, so the nesting does not matter.
        while (json.nextValue() != null) {
            switch (String.valueOf(json.currentName())) {
                case "revision" -> page.revision = json.getValueAsLong();
                case "count" -> page.count = json.getValueAsLong();
                case "more" -> page.more = json.getValueAsBoolean();
                case "kvs" -> {
                    if (!page.readKeys(json)) {
                        page.more = true;
                        return page;
                    }
                }
                default -> {}
            }
        }
        return page.revision == 0 ? null : page;
    }

    /** Gives each key a value that is too large, in place of one that cannot be read. */
    KeyPage withOversizedValues() {
        keys.replaceAll(key -> new EtcdKey(
                key.key(), new byte[VALUE_BYTES_MAX], key.lease(), key.createRevision(), key.modRevision()));
        bytes += (long) keys.size() * VALUE_BYTES_MAX;
        return this;
    }

    /** Returns false if the page is full before the last key. */
    private boolean readKeys(JsonParser json) {
        while (json.nextToken() == JsonToken.START_OBJECT) {
            if (keys.size() >= SAFE_KEYS && bytes > (long) SAFE_KEYS * VALUE_BYTES_MAX) {
                return false;
            }
            EtcdKey key = readKey(json);
            keys.add(key);
            bytes += key.bytes();
        }
        return true;
    }

    private static EtcdKey readKey(JsonParser json) {
        byte[] key = {};
        TruncatedValue value = new TruncatedValue();
        long lease = 0;
        long created = 0;
        long modified = 0;
        while (json.nextValue() != JsonToken.END_OBJECT) {
            switch (json.currentName()) {
                case "key" -> key = json.getBinaryValue();
                case "value" -> json.readBinaryValue(value);
                case "lease" -> lease = json.getValueAsLong();
                case "create_revision" -> created = json.getValueAsLong();
                case "mod_revision" -> modified = json.getValueAsLong();
                default -> json.skipChildren();
            }
        }
        return new EtcdKey(key, value.toByteArray(), lease, created, modified);
    }

    private static final class TruncatedValue extends ByteArrayOutputStream {
        @Override
        public synchronized void write(byte[] part, int offset, int length) {
            super.write(part, offset, Math.min(length, VALUE_BYTES_MAX - size()));
        }
    }
}
