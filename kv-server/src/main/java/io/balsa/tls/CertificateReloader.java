package io.balsa.tls;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads a port's certificates and keeps the newest valid ones. {@link #look} is called every few seconds, by one
 * thread at a time. The other methods may be called by any thread.
 */
final class CertificateReloader {
    /** A warning is logged when a loaded certificate expires within this time. */
    static final Duration SOON = Duration.ofDays(7);

    private static final Logger LOG = LoggerFactory.getLogger(CertificateReloader.class);

    private final TlsConfig config;
    private volatile Contexts inUse;

    /** The file contents from which {@link #inUse} was built. */
    private TlsCredentials.Files used;
    /** The file contents at the last poll. */
    private TlsCredentials.Files seen;
    /** File contents that were rejected and logged, so that the error is not repeated; null if there are none. */
    private TlsCredentials.@Nullable Files refused;

    private boolean endWasSaid;

    /** Loads the initial certificates. Throws an IOException that names the file and the cause if they are unusable. */
    CertificateReloader(TlsConfig config) throws IOException {
        this.config = config;
        used = TlsCredentials.Files.read(config);
        seen = used;
        inUse = Contexts.of(config, TlsCredentials.of(used, Instant.now()));
        say();
    }

    /** Returns the contexts to use for new handshakes. */
    Contexts newest() {
        return inUse;
    }

    /**
     * Polls the files. Changed files are loaded only once they are the same in two consecutive polls, because they may
     * be replaced one at a time.
     */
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
