package io.balsa.client.internal.protocol;

import io.balsa.client.internal.support.JsonBytes;
import java.util.List;

/** A transaction, and its JSON form. Its lists must not be changed. */
public record TxnRequest(List<TxnComparison> conditions, List<TxnStep> then, List<TxnStep> otherwise) {
    private static final int BYTES_EXPECTED = 512;

    /** The servers give transactions with more entries a lower priority. */
    private static final int SMALL_ENTRIES_MAX = 8;

    /** Returns whether this writes a few single keys and reads no values, so that it would not delay a batch. */
    public boolean isSmall() {
        return conditions.size() + Math.max(then.size(), otherwise.size()) <= SMALL_ENTRIES_MAX
                && conditions.stream().allMatch(TxnComparison::isSmall)
                && then.stream().allMatch(TxnStep::writesOneKey)
                && otherwise.stream().allMatch(TxnStep::writesOneKey);
    }

    public byte[] body() {
        JsonBytes json = new JsonBytes(BYTES_EXPECTED);
        json.raw("{\"if\":[");
        for (int i = 0; i < conditions.size(); i++) {
            conditions.get(i).writeTo(i == 0 ? json : json.raw(","));
        }
        write(json.raw("],\"then\":["), then);
        write(json.raw("],\"else\":["), otherwise);
        return json.raw("]}").toBytes();
    }

    private static void write(JsonBytes json, List<TxnStep> operations) {
        for (int i = 0; i < operations.size(); i++) {
            operations.get(i).writeTo(i == 0 ? json : json.raw(","));
        }
    }
}
