package io.balsa.tls;

import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The result of loading a port's TLS files as {@link TlsPort} does, without opening the port.
 *
 * @param expiry when the port's own certificate expires
 * @param caExpiry when the last of the CA certificates expires; null without a CA file
 * @param hosts the hosts for which the port's own certificate is valid
 */
public record CertificateCheck(Instant expiry, @Nullable Instant caExpiry, CertificateHosts hosts) {
    /** Throws an IOException that names the file and the cause if the port cannot use its files. */
    public static CertificateCheck of(TlsConfig config) throws IOException {
        TlsCredentials credentials = TlsCredentials.of(TlsCredentials.Files.read(config), Instant.now());
        return new CertificateCheck(
                Contexts.of(config, credentials).certificate().getNotAfter().toInstant(),
                credentials.authorities().stream()
                        .map(ca -> ca.getNotAfter().toInstant())
                        .max(Comparator.naturalOrder())
                        .orElse(null),
                CertificateHosts.of(credentials.certificate()));
    }

    /** Returns whether a certificate with this expiry time warrants a warning now. */
    public static boolean expiresSoon(Instant expiry) {
        return Instant.now().plus(CertificateReloader.EXPIRY_WARNING).isAfter(expiry);
    }
}
