package io.balsa.kv;

import java.nio.charset.StandardCharsets;

/**
 * What is stored about a token besides its hash and user. The state machine has no clock, so the servers reject an
 * expired token and the leader deletes it.
 *
 * @param label up to {@value #LABEL_BYTES_MAX} bytes of UTF-8 without control characters, or IllegalArgumentException;
 *     may be empty
 * @param createdMillis the creation time since the epoch; 0 if unknown
 * @param expiresMillis the expiry time since the epoch, or {@link #NEVER}
 */
public record TokenDetails(String label, long createdMillis, long expiresMillis) {
    public static final int LABEL_BYTES_MAX = 64;
    public static final long NEVER = Long.MAX_VALUE;

    /** The details of a token that has none, because it was created before command version 5. */
    public static final TokenDetails NONE = new TokenDetails("", 0, NEVER);

    public TokenDetails {
        if (label.getBytes(StandardCharsets.UTF_8).length > LABEL_BYTES_MAX
                || label.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "a token label must have at most " + LABEL_BYTES_MAX + " bytes and no control characters");
        }
    }

    /** Returns the oldest command version that can carry these details. */
    int version() {
        return equals(NONE) ? CommandVersions.USERS : CommandVersions.TOKEN_DETAILS;
    }
}
