package io.balsa.tls;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads a port's certificates and keeps the newest valid ones. {@link #poll} is called every few seconds, by one
 * thread at a time. The other methods may be called by any thread.
 */
final class CertificateReloader {
    /** A warning is logged when a loaded certificate expires within this time. */
    static final Duration EXPIRY_WARNING = Duration.ofDays(7);

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.tls.CertificateReloader");

    private final TlsConfig config;
    private volatile Contexts inUse;

    /** The file contents from which {@link #inUse} was built. */
    private TlsCredentials.Files loadedFiles;
    /** The file contents at the last poll. */
    private TlsCredentials.Files polledFiles;
    /** File contents that were rejected and logged, so that the error is not repeated; null if there are none. */
    private TlsCredentials.@Nullable Files rejectedFiles;

    private boolean expiryLogged;

    /** Loads the initial certificates. Throws an IOException that names the file and the cause if they are unusable. */
    CertificateReloader(TlsConfig config) throws IOException {
        this.config = config;
        loadedFiles = TlsCredentials.Files.read(config);
        polledFiles = loadedFiles;
        inUse = Contexts.of(config, TlsCredentials.of(loadedFiles, Instant.now()));
        logLoaded();
    }

    /** Returns the contexts to use for new handshakes. */
    Contexts newest() {
        return inUse;
    }

    /**
     * Polls the files. Changed files are loaded only once they are the same in two consecutive polls, because they may
     * be replaced one at a time.
     */
    void poll() {
        TlsCredentials.Files current = TlsCredentials.Files.read(config);
        boolean settled = current.equals(polledFiles);
        polledFiles = current;
        if (current.equals(loadedFiles)) {
            rejectedFiles = null;
        } else if (settled && !current.equals(rejectedFiles)) {
            load(current);
        }
        logIfExpired();
    }

    private void load(TlsCredentials.Files files) {
        try {
            inUse = Contexts.of(config, TlsCredentials.of(files, Instant.now()));
            loadedFiles = files;
            rejectedFiles = null;
            expiryLogged = false;
            logLoaded();
        } catch (IOException unusable) {
            rejectedFiles = files;
            LOG.error(
                    "{}: {}. The previous certificate stays in use{}",
                    config.port(),
                    unusable.getMessage(),
                    config.isFromToken() ? "" : "; it expires at " + expiry());
        }
    }

    private void logLoaded() {
        PeerCertificate subject = PeerCertificate.of(inUse.certificate());
        if (config.isFromToken()) {
            LOG.info("{}: derived the TLS key from the operator token in {}", config.port(), config.key());
        } else if (Instant.now().plus(EXPIRY_WARNING).isAfter(expiry())) {
            LOG.warn(
                    "{}: certificate {} for {} expires soon, at {}",
                    config.port(),
                    config.certificate(),
                    subject,
                    expiry());
        } else {
            LOG.info(
                    "{}: loaded certificate {} for {}, valid until {}",
                    config.port(),
                    config.certificate(),
                    subject,
                    expiry());
        }
    }

    private void logIfExpired() {
        if (!expiryLogged && Instant.now().isAfter(expiry())) {
            expiryLogged = true;
            LOG.error(
                    "{}: the certificate in use expired at {}, so new connections fail verification; replace {}",
                    config.port(),
                    expiry(),
                    config.certificate());
        }
    }

    Instant expiry() {
        return inUse.certificate().getNotAfter().toInstant();
    }
}
