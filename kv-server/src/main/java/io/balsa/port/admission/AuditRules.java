package io.balsa.port.admission;

import io.balsa.report.audit.AuditEntry;
import io.balsa.tls.PeerCertificate;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Decides which client requests the audit log records, and how it names their callers and targets. */
public final class AuditRules {
    private static final int TARGET_CHARS_MAX = 2_048;

    private AuditRules() {}

    /** Returns whether an HTTP status is a denial, which is audited for every request. */
    public static boolean isDenial(int status) {
        return status == 401 || status == 403;
    }

    /**
     * Builds the audit entry of a request that has just ended.
     *
     * @param user the authenticated user, or null to name the caller by its certificate
     * @param route the method and path template
     * @param target the key, lease or member concerned; a long one is shortened
     * @param failure the error, or null after a success
     */
    public static AuditEntry entry(
            @Nullable String user,
            @Nullable PeerCertificate certificate,
            String address,
            String route,
            @Nullable String target,
            int status,
            @Nullable String failure) {
        String caller = user != null || certificate == null ? user : certificate.toString();
        String shortened = target == null || target.length() <= TARGET_CHARS_MAX
                ? target
                : target.substring(0, TARGET_CHARS_MAX) + "...";
        return new AuditEntry(Instant.now(), caller, address, route, shortened, status, failure);
    }
}
