package io.balsa.tls;

import java.net.Socket;
import java.nio.file.Path;
import java.security.SignatureException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the certificate of the other end is good: it is in force, an authority of the file has issued it, and it is for a name that is
 * allowed. The JDK decides on the chain; here are the words for its refusals, which a log needs. Thread-safe.
 */
final class PeerTrust extends X509ExtendedTrustManager {
    /** As the JDK calls it when it does not know yet how keys will be exchanged. */
    static final String ANY_KEY_EXCHANGE = "UNKNOWN";

    private final X509ExtendedTrustManager jdk;
    private final Path authorities;
    private final AllowedNames names;
    private final boolean mutual;

    /**
     * For the handshakes of one port.
     *
     * @param authorities the file that {@code jdk} has its authorities from
     * @param mutual both ends are servers, so a certificate must be good for both roles, whichever it is shown in: else every client of
     *     the authority could pass for a server
     */
    PeerTrust(X509ExtendedTrustManager jdk, Path authorities, AllowedNames names, boolean mutual) {
        this.jdk = jdk;
        this.authorities = authorities;
        this.names = names;
        this.mutual = mutual;
    }

    /** The JDK's own check of one role of the other end. */
    private interface ChainCheck {
        void run() throws CertificateException;
    }

    private void check(X509Certificate[] chain, ChainCheck jdksCheck) throws CertificateException {
        PeerCertificate certificate = PeerCertificate.of(chain[0]);
        String trouble = Validity.troubleOf(chain[0], Instant.now());
        if (trouble != null) {
            throw new CertificateException(trouble);
        }
        try {
            jdksCheck.run();
            if (mutual) {
                jdk.checkClientTrusted(chain, ANY_KEY_EXCHANGE);
                jdk.checkServerTrusted(chain, ANY_KEY_EXCHANGE);
            }
        } catch (CertificateException refused) {
            throw new CertificateException(
                    "the certificate for " + certificate + " " + reason(refused) + " (" + authorities + ")", refused);
        }
        if (!names.allow(certificate)) {
            throw new CertificateException("the certificate is for " + certificate + "; allowed names: " + names);
        }
    }

    private static String reason(CertificateException refused) {
        Throwable cause = refused;
        while (cause.getCause() != null && !(cause instanceof CertPathBuilderException)) {
            cause = cause.getCause();
        }
        // An authority that was made anew has the name of the old one, and another key.
        return cause instanceof CertPathBuilderException || cause instanceof SignatureException
                ? "was not issued by a trusted CA"
                : "cannot be used: " + cause.getMessage();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain, () -> jdk.checkClientTrusted(chain, type));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
            throws CertificateException {
        check(chain, () -> jdk.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
            throws CertificateException {
        check(chain, () -> jdk.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain, () -> jdk.checkServerTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
            throws CertificateException {
        check(chain, () -> jdk.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
            throws CertificateException {
        check(chain, () -> jdk.checkServerTrusted(chain, type, engine));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return jdk.getAcceptedIssuers();
    }
}
