package io.balsa.tls;

import io.balsa.base.logging.QuietLog;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Provides TLS for one port's inbound and outbound connections. Thread-safe. */
public final class TlsPort implements AutoCloseable {
    static final int HANDSHAKE_MILLIS_MAX = 5_000;
    static final String HANDLER = "tls";

    /** The placeholder address of a client that disconnected before its address was read. */
    private static final InetSocketAddress UNKNOWN_ADDRESS = InetSocketAddress.createUnresolved("somebody", 0);

    private static final int POLL_MILLIS = 2_000;
    private static final int THREADS = 2;

    private final TlsConfig config;
    private final CertificateReloader reloader;
    private final QuietLog log = new QuietLog(LoggerFactory.getLogger("io.balsa.tls.TlsPort"));
    private final ScheduledThreadPoolExecutor threads;
    private final LongAdder encrypted = new LongAdder();
    private final LongAdder plain = new LongAdder();
    private final LongAdder failed = new LongAdder();

    /**
     * Loads the port's files, and then polls them for changes every two seconds. Throws an IOException that names the
     * file and the cause if they are unusable.
     */
    public TlsPort(TlsConfig config) throws IOException {
        this.config = config;
        reloader = new CertificateReloader(config);
        threads = new ScheduledThreadPoolExecutor(THREADS, work -> {
            Thread thread = new Thread(work, "tls-" + config.port());
            thread.setDaemon(true);
            return thread;
        });
        var _ = threads.scheduleWithFixedDelay(reloader::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns whether plaintext connections are accepted too. */
    public boolean isOptional() {
        return config.optional();
    }

    /**
     * Adds TLS to an accepted connection. Must be called on the connection's event loop, before anything is read.
     *
     * @param rejectPlaintext called with the first byte if the client speaks plaintext although TLS is required; the
     *     received bytes are still passed on afterwards
     */
    public void accept(Channel channel, IntConsumer rejectPlaintext) {
        accept(channel, List.of(), rejectPlaintext);
    }

    /**
     * Like {@link #accept(Channel, IntConsumer)}, with application protocol negotiation (ALPN).
     *
     * @param channel the accepted connection
     * @param protocols the protocols to offer, most preferred first
     * @param rejectPlaintext called if the client speaks plaintext although TLS is required
     */
    public void accept(Channel channel, List<String> protocols, IntConsumer rejectPlaintext) {
        channel.pipeline().addFirst(HANDLER, new TlsDetector(this, protocols, rejectPlaintext));
    }

    /**
     * Adds TLS to an outbound connection and starts the handshake. Must be called on the connection's event loop.
     *
     * @param done called on the event loop with null on success, or with the failure, in which case the connection is
     *     closing
     */
    public void open(Channel channel, Consumer<@Nullable HandshakeFailure> done) {
        SslContext context = reloader.newest().client();
        if (context == null) {
            throw new IllegalStateException(config.port() + " does not support outgoing connections");
        }
        SslHandler handler = handler(context, channel, threads, HANDSHAKE_MILLIS_MAX);
        channel.pipeline().addFirst(HANDLER, handler);
        handler.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                attachPeerCertificate(handler, channel);
            }
            done.accept(handshake.isSuccess() ? null : new HandshakeFailure(handshake.cause()));
        });
    }

    /**
     * Creates the TLS handler that replaces {@link TlsDetector}. The time spent waiting for the first byte counts
     * toward the handshake timeout.
     */
    SslHandler serverHandler(Channel channel, List<String> protocols, long waitedMillis) {
        HandshakeTasks tasks = new HandshakeTasks(channel, threads);
        channel.pipeline().addBefore(HANDLER, null, tasks);
        SslHandler handler =
                handler(reloader.newest().server(), channel, tasks, Math.max(1, HANDSHAKE_MILLIS_MAX - waitedMillis));
        if (!protocols.isEmpty()) {
            SSLParameters parameters = handler.engine().getSSLParameters();
            parameters.setApplicationProtocols(protocols.toArray(String[]::new));
            handler.engine().setSSLParameters(parameters);
        }
        // Read the address now, because a closed connection no longer reports it.
        InetSocketAddress peer =
                channel.remoteAddress() instanceof InetSocketAddress address ? address : UNKNOWN_ADDRESS;
        handler.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                encrypted.increment();
                rejectRenegotiation(handler.engine());
                if (config.caFile() != null) {
                    attachPeerCertificate(handler, channel);
                }
            } else if (!HandshakeFailure.isDisconnect(handshake.cause())) {
                failed.increment();
                log.warn(
                        peer.getHostString(),
                        config.port() + ": rejected a connection from " + peer.getHostString() + ":" + peer.getPort()
                                + ": " + HandshakeFailure.reason(handshake.cause()));
            }
        });
        return handler;
    }

    /**
     * Prevents renegotiation, which exists only in TLS 1.2, by disabling all cipher suites. A client could
     * otherwise cause any number of handshakes, and change its certificate after it has been checked. The
     * JDK's own setting for rejecting it would affect the entire process.
     */
    private static void rejectRenegotiation(SSLEngine engine) {
        if (engine.getSession().getProtocol().equals("TLSv1.2")) {
            engine.setEnabledCipherSuites(new String[0]);
        }
    }

    private static SslHandler handler(SslContext context, Channel channel, Executor tasks, long millisMax) {
        SslHandler handler = context.newHandler(channel.alloc(), tasks);
        handler.setHandshakeTimeoutMillis(millisMax);
        return handler;
    }

    private void attachPeerCertificate(SslHandler handler, Channel channel) {
        try {
            PeerCertificate remote = PeerCertificate.of(
                    (X509Certificate) handler.engine().getSession().getPeerCertificates()[0]);
            new PeerCertificate(remote.names(), config.clientCertificates().authenticateUsers()).attachTo(channel);
        } catch (SSLPeerUnverifiedException none) {
            // The certificate is optional on some ports.
        }
    }

    void countPlaintext() {
        plain.increment();
    }

    /** Returns the port's name in logs and metrics. */
    public String name() {
        return config.port();
    }

    /** Returns when the certificate in use expires, or null if it is derived from the token and never does. */
    public @Nullable Instant expiry() {
        return config.isFromToken() ? null : reloader.expiry();
    }

    /** Returns the time until the certificate in use expires, which is negative once it has expired. */
    public Duration timeLeft() {
        return Duration.between(Instant.now(), reloader.expiry());
    }

    /** Returns the number of inbound connections whose handshake succeeded. */
    public long encrypted() {
        return encrypted.sum();
    }

    /** Returns the number of inbound plaintext connections, whether or not they were allowed. */
    public long plainText() {
        return plain.sum();
    }

    /** Returns the number of inbound connections whose handshake failed. */
    public long failed() {
        return failed.sum();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
