package io.balsa.client.internal.request;

import io.balsa.client.HistoryStatus;
import io.balsa.client.Key;
import io.balsa.client.TimedVersionPage;
import io.balsa.client.VersionPage;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.protocol.HistoryResponses;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.support.JsonBytes;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds the calls for the versions of a key and for managing the history. */
public final class HistoryCalls {
    private static final String HISTORY = "/v1/history";
    private static final String LOOKUP = HISTORY + "/revision";

    private HistoryCalls() {}

    public static long checked(long revision) {
        if (revision < 0) {
            throw new IllegalArgumentException("a revision must not be negative; got " + revision);
        }
        return revision;
    }

    public static Call<HistoryStatus> status(CallOptions options) {
        return Requests.read("history status", null, RequestTarget.path(HISTORY), HistoryResponses::status, options);
    }

    public static Call<VersionPage> versions(Key key, int pageSize, @Nullable String cursor, CallOptions options) {
        RequestTarget target = versionsTarget(key, pageSize, cursor);
        return Requests.read("versions", key, target, HistoryResponses::versions, options);
    }

    public static Call<TimedVersionPage> timedVersions(
            Key key, int pageSize, @Nullable String cursor, CallOptions options) {
        RequestTarget target = versionsTarget(key, pageSize, cursor);
        return Requests.read("versions", key, target, HistoryResponses::timedVersions, options);
    }

    private static RequestTarget versionsTarget(Key key, int pageSize, @Nullable String cursor) {
        if (pageSize < 1) {
            throw new IllegalArgumentException("the page size must be at least 1; got " + pageSize);
        }
        return RequestTarget.path("/v1/versions")
                .with("key", Objects.requireNonNull(key, "key is null"))
                .with("limit", pageSize)
                .with("cursor", cursor);
    }

    public static Call<Long> revisionAt(Instant time, CallOptions options) {
        RequestTarget target = RequestTarget.path(LOOKUP).with("time", Objects.requireNonNull(time, "time is null"));
        return Requests.read("revision at " + time, null, target, HistoryResponses::revision, options);
    }

    public static Call<Optional<Instant>> timeOf(long revision, CallOptions options) {
        RequestTarget target = RequestTarget.path(LOOKUP).with("revision", checked(revision));
        return Requests.read("time of a revision", null, target, HistoryResponses::time, options);
    }

    public static Call<HistoryStatus> enable(@Nullable Long maxBytes, @Nullable Duration maxAge, CallOptions options) {
        String body = "{\"enabled\":true"
                + (maxBytes == null ? "" : ",\"maxBytes\":" + maxBytes)
                + (maxAge == null ? "" : ",\"maxAge\":\"" + maxAge.toSeconds() + "s\"")
                + "}";
        return write("enable history", "PUT", HISTORY, body, options);
    }

    public static Call<HistoryStatus> disable(CallOptions options) {
        return write("disable history", "PUT", HISTORY, "{\"enabled\":false}", options);
    }

    public static Call<HistoryStatus> advance(long revision, CallOptions options) {
        return write("advance the revision", "POST", HISTORY + "/advance", revisionBody(revision), options);
    }

    public static Call<HistoryStatus> compact(long revision, CallOptions options) {
        return write("compact history", "POST", HISTORY + "/compact", revisionBody(revision), options);
    }

    private static String revisionBody(long revision) {
        return "{\"revision\":" + checked(revision) + "}";
    }

    private static Call<HistoryStatus> write(String verb, String method, String path, String body, CallOptions given) {
        CallOptions options = given.withoutIdempotencyKey();
        return Requests.write(
                verb, null, method, RequestTarget.path(path), JsonBytes.ascii(body), HistoryResponses::status, options);
    }
}
