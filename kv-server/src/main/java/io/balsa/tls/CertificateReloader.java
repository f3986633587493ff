package io.balsa.tls;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads a port's certificates and keeps the newest valid ones. {@link #look} is called every few seconds, by one
 * thread at a time; all else by any thread.
 */
final class CertificateReloader {
    /** The log warns of an end that is nearer than this. */
    static final Duration SOON = Duration.ofDays(7);

    private static final Logger LOG = LoggerFactory.getLogger(CertificateReloader.class);

    private final TlsConfig config;
    private volatile Contexts inUse;

    /** What {@link #inUse} is made of. */
    private TlsCredentials.Files used;
    /** As of the last look. */
    private TlsCredentials.Files seen;
    /** Could not be used, which was said; null: nothing was. */
    private TlsCredentials.@Nullable Files refused;

    private boolean endWasSaid;

    /** Throws an IOException that names the file and the cause when the port has nothing to begin with. */
    CertificateReloader(TlsConfig config) throws IOException {
        this.config = config;
        used = TlsCredentials.Files.read(config);
        seen = used;
        inUse = Contexts.of(config, TlsCredentials.of(used, Instant.now()));
        say();
    }

    /** For the next handshake. */
    Contexts newest() {
        return inUse;
    }

    /** Reads the files, and uses them if they are new and have stayed as they are since the last look: they may be written one by one. */
    void look() {
        TlsCredentials.Files now = TlsCredentials.Files.read(config);
        boolean settled = now.equals(seen);
        seen = now;
        if (now.equals(used)) {
            refused = null;
        } else if (settled && !now.equals(refused)) {
            use(now);
        }
        sayWhenItHasEnded();
    }

    private void use(TlsCredentials.Files files) {
        try {
            inUse = Contexts.of(config, TlsCredentials.of(files, Instant.now()));
            used = files;
            refused = null;
            endWasSaid = false;
            say();
        } catch (IOException unusable) {
            refused = files;
            LOG.error(
                    "{}: {}. The previous certificate stays in use; it expires at {}",
                    config.port(),
                    unusable.getMessage(),
                    end());
        }
    }

    private void say() {
        PeerCertificate whose = PeerCertificate.of(inUse.certificate());
        if (Instant.now().plus(SOON).isAfter(end())) {
            LOG.warn(
                    "{}: certificate {} for {} expires soon, at {}", config.port(), config.certificate(), whose, end());
        } else {
            LOG.info(
                    "{}: loaded certificate {} for {}, valid until {}",
                    config.port(),
                    config.certificate(),
                    whose,
                    end());
        }
    }

    private void sayWhenItHasEnded() {
        if (!endWasSaid && Instant.now().isAfter(end())) {
            endWasSaid = true;
            LOG.error(
                    "{}: the certificate in use expired at {}, so new connections fail verification; replace {}",
                    config.port(),
                    end(),
                    config.certificate());
        }
    }

    Instant end() {
        return inUse.certificate().getNotAfter().toInstant();
    }
}
