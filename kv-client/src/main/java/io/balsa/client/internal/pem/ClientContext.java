package io.balsa.client.internal.pem;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Builds a client's TLS context from PEM files. */
public final class ClientContext {
    private ClientContext() {}

    /**
     * Builds the context from the given files.
     *
     * @param authorities the CAs to trust, or null for the JVM's trust store
     * @param certificate the client certificate and its chain, or null for none
     * @param key the private key, or null if it is in the certificate's file
     * @throws IOException naming the file that cannot be used, and why
     */
    public static SSLContext read(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key)
            throws IOException {
        TrustManager[] trusted = authorities == null ? null : trusting(authorities);
        KeyManager[] own = certificate == null ? null : presenting(certificate, key == null ? certificate : key);
        return of(own, trusted);
    }

    /** Builds a context that presents {@code own}, if given, and trusts {@code trusted} or else the JVM's CAs. */
    public static SSLContext of(KeyManager @Nullable [] own, TrustManager @Nullable [] trusted) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(own, trusted, null);
            return context;
        } catch (GeneralSecurityException unfit) {
            throw new IOException("this JVM does not support TLS: " + unfit.getMessage(), unfit);
        }
    }

    private static KeyManager[] presenting(Path certificate, Path key) throws IOException {
        List<X509Certificate> certificates = PemFile.read(certificate).certificates();
        CertifiedKey own = CertifiedKey.match(PemFile.read(key).privateKey(), certificates)
                .orElseThrow(() -> new IOException(key + " is not the key of the certificate in " + certificate));
        return new KeyManager[] {new FixedClientCertificate(own.chain(), own.key())};
    }

    private static TrustManager[] trusting(Path authorities) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate each : PemFile.read(authorities).certificates()) {
                store.setCertificateEntry(Integer.toString(store.size()), each);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException unfit) {
            throw new IOException(authorities + " cannot be used: " + unfit.getMessage(), unfit);
        }
    }
}
