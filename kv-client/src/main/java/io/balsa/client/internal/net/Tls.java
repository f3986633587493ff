package io.balsa.client.internal.net;

import io.balsa.client.internal.support.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Holds and reloads the client's TLS context. Its files are read again when they have changed, for the connections that come after; as long as the new ones
 * cannot be used, the old ones stay. Thread-safe.
 */
public final class Tls {
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final TlsFiles files;
    private final PlaintextPolicy plainText;
    /** Reads files, since that may block. It ends when there is nothing to do, so nobody has to close it. */
    private final ThreadPoolExecutor reader = new ThreadPoolExecutor(
            1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DaemonThreads("balsa-client-tls"));

    private volatile @Nullable Known known;

    /**
     * What the files said when they were looked at last.
     *
     * @param versions of the files that {@code context} was made of
     * @param problem why it was not made of the present ones; empty: it was
     */
    private record Known(SSLContext context, List<String> versions, String problem, long lookedAtNanos) {
        boolean isFresh() {
            return System.nanoTime() - lookedAtNanos < LOOK_NANOS;
        }
    }

    public Tls(TlsFiles files, PlaintextPolicy plainText) {
        this.files = files;
        this.plainText = plainText;
        reader.allowCoreThreadTimeOut(true);
    }

    PlaintextPolicy plainText() {
        return plainText;
    }

    /** Of the files as they are now. It fails when they cannot be used and never could. */
    CompletableFuture<SSLContext> context() {
        Known last = known;
        return last != null && last.isFresh()
                ? CompletableFuture.completedFuture(last.context)
                : CompletableFuture.supplyAsync(this::read, reader);
    }

    /** The same at once; UncheckedIOException when it fails. */
    public synchronized SSLContext read() {
        Known last = known;
        if (last != null && last.isFresh()) {
            return last.context;
        }
        long now = System.nanoTime();
        // Before they are read: what is written meanwhile is found next time.
        List<String> present = files.versions();
        Known next;
        if (last != null && present.equals(last.versions)) {
            next = new Known(last.context, present, "", now);
        } else {
            try {
                SSLContext read = files.read();
                loadClasses(read);
                next = new Known(read, present, "", now);
            } catch (IOException unusable) {
                String why = String.valueOf(unusable.getMessage());
                if (last == null) {
                    throw new UncheckedIOException(why, unusable);
                }
                next = new Known(last.context, last.versions, why, now);
            }
        }
        known = next;
        return next.context;
    }

    /** Begins a handshake with nobody. The first true one would otherwise load some hundred classes while a server waits. */
    private static void loadClasses(SSLContext context) throws IOException {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        engine.beginHandshake();
        engine.wrap(
                ByteBuffer.allocate(0), ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
    }

    /** For one connection to {@code endpoint}, whose certificate must be for that host. */
    static SSLEngine engine(SSLContext context, Endpoint endpoint) {
        SSLEngine engine = context.createSSLEngine(endpoint.certifiedHost(), endpoint.port());
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        parameters.setProtocols(PROTOCOLS);
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** {@code failure} with its cause in words, if it is one of TLS; else as it is. */
    Throwable explained(Throwable failure, Endpoint endpoint) {
        Known last = known;
        String trusted = files.authorities() == null
                ? "the JVM's trust store"
                : files.authorities().toString();
        return TlsException.of(
                failure,
                endpoint.certifiedHost(),
                trusted,
                files.certificate() != null,
                last == null ? "" : last.problem);
    }
}
