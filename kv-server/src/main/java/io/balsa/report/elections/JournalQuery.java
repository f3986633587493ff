package io.balsa.report.elections;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;

/**
 * A query for an election journal.
 *
 * @param term the term of the requested election, or 0 for the latest elections
 * @param limit the maximum number of records, or 0 for no limit
 */
public record JournalQuery(long term, int limit) {
    private static final int BYTES = Long.BYTES + Integer.BYTES;

    public static JournalQuery of(long term) {
        return new JournalQuery(term, 0);
    }

    public static JournalQuery latest(int limit) {
        return new JournalQuery(0, limit);
    }

    /** Returns the records that match this query, newest term first. */
    public List<Election> select(List<Election> elections) {
        return elections.stream()
                .filter(election -> term == 0 || election.term() == term)
                .sorted(Comparator.comparingLong(Election::term).reversed())
                .limit(limit == 0 ? Long.MAX_VALUE : limit)
                .toList();
    }

    public byte[] encode() {
        return ByteBuffer.allocate(BYTES).putLong(term).putInt(limit).array();
    }

    /** Decodes the output of {@link #encode}, and throws IllegalArgumentException if it is malformed. */
    public static JournalQuery decode(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException(
                    "an election history request must be " + BYTES + " bytes, got " + bytes.length);
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        JournalQuery query = new JournalQuery(in.getLong(), in.getInt());
        if (query.term < 0 || query.limit < 0) {
            throw new IllegalArgumentException("invalid election history request: " + query);
        }
        return query;
    }
}
