package io.balsa.http;

import io.balsa.audit.AuditEntry;
import io.balsa.audit.AuditLog;
import io.balsa.client.internal.support.Utf8;
import io.balsa.tls.PeerCertificate;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Builds the audit log entry of a request. */
final class AuditContext {
    /** Whoever is asked next will tell what came of it. */
    private static final int REDIRECTED = 307;

    private static final int TARGET_CHARS_MAX = 2_048;

    private AuditContext() {}

    static boolean isWanted(@Nullable Route route, int status) {
        return isDenial(status) || (route != null && route.isAudited() && status != REDIRECTED);
    }

    static boolean isDenial(int status) {
        return status == 401 || status == 403;
    }

    /** Returns the key, name or id in the path, or else the query, which names ranges and watches; null: neither. */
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
     * Writes one entry.
     *
     * @param user the authenticated user; null: none
     * @param failure the error code of the response; null: it succeeded
     */
    static void leave(
            Exchange exchange, @Nullable String user, @Nullable Object target, int status, @Nullable String failure) {
        AuditLog log = exchange.dispatcher.server.audit();
        if (log == null) {
            return;
        }
        PeerCertificate certificate = exchange.clientCertificate();
        String name = user != null ? user : exchange.dispatcher.routes.userOf(exchange);
        String who = name != null ? name : certificate == null ? null : certificate.toString();
        String on = target == null ? null : shortened(target.toString());
        log.record(new AuditEntry(
                Instant.now(), who, exchange.connection.peerHost(), exchange.routeName(), on, status, failure));
    }

    private static String shortened(String target) {
        return target.length() > TARGET_CHARS_MAX ? target.substring(0, TARGET_CHARS_MAX) + "..." : target;
    }
}
