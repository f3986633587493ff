package io.balsa.tls;

import java.net.Socket;
import java.security.SignatureException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the remote end's certificate: it must be within its validity period, issued by a CA in the CA file, and have
 * an allowed name. The JDK verifies the chain, and this class turns its errors into readable log messages. Thread-safe.
 */
final class PeerTrust extends X509ExtendedTrustManager {
    /** The authentication type that the JDK uses when the key exchange algorithm is not known. */
    static final String ANY_KEY_EXCHANGE = "UNKNOWN";

    private final X509ExtendedTrustManager jdk;
    private final TlsConfig config;

    /** Wraps {@code jdk}, which trusts the CAs of {@code config}. */
    PeerTrust(X509ExtendedTrustManager jdk, TlsConfig config) {
        this.jdk = jdk;
        this.config = config;
    }

    /** The JDK's verification of the chain for the remote end's role, client or server. */
    private interface ChainCheck {
        void run() throws CertificateException;
    }

    private void check(X509Certificate[] chain, ChainCheck jdkCheck) throws CertificateException {
        PeerCertificate certificate = PeerCertificate.of(chain[0]);
        String error = Validity.errorOf(chain[0], Instant.now());
        if (error != null) {
            throw new CertificateException(error);
        }
        try {
            jdkCheck.run();
            if (config.clientCertificates().areMutual()) {
                // Otherwise, any client certificate from the same CA could be used to impersonate a server.
                jdk.checkClientTrusted(chain, ANY_KEY_EXCHANGE);
                jdk.checkServerTrusted(chain, ANY_KEY_EXCHANGE);
            }
        } catch (CertificateException rejected) {
            throw new CertificateException(explain(chain[0], rejected), rejected);
        }
        if (!config.names().allow(certificate)) {
            throw new CertificateException(
                    "the certificate is for " + certificate + "; allowed names: " + config.names());
        }
    }

    private String explain(X509Certificate remote, CertificateException rejected) {
        if (config.isFromToken() && RaftKey.names(remote)) {
            return "the peer has another operator token than " + config.key()
                    + "; give all servers the same --operator-token; to change it with restarts, first restart all"
                    + " servers with --tls-optional and the old token";
        }
        if (config.isFromToken() || RaftKey.names(remote)) {
            return "only one of the two servers has certificates, and the other derives its key from --operator-token;"
                    + " to switch between them, first restart all servers with --tls-optional";
        }
        return "the certificate for " + PeerCertificate.of(remote) + " " + reason(rejected) + " (" + config.caFile()
                + ")";
    }

    private static String reason(CertificateException rejected) {
        Throwable cause = rejected;
        while (cause.getCause() != null && !(cause instanceof CertPathBuilderException)) {
            cause = cause.getCause();
        }
        // A SignatureException occurs when a CA was recreated with the same name but a different key.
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
