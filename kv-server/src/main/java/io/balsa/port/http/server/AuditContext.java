package io.balsa.port.http.server;

import io.balsa.client.internal.support.Utf8;
import io.balsa.port.admission.AuditRules;
import io.balsa.report.audit.AuditLog;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Builds the audit log entry of a request. */
final class AuditContext {
    /** Redirects are not audited: the server that executes the request records the outcome. */
    private static final int REDIRECTED = 307;

    private AuditContext() {}

    static boolean isWanted(@Nullable Route route, int status) {
        return AuditRules.isDenial(status) || (route != null && route.isAudited() && status != REDIRECTED);
    }

    /**
     * Returns the request's target for the audit log: the key, name or ID in the path. If the path has none, as for
     * ranges and watches, returns the query string, or null if there is none.
     */
    static @Nullable String targetOf(Exchange exchange, @Nullable Resource resource) {
        String url = exchange.target();
        if (resource == null || !resource.hasVariable) {
            return url.indexOf('?') < 0 ? null : url.substring(url.indexOf('?') + 1);
        }
        try {
            byte[] name = exchange.variable();
            return Utf8.isValid(name) ? new String(name, StandardCharsets.UTF_8) : url;
        } catch (Refused malformed) {
            return url;
        }
    }

    /**
     * Writes one audit entry.
     *
     * @param user the authenticated user, or null if not yet known
     * @param failure the error code of the response, or null on success
     */
    static void writeEntry(
            Exchange exchange, @Nullable String user, @Nullable Object target, int status, @Nullable String failure) {
        AuditLog log = exchange.dispatcher.server.audit();
        if (log == null) {
            return;
        }
        String name = user != null ? user : exchange.dispatcher.routes.userOf(exchange);
        log.record(AuditRules.entry(
                name,
                exchange.clientCertificate(),
                exchange.connection.peerHost(),
                exchange.routeName(),
                target == null ? null : target.toString(),
                status,
                failure));
    }
}
