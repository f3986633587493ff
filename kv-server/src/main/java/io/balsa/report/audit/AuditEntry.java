package io.balsa.report.audit;

import io.balsa.base.json.JsonLine;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * An executed or attempted operation in the audit log.
 *
 * @param principal the user or the names in the client's certificate, or null if unknown
 * @param from the client's address, or a word for another origin, such as {@code server}
 * @param operation the operation, such as {@code DELETE /v1/cluster/members/{id}}
 * @param target the target, such as {@code n4}, or null if there is none
 * @param status the HTTP status; 499 if the client disconnected before the response
 * @param problem the error code, or null on success
 */
public record AuditEntry(
        Instant time,
        @Nullable String principal,
        String from,
        String operation,
        @Nullable String target,
        int status,
        @Nullable String problem) {

    /** Returns an entry for an action that the server took on its own, without a client request. */
    public static AuditEntry ofServer(String operation, String target) {
        return new AuditEntry(Instant.now(), null, "server", operation, target, 200, null);
    }

    /** Returns whether this is a denial, which any client can cause at a high rate. */
    boolean isDenied() {
        return status == 401 || status == 403;
    }

    /** Returns the entry as one line of JSON, without a newline. */
    String toJson(String server) {
        return JsonLine.of(json -> {
            json.writeStringProperty("time", time.truncatedTo(ChronoUnit.MILLIS).toString());
            json.writeStringProperty("server", server);
            json.writeStringProperty("who", principal);
            json.writeStringProperty("from", from);
            json.writeStringProperty("what", operation);
            json.writeStringProperty("on", target);
            json.writeNumberProperty("status", status);
            json.writeStringProperty("problem", problem);
        });
    }
}
