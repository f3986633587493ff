package io.balsa.port.http.support;

import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the position of a listing's next page as an opaque base64url string.
 *
 * <pre>
 * format 1    01 | CRC32C:4 | the last key of this page
 * format 2    02 | CRC32C:4 | the revision that the listing is pinned to:8 | the last key of this page
 * </pre>
 *
 * The checksum covers the range, the direction and the delimiter too, so that a cursor of another query is noticed.
 */
public final class PageCursor {
    private static final byte UNPINNED = 1;
    private static final byte PINNED = 2;
    private static final int HEADER_BYTES = 5;

    /**
     * Where the next page begins.
     *
     * @param after the last key of this page
     * @param revision the revision to read at, or {@link RevisionParameter#ABSENT}
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Position(byte[] after, long revision) {
        public boolean isPinned() {
            return revision != RevisionParameter.ABSENT;
        }
    }

    private PageCursor() {}

    public static String encode(KeyRange range, boolean reverse, byte @Nullable [] delimiter, byte[] after) {
        return encode(range, reverse, delimiter, new Position(after, RevisionParameter.ABSENT));
    }

    public static String encode(KeyRange range, boolean reverse, byte @Nullable [] delimiter, Position position) {
        ByteBuffer bytes =
                ByteBuffer.allocate(HEADER_BYTES + (position.isPinned() ? Long.BYTES : 0) + position.after.length);
        bytes.put(position.isPinned() ? PINNED : UNPINNED).putInt(checksum(range, reverse, delimiter, position));
        if (position.isPinned()) {
            bytes.putLong(position.revision);
        }
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(bytes.put(position.after).array());
    }

    /**
     * Returns the last key of the previous page, for listings that cannot be read at a fixed revision. Throws
     * {@link Refused} like {@link #decodePosition}.
     */
    public static byte[] decode(byte[] text, KeyRange range, boolean reverse, byte @Nullable [] delimiter) {
        Position position = decodePosition(text, range, reverse, delimiter);
        if (position.isPinned()) {
            throw foreign();
        }
        return position.after;
    }

    /** Throws {@link Refused} if the cursor is corrupt or belongs to another query. */
    public static Position decodePosition(byte[] text, KeyRange range, boolean reverse, byte @Nullable [] delimiter) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(new String(text, StandardCharsets.ISO_8859_1));
        } catch (IllegalArgumentException notBase64) {
            throw foreign();
        }
        boolean pinned = bytes.length > 0 && bytes[0] == PINNED;
        int keyAt = HEADER_BYTES + (pinned ? Long.BYTES : 0);
        if (bytes.length <= keyAt || bytes.length > keyAt + Key.BYTES_MAX || (!pinned && bytes[0] != UNPINNED)) {
            throw foreign();
        }
        ByteBuffer numbers = ByteBuffer.wrap(bytes);
        long revision = pinned ? numbers.getLong(HEADER_BYTES) : RevisionParameter.ABSENT;
        Position position = new Position(Arrays.copyOfRange(bytes, keyAt, bytes.length), revision);
        if ((pinned && revision < 0) || numbers.getInt(1) != checksum(range, reverse, delimiter, position)) {
            throw foreign();
        }
        return position;
    }

    private static int checksum(KeyRange range, boolean reverse, byte @Nullable [] delimiter, Position position) {
        CRC32C sum = new CRC32C();
        update(sum, range.start());
        update(sum, range.end());
        sum.update(reverse ? 1 : 0);
        update(sum, delimiter);
        update(sum, position.after);
        if (position.isPinned()) {
            sum.update(
                    ByteBuffer.allocate(Long.BYTES).putLong(position.revision).array());
        }
        return (int) sum.getValue();
    }

    private static void update(CRC32C sum, byte @Nullable [] bytes) {
        int length = bytes == null ? -1 : bytes.length;
        sum.update(length >> 8);
        sum.update(length);
        if (bytes != null) {
            sum.update(bytes);
        }
    }

    /** Returns the rejection of a cursor that is corrupt or belongs to another query. */
    public static Refused foreign() {
        return new Refused(Problem.badRequest(
                "the cursor is invalid or belongs to another query; restart the listing without a cursor"));
    }
}
