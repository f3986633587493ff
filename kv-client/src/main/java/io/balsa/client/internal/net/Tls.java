package io.balsa.client.internal.net;

import io.balsa.client.internal.support.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Holds the client's TLS context, and reloads it for new connections when its source changes. If the new version is
 * invalid, the previous context stays in use. Thread-safe.
 */
public final class Tls {
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final TlsSource source;
    private final PlaintextPolicy plainText;
    /** Performs the blocking file reads. Its thread exits when idle, so the executor needs no shutdown. */
    private final ThreadPoolExecutor reader = new ThreadPoolExecutor(
            1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DaemonThreads("balsa-client-tls"));

    private volatile @Nullable Loaded loaded;

    /**
     * The result of the last check of the source.
     *
     * @param version the version from which {@code context} was built
     * @param problem the reason why the current version could not be loaded, or empty
     */
    private record Loaded(SSLContext context, Object version, String problem, long checkedAtNanos) {
        boolean isFresh() {
            return System.nanoTime() - checkedAtNanos < CHECK_INTERVAL_NANOS;
        }
    }

    public Tls(TlsSource source, PlaintextPolicy plainText) {
        this.source = source;
        this.plainText = plainText;
        reader.allowCoreThreadTimeOut(true);
    }

    PlaintextPolicy plainText() {
        return plainText;
    }

    /**
     * Returns the current context, reloading it in the background if needed. Fails only if it has never been loaded.
     */
    CompletableFuture<SSLContext> context() {
        Loaded last = loaded;
        return last != null && last.isFresh()
                ? CompletableFuture.completedFuture(last.context)
                : CompletableFuture.supplyAsync(this::read, reader);
    }

    /** Returns the current context, reloading it on this thread. Throws UncheckedIOException if it has never loaded. */
    public synchronized SSLContext read() {
        Loaded last = loaded;
        if (last != null && last.isFresh()) {
            return last.context;
        }
        long now = System.nanoTime();
        Loaded next;
        try {
            // Take the version before reading, so that a concurrent write is detected by the next check.
            Object present = source.version();
            if (last != null && present.equals(last.version)) {
                next = new Loaded(last.context, present, "", now);
            } else {
                SSLContext read = source.read();
                loadClasses(read);
                next = new Loaded(read, present, "", now);
            }
        } catch (IOException unusable) {
            String why = String.valueOf(unusable.getMessage());
            if (last == null) {
                throw new UncheckedIOException(why, unusable);
            }
            next = new Loaded(last.context, last.version, why, now);
        }
        loaded = next;
        return next.context;
    }

    /** Starts a dummy handshake, so that the first real one does not load hundreds of classes while a server waits. */
    private static void loadClasses(SSLContext context) throws IOException {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        engine.beginHandshake();
        engine.wrap(
                ByteBuffer.allocate(0), ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
    }

    /** Creates the engine for one connection to {@code endpoint}, with host name verification. */
    static SSLEngine engine(SSLContext context, Endpoint endpoint) {
        SSLEngine engine = context.createSSLEngine(endpoint.certifiedHost(), endpoint.port());
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        parameters.setProtocols(PROTOCOLS);
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Returns a descriptive exception for a TLS failure, and any other failure unchanged. */
    Throwable explained(Throwable failure, Endpoint endpoint) {
        Loaded last = loaded;
        return TlsException.of(failure, endpoint.certifiedHost(), source, last == null ? "" : last.problem);
    }
}
