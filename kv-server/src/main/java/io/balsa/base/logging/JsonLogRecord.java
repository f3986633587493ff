package io.balsa.base.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import io.balsa.base.json.JsonLine;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** A log record as one line of JSON. */
public final class JsonLogRecord {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

    private JsonLogRecord() {}

    public static String of(ILoggingEvent event) {
        String line = JsonLine.of(json -> {
            json.writeStringProperty("time", TIME.format(event.getInstant()));
            json.writeStringProperty("level", event.getLevel().toString());
            json.writeStringProperty("thread", event.getThreadName());
            json.writeStringProperty("logger", event.getLoggerName());
            json.writeStringProperty("message", event.getFormattedMessage());
            if (event.getThrowableProxy() != null) {
                json.writeStringProperty("exception", ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
        });
        return line + "\n";
    }
}
