package io.balsa.port.http.server;

import io.netty.handler.codec.DateFormatter;
import java.util.Date;
import org.jspecify.annotations.Nullable;

/** Caches encoded header values that many responses share. Owned by one event loop. */
final class HeaderValueCache {
    /** Cached {@code Content-Length} values, indexed by length. Short responses are the most common. */
    private final @Nullable CharSequence[] lengths = new @Nullable CharSequence[512];

    private long secondOfDate = -1;
    private CharSequence date = "";

    /** Returns the value of the {@code Date} header, formatted at most once per second. */
    @SuppressWarnings("JavaUtilDate") // Netty's formatter needs it; java.time's loads a locale.
    CharSequence date() {
        long millis = System.currentTimeMillis();
        long second = millis / 1_000;
        if (second != secondOfDate) {
            secondOfDate = second;
            date = Headers.of(DateFormatter.format(new Date(millis)));
        }
        return date;
    }

    CharSequence length(int bytes) {
        if (bytes >= lengths.length) {
            return Integer.toString(bytes);
        }
        CharSequence text = lengths[bytes];
        if (text == null) {
            text = Headers.of(Integer.toString(bytes));
            lengths[bytes] = text;
        }
        return text;
    }
}
