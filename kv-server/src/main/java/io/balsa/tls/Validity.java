package io.balsa.tls;

import static java.time.temporal.ChronoUnit.SECONDS;

import java.security.cert.X509Certificate;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** When a certificate may be used. */
final class Validity {
    private Validity() {}

    /** Why it may not be used at {@code now}; null: it may. */
    static @Nullable String troubleOf(X509Certificate certificate, Instant now) {
        Instant from = certificate.getNotBefore().toInstant();
        Instant to = certificate.getNotAfter().toInstant();
        String whose = "the certificate for " + PeerCertificate.of(certificate);
        if (now.isAfter(to)) {
            return whose + " expired at " + to;
        }
        return now.isBefore(from)
                ? whose + " is not valid before " + from + "; the current time is " + now.truncatedTo(SECONDS)
                : null;
    }
}
