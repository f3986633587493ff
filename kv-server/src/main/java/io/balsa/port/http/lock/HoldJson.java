package io.balsa.port.http.lock;

import io.balsa.kv.Holder;
import io.balsa.kv.ReleaseReason;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.report.locks.Hold;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Writes the entries of a lock history. */
final class HoldJson {
    private HoldJson() {}

    /** Writes the fields of a hold. {@code holder} is the current holder of its lock, if that is known. */
    static void fields(JsonBuffer json, Hold hold, @Nullable Holder holder) {
        json.field("fence", hold.fence());
        json.textField("value", hold.value());
        json.nullable("user", hold.user());
        time(json, "start", hold.startMillis());
        time(json, "end", hold.endMillis());
        json.field("state", hold.state().name().toLowerCase(Locale.ROOT));
        json.nullable("endedBy", hold.endedBy());
        String askedBy = askedBy(hold, holder);
        json.field("askedToStepDown", askedBy != null);
        json.nullable("askedBy", askedBy == null || askedBy.isEmpty() ? null : askedBy);
        ReleaseReason reported = hold.reported();
        json.nullable(
                "reportedCause", reported == null ? null : reported.cause().apiName());
        json.nullable("reportedText", reported == null ? null : reported.text());
    }

    /** Falls back to the lock's state, because a server that caught up from a snapshot has not seen the request. */
    private static @Nullable String askedBy(Hold hold, @Nullable Holder holder) {
        return hold.askedBy() == null && holder != null && holder.fence() == hold.fence()
                ? holder.askedBy()
                : hold.askedBy();
    }

    static void time(JsonBuffer json, String name, long millis) {
        json.nullable(name, millis == Hold.UNKNOWN ? null : Instant.ofEpochMilli(millis));
    }
}
