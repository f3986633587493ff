package io.balsa.client.internal.net;

import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** A TLS context that the application supplies, and may replace. */
public record TlsSupplier(Supplier<SSLContext> contexts) implements TlsSource {
    @Override
    public Object version() throws IOException {
        return read();
    }

    @Override
    public SSLContext read() throws IOException {
        try {
            SSLContext context = Objects.requireNonNull(contexts.get(), "the supplier returned null");
            var _ = context.createSSLEngine(); // Throws unless the context is initialized.
            return context;
        } catch (RuntimeException unusable) {
            throw new IOException("the SSLContext cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    @Override
    public String trusted() {
        return "the client's SSLContext";
    }

    @Override
    public ClientCertificate clientCertificate() {
        return ClientCertificate.UNKNOWN;
    }
}
