package io.balsa.tls;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The SSL contexts that are built from a port's {@link TlsCredentials}.
 *
 * @param server the context for inbound connections
 * @param client the context for outbound connections, or null if the port opens none
 */
record Contexts(SslContext server, @Nullable SslContext client, X509Certificate certificate) {
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    /** A client that reconnects within this time may resume its session, without another certificate check. */
    private static final long SESSION_SECONDS_MAX = 3_600;

    static Contexts of(TlsConfig config, TlsCredentials credentials) throws IOException {
        X509Certificate[] chain = credentials.chain().toArray(X509Certificate[]::new);
        SslContextBuilder server = common(SslContextBuilder.forServer(credentials.key(), chain));
        try {
            if (config.caFile() == null) {
                return new Contexts(server.build(), null, credentials.certificate());
            }
            PeerTrust trust = new PeerTrust(jdkTrustManager(credentials.authorities()), config);
            boolean certificateOptional = config.clientCertificates().areOptional();
            server.trustManager(trust).clientAuth(certificateOptional ? ClientAuth.OPTIONAL : ClientAuth.REQUIRE);
            if (!config.clientCertificates().areMutual()) {
                return new Contexts(server.build(), null, credentials.certificate());
            }
            checkOwnCertificate(config, trust, chain);
            // Host name verification is off, because servers connect to each other by address, and addresses may
            // change.
            SslContextBuilder client = common(SslContextBuilder.forClient()
                    .keyManager(credentials.key(), chain)
                    .trustManager(trust)
                    .endpointIdentificationAlgorithm(null));
            return new Contexts(server.build(), client.build(), credentials.certificate());
        } catch (GeneralSecurityException | IllegalArgumentException unusable) {
            throw new IOException(config.certificate() + " cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    private static SslContextBuilder common(SslContextBuilder builder) {
        return builder.sslProvider(SslProvider.JDK).protocols(PROTOCOLS).sessionTimeout(SESSION_SECONDS_MAX);
    }

    private static X509ExtendedTrustManager jdkTrustManager(List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (int i = 0; i < authorities.size(); i++) {
            store.setCertificateEntry(Integer.toString(i), authorities.get(i));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    /** Verifies this server's own certificate with the rules that its peers are expected to apply to it. */
    private static void checkOwnCertificate(TlsConfig config, PeerTrust trust, X509Certificate[] chain)
            throws IOException {
        try {
            trust.checkServerTrusted(chain, PeerTrust.ANY_KEY_EXCHANGE);
        } catch (CertificateException rejected) {
            throw new IOException(
                    config.certificate() + " would be rejected by the other servers: " + rejected.getMessage(),
                    rejected);
        }
    }
}
