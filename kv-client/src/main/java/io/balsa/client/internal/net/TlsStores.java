package io.balsa.client.internal.net;

import io.balsa.client.internal.pem.ClientContext;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.util.Collections;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The client's key stores for TLS.
 *
 * @param authorities the trusted CAs, or null for the JVM's trust store
 * @param keys the client certificate and its key, or null for none
 */
public record TlsStores(
        @Nullable TrustManagerFactory authorities, @Nullable KeyManagerFactory keys) implements TlsSource {
    public static final TlsStores NONE = new TlsStores(null, null);

    /** Avoids the generated {@code equals}, whose class the JDK may cache, which keeps the class loader alive. */
    public boolean isEmpty() {
        return authorities == null && keys == null;
    }

    public TlsStores withTrustStore(KeyStore store) {
        try {
            if (store.size() == 0) {
                throw new KeyStoreException("it is empty");
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return new TlsStores(factory, keys);
        } catch (GeneralSecurityException unusable) {
            throw new IllegalArgumentException("the trust store cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    public TlsStores withKeyStore(KeyStore store, char[] password) {
        try {
            requirePrivateKey(store);
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, password);
            return new TlsStores(authorities, factory);
        } catch (GeneralSecurityException unusable) {
            throw new IllegalArgumentException("the key store cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    private static void requirePrivateKey(KeyStore store) throws KeyStoreException {
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                return;
            }
        }
        throw new KeyStoreException("it has no private key");
    }

    @Override
    public Object version() {
        return "constant";
    }

    @Override
    public SSLContext read() throws IOException {
        return ClientContext.of(
                keys == null ? null : keys.getKeyManagers(),
                authorities == null ? null : authorities.getTrustManagers());
    }

    @Override
    public String trusted() {
        return authorities == null ? "the JVM's trust store" : "the client's trust store";
    }

    @Override
    public ClientCertificate clientCertificate() {
        return keys == null ? ClientCertificate.ABSENT : ClientCertificate.PRESENT;
    }
}
