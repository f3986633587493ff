package io.balsa.kv;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A holder's own account of why it released its lock. It affects no state. The idempotency key of the release carries
 * it, as {@code reason/NONCE/CAUSE/TEXT} with form-encoded text.
 */
public record ReleaseReason(Cause cause, String text) {
    public enum Cause {
        RESIGNED,
        EXITED,
        FAILED,
        CHECK_FAILED,
        TIME_LIMIT,
        NOT_RENEWED;

        public boolean isAbnormal() {
            return this != RESIGNED && this != EXITED;
        }

        public String apiName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the reason in an idempotency key, or null if it has none or an unknown cause. Never throws. */
    public static @Nullable ReleaseReason inKey(String key) {
        if (!key.startsWith("reason/")) {
            return null;
        }
        String[] parts = key.split("/", 4);
        for (Cause cause : Cause.values()) {
            if (parts.length > 2 && parts[2].equals(cause.apiName())) {
                return new ReleaseReason(cause, parts.length == 4 ? decode(parts[3]) : "");
            }
        }
        return null;
    }

    /** Decodes form-encoded ASCII text. A percent sign that starts no escape stays as it is. */
    private static String decode(String encoded) {
        ByteBuffer bytes = ByteBuffer.allocate(encoded.length());
        int at = 0;
        while (at < encoded.length()) {
            char next = encoded.charAt(at++);
            if (next == '%'
                    && at + 1 < encoded.length()
                    && HexFormat.isHexDigit(encoded.charAt(at))
                    && HexFormat.isHexDigit(encoded.charAt(at + 1))) {
                bytes.put((byte) HexFormat.fromHexDigits(encoded, at, at + 2));
                at += 2;
            } else {
                bytes.put((byte) (next == '+' ? ' ' : next));
            }
        }
        String text = StandardCharsets.UTF_8.decode(bytes.flip()).toString();
        return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", " ");
    }
}
