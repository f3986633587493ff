package io.balsa.client.internal.protocol;

import io.balsa.client.internal.support.JsonBytes;
import java.util.List;
import java.util.Map;

/** The encodings of a batch's request body. */
public enum BatchFormat {
    /** Accepted by every server, for every kind of operation. */
    JSON("application/json") {
        @Override
        public byte[] encode(List<BatchEntry> entries) {
            int bytesMax = 32;
            for (BatchEntry entry : entries) {
                bytesMax += entry.bytesMax() + 1;
            }
            JsonBytes json = new JsonBytes(bytesMax).raw("{\"operations\":[");
            String separator = "";
            for (BatchEntry entry : entries) {
                entry.writeTo(json.raw(separator));
                separator = ",";
            }
            return json.raw("]}").toBytes();
        }
    },
    /** Copies values without scanning or escaping them. Not used for lease renewals. */
    BINARY("application/vnd.balsa.batch") {
        @Override
        public byte[] encode(List<BatchEntry> entries) {
            return BinaryBatch.encode(entries);
        }
    };

    private final String contentType;

    BatchFormat(String contentType) {
        this.contentType = contentType;
    }

    /** Returns the request headers that announce this format. */
    public Map<String, String> headers() {
        return Map.of("Content-Type", contentType);
    }

    /** Returns the body of a batch with these entries, which must be within the size limit of a batch. */
    public abstract byte[] encode(List<BatchEntry> entries);
}
