package io.balsa.port.http.server;

import io.netty.handler.codec.DateFormatter;
import java.util.Date;

/** Formats the {@code Date} header, at most once per second. Owned by one event loop. */
final class DateHeader {
    private long second = -1;
    private CharSequence value = "";

    @SuppressWarnings("JavaUtilDate") // Netty's formatter needs it; java.time's loads a locale.
    CharSequence value() {
        long millis = System.currentTimeMillis();
        if (millis / 1_000 != second) {
            second = millis / 1_000;
            value = Headers.of(DateFormatter.format(new Date(millis)));
        }
        return value;
    }
}
