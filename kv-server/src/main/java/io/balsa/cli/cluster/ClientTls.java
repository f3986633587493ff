package io.balsa.cli.cluster;

import io.balsa.client.internal.pem.ClientContext;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Loads PEM files for the JDK's HTTP client. */
final class ClientTls {
    private ClientTls() {}

    /**
     * What connections are made with; null if nothing is given, which is as Java has it.
     *
     * @param key may be in the certificate's file
     * @throws IllegalArgumentException when a file cannot be used
     */
    static @Nullable SSLSocketFactory sockets(
            @Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
        if (authorities == null && certificate == null) {
            return null;
        }
        try {
            return ClientContext.read(authorities, certificate, key).getSocketFactory();
        } catch (IOException unusable) {
            throw new IllegalArgumentException("cannot load the TLS files: " + unusable.getMessage(), unusable);
        }
    }
}
