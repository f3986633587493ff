package io.balsa.kv;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A holder's own account of why it released its lock. It affects no state. The idempotency key of the release carries
 * it, as {@code reason/NONCE/CAUSE/TEXT} with form-encoded text.
 */
public record ReleaseReason(Cause cause, String text) {
    private static final Pattern ESCAPE = Pattern.compile("%(\\p{XDigit}{2})");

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
        String bytes = ESCAPE.matcher(encoded.replace('+', ' '))
                .replaceAll(
                        escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
        String text = new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", " ");
    }
}
