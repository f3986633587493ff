package io.balsa.client.internal.lease;

import io.balsa.client.internal.support.Tenure;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/** A holder's account of why it releases its lock. It travels in the idempotency key, which every server accepts. */
record ReleaseReason(Tenure.Cause cause, String text) {
    static final ReleaseReason UNUSED = new ReleaseReason(Tenure.Cause.RESIGNED, "it never used the lock");

    private static final int KEY_BYTES_MAX = 128;
    private static final String ELLIPSIS = "...";

    /** Returns a new key, with as much of the text as fits. */
    String toIdempotencyKey() {
        StringBuilder key = new StringBuilder("reason/")
                .append(Long.toUnsignedString(ThreadLocalRandom.current().nextLong(), Character.MAX_RADIX))
                .append('/')
                .append(cause.name().toLowerCase(Locale.ROOT))
                .append('/');
        for (int character : text.codePoints().limit(KEY_BYTES_MAX).toArray()) {
            String encoded = URLEncoder.encode(Character.toString(character), StandardCharsets.UTF_8);
            if (key.length() + encoded.length() > KEY_BYTES_MAX - ELLIPSIS.length()) {
                return key + ELLIPSIS;
            }
            key.append(encoded);
        }
        return key.toString();
    }
}
