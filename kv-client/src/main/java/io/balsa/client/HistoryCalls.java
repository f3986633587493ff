package io.balsa.client;

import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.HistoryResponses;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.support.JsonBytes;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds the calls for the versions of a key and for managing the history. */
final class HistoryCalls {
    private static final String HISTORY = "/v1/history";
    private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");

    private HistoryCalls() {}

    static long checked(long revision) {
        if (revision < 0) {
            throw new IllegalArgumentException("a revision must not be negative; got " + revision);
        }
        return revision;
    }

    static Calls.Call<HistoryStatus> status(CallOptions options) {
        RequestTarget target =
                RequestTarget.path(HISTORY).with(options.consistency()).withTimeout(options.deadline());
        return new Calls.Call<>(Operation.read("history status", target, HistoryResponses::status), options);
    }

    static Calls.Call<VersionPage> versions(Key key, int pageSize, @Nullable String cursor, CallOptions options) {
        RequestTarget target = versionsTarget(key, pageSize, cursor, options);
        return new Calls.Call<>(Operation.read("versions", key, target, HistoryResponses::versions), options);
    }

    static Calls.Call<TimedVersionPage> timedVersions(
            Key key, int pageSize, @Nullable String cursor, CallOptions options) {
        RequestTarget target = versionsTarget(key, pageSize, cursor, options);
        return new Calls.Call<>(Operation.read("versions", key, target, HistoryResponses::timedVersions), options);
    }

    private static RequestTarget versionsTarget(Key key, int pageSize, @Nullable String cursor, CallOptions options) {
        if (pageSize < 1) {
            throw new IllegalArgumentException("the page size must be at least 1; got " + pageSize);
        }
        return RequestTarget.path("/v1/versions")
                .with("key", Objects.requireNonNull(key, "key is null"))
                .with("limit", pageSize)
                .with("cursor", cursor)
                .with(options.consistency())
                .withTimeout(options.deadline());
    }

    static Calls.Call<Long> revisionAt(Instant time, CallOptions options) {
        RequestTarget target = lookup("time", Objects.requireNonNull(time, "time is null"), options);
        return new Calls.Call<>(Operation.read("revision at " + time, target, HistoryResponses::revision), options);
    }

    static Calls.Call<Optional<Instant>> timeOf(long revision, CallOptions options) {
        RequestTarget target = lookup("revision", checked(revision), options);
        return new Calls.Call<>(Operation.read("time of a revision", target, HistoryResponses::time), options);
    }

    private static RequestTarget lookup(String parameter, Object value, CallOptions options) {
        return RequestTarget.path(HISTORY + "/revision")
                .with(parameter, value)
                .with(options.consistency())
                .withTimeout(options.deadline());
    }

    static Calls.Call<HistoryStatus> enable(HistoryLimits limits, CallOptions options) {
        Objects.requireNonNull(limits, "limits is null");
        String body = "{\"enabled\":true"
                + (limits.maxBytes == null ? "" : ",\"maxBytes\":" + limits.maxBytes)
                + (limits.maxAge == null ? "" : ",\"maxAge\":\"" + limits.maxAge.toSeconds() + "s\"")
                + "}";
        return write("enable history", "PUT", HISTORY, body, options);
    }

    static Calls.Call<HistoryStatus> disable(CallOptions options) {
        return write("disable history", "PUT", HISTORY, "{\"enabled\":false}", options);
    }

    static Calls.Call<HistoryStatus> advance(long revision, CallOptions options) {
        return write(
                "advance the revision",
                "POST",
                HISTORY + "/advance",
                "{\"revision\":" + checked(revision) + "}",
                options);
    }

    static Calls.Call<HistoryStatus> compact(long revision, CallOptions options) {
        return write(
                "compact history", "POST", HISTORY + "/compact", "{\"revision\":" + checked(revision) + "}", options);
    }

    private static Calls.Call<HistoryStatus> write(
            String verb, String method, String path, String body, CallOptions options) {
        String target = RequestTarget.path(path).withTimeout(options.deadline()).toString();
        HttpTransport.Request request = new HttpTransport.Request(method, target, JSON, () -> JsonBytes.ascii(body));
        return new Calls.Call<>(
                new Operation<>(verb, null, false, false, () -> request, null, HistoryResponses::status),
                options.withoutIdempotencyKey());
    }
}
