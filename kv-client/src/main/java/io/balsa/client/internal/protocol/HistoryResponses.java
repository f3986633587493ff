package io.balsa.client.internal.protocol;

import com.fasterxml.jackson.core.JsonParser;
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
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Parses the responses of {@code /v1/history} and {@code /v1/versions}. */
public final class HistoryResponses {
    private HistoryResponses() {}

    public static HistoryStatus status(HttpTransport.Reply reply) throws IOException {
        StatusReader reader = new StatusReader();
        Responses.object(reply, reader);
        if (reader.enabled == null) {
            throw new IOException("the response is missing the field \"enabled\"");
        }
        NumberFields numbers = reader.numbers;
        long revision = numbers.need("revision");
        if (!reader.enabled) {
            return new HistoryStatus(false, revision, revision, null, 0, 0, Duration.ZERO);
        }
        long age = numbers.orElse("oldestAgeMillis", -1);
        return new HistoryStatus(
                true,
                revision,
                numbers.need("oldest"),
                age < 0 ? null : Duration.ofMillis(age),
                numbers.need("bytes"),
                numbers.need("maxBytes"),
                Duration.ofMillis(numbers.need("maxAgeMillis")));
    }

    public static long revision(HttpTransport.Reply reply) throws IOException {
        NumberFields numbers = new NumberFields();
        Responses.object(reply, numbers);
        return numbers.need("revision");
    }

    public static Optional<Instant> time(HttpTransport.Reply reply) throws IOException {
        VersionReader reader = new VersionReader();
        Responses.object(reply, reader);
        return Optional.ofNullable(reader.time);
    }

    private static Instant instant(JsonParser json) throws IOException {
        try {
            return Instant.parse(json.getText());
        } catch (DateTimeException malformed) {
            throw new IOException("the response has a malformed time", malformed);
        }
    }

    public static VersionPage versions(HttpTransport.Reply reply) throws IOException {
        TimedVersionPage page = timedVersions(reply);
        return new VersionPage(page.items().stream().map(TimedVersion::version).toList(), page.cursor(), page.oldest());
    }

    public static TimedVersionPage timedVersions(HttpTransport.Reply reply) throws IOException {
        PageReader page = new PageReader();
        Responses.object(reply, page);
        if (page.more && page.cursor == null) {
            throw new IOException("the response indicates more pages but has no cursor");
        }
        return new TimedVersionPage(page.items, page.more ? page.cursor : null, page.numbers.need("oldest"));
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

    private static final class StatusReader implements Responses.FieldReader {
        private final NumberFields numbers = new NumberFields();
        private @Nullable Boolean enabled;

        @Override
        public void read(String name, JsonParser json) throws IOException {
            if (name.equals("enabled")) {
                enabled = json.getBooleanValue();
            } else {
                numbers.read(name, json);
            }
        }
    }

    private static final class PageReader implements Responses.FieldReader {
        private final NumberFields numbers = new NumberFields();
        private List<TimedVersion> items = List.of();
        private boolean more;
        private @Nullable String cursor;

        @Override
        public void read(String name, JsonParser json) throws IOException {
            switch (name) {
                case "items" -> items = Responses.array(json, HistoryResponses::version);
                case "more" -> more = json.getBooleanValue();
                case "cursor" -> cursor = json.getValueAsString();
                default -> numbers.read(name, json);
            }
        }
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
                case "type" -> type = json.getText();
                case "time" -> time = instant(json);
                case "expired" -> expired = json.getBooleanValue();
                case "revision" -> numbers.read(name, json);
                default -> entry.read(name, json);
            }
        }
    }
}
