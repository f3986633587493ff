package io.balsa.client.internal.protocol;

import io.balsa.client.HistoryStatus;
import io.balsa.client.KeyVersion;
import io.balsa.client.TimedVersion;
import io.balsa.client.TimedVersionPage;
import io.balsa.client.VersionPage;
import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/** Parses the responses of {@code /v1/history} and {@code /v1/versions}. */
public final class HistoryResponses {
    private HistoryResponses() {}

    public static HistoryStatus status(HttpTransport.Reply reply) throws IOException {
        JsonFields status = JsonFields.of(reply).require("enabled");
        long revision = status.number("revision");
        if (!status.flag("enabled")) {
            return new HistoryStatus(false, revision, revision, null, 0, 0, Duration.ZERO);
        }
        long age = status.number("oldestAgeMillis", -1);
        return new HistoryStatus(
                true,
                revision,
                status.number("oldest"),
                age < 0 ? null : Duration.ofMillis(age),
                status.number("bytes"),
                status.number("maxBytes"),
                status.millis("maxAgeMillis"));
    }

    public static long revision(HttpTransport.Reply reply) throws IOException {
        return NumberFields.of(reply).need("revision");
    }

    public static Optional<Instant> time(HttpTransport.Reply reply) throws IOException {
        VersionReader reader = new VersionReader();
        Responses.object(reply, reader);
        return Optional.ofNullable(reader.time);
    }

    private static Instant instant(JsonParser json) throws IOException {
        try {
            return Instant.parse(json.getString());
        } catch (DateTimeException malformed) {
            throw new IOException("the response has a malformed time", malformed);
        }
    }

    public static VersionPage versions(HttpTransport.Reply reply) throws IOException {
        TimedVersionPage page = timedVersions(reply);
        return new VersionPage(page.items().stream().map(TimedVersion::version).toList(), page.cursor(), page.oldest());
    }

    public static TimedVersionPage timedVersions(HttpTransport.Reply reply) throws IOException {
        Responses.PageReader<TimedVersion> page = new Responses.PageReader<>(HistoryResponses::version);
        Responses.object(reply, page);
        return new TimedVersionPage(page.items, page.cursor(), page.numbers.need("oldest"));
    }

    private static TimedVersion version(JsonParser json) throws IOException {
        VersionReader version = new VersionReader();
        Responses.object(json, version);
        long revision = version.numbers.need("revision");
        KeyVersion change = switch (version.type) {
            case "put" -> new KeyVersion(revision, version.entry.toKeyValue(), false);
            case "delete" -> new KeyVersion(revision, null, version.expired);
            default -> throw new IOException("a version has the unknown type '" + version.type + "'");
        };
        return new TimedVersion(change, version.time);
    }

    private static final class VersionReader implements Responses.FieldReader {
        private final Responses.KeyValueReader entry = new Responses.KeyValueReader();
        private final NumberFields numbers = new NumberFields();
        private String type = "";
        private boolean expired;
        private @Nullable Instant time;

        @Override
        public void read(String name, JsonParser json) throws IOException {
            switch (name) {
                case "type" -> type = json.getString();
                case "time" -> time = instant(json);
                case "expired" -> expired = json.getBooleanValue();
                case "revision" -> numbers.read(name, json);
                default -> entry.read(name, json);
            }
        }
    }
}
