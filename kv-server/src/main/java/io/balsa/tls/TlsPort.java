package io.balsa.tls;

import io.balsa.logging.QuietLog;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** TLS of one port, for the connections that it accepts and those that it opens. Thread-safe. */
public final class TlsPort implements AutoCloseable {
    static final int HANDSHAKE_MILLIS_MAX = 5_000;
    static final String HANDLER = "tls";

    /** A client that was gone when it was asked for its address. */
    private static final InetSocketAddress NOBODY = InetSocketAddress.createUnresolved("somebody", 0);

    private static final int LOOK_MILLIS = 2_000;
    private static final int THREADS = 2;

    private final TlsConfig config;
    private final CertificateReloader renewal;
    private final QuietLog log = new QuietLog(LoggerFactory.getLogger(TlsPort.class));
    private final ScheduledThreadPoolExecutor threads;
    private final LongAdder encrypted = new LongAdder();
    private final LongAdder plain = new LongAdder();
    private final LongAdder failed = new LongAdder();

    /** Reads the files, and again every two seconds. Throws an IOException that names the file and the cause when they cannot be used. */
    public TlsPort(TlsConfig config) throws IOException {
        this.config = config;
        renewal = new CertificateReloader(config);
        threads = new ScheduledThreadPoolExecutor(THREADS, work -> {
            Thread thread = new Thread(work, "tls-" + config.port());
            thread.setDaemon(true);
            return thread;
        });
        var unused = threads.scheduleWithFixedDelay(renewal::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Plain text is taken, too. */
    public boolean isOptional() {
        return config.optional();
    }

    /**
     * Puts TLS in front of an accepted connection of which nothing was read yet. On its event loop.
     *
     * @param refusePlain called when it speaks plain text and must not, before what it sends is passed on all the same
     */
    public void accept(Channel channel, Runnable refusePlain) {
        accept(channel, List.of(), refusePlain);
    }

    /**
     * Like {@link #accept(Channel, Runnable)}, with application protocol negotiation (ALPN).
     *
     * @param channel the accepted connection
     * @param protocols the protocols to offer, most preferred first
     * @param refusePlain called if the client speaks plaintext although TLS is required
     */
    public void accept(Channel channel, List<String> protocols, Runnable refusePlain) {
        channel.pipeline().addFirst(HANDLER, new TlsDetector(this, protocols, refusePlain));
    }

    /**
     * Puts TLS in front of a connection that was opened, and shakes hands. On its event loop.
     *
     * @param done called there with null when they have, or else with why not; then the connection is closing
     */
    public void open(Channel channel, Consumer<@Nullable HandshakeFailure> done) {
        SslContext context = renewal.newest().client();
        if (context == null) {
            throw new IllegalStateException(config.port() + " does not support outgoing connections");
        }
        SslHandler handler = handler(context, channel, HANDSHAKE_MILLIS_MAX);
        channel.pipeline().addFirst(HANDLER, handler);
        handler.handshakeFuture().addListener(shaken -> {
            if (shaken.isSuccess()) {
                keepPeer(handler, channel);
            }
            done.accept(shaken.isSuccess() ? null : new HandshakeFailure(shaken.cause()));
        });
    }

    /** Takes the place of {@link TlsDetector}, which has waited for so long. */
    SslHandler accepting(Channel channel, List<String> protocols, long waitedMillis) {
        SslHandler handler =
                handler(renewal.newest().server(), channel, Math.max(1, HANDSHAKE_MILLIS_MAX - waitedMillis));
        if (!protocols.isEmpty()) {
            SSLParameters parameters = handler.engine().getSSLParameters();
            parameters.setApplicationProtocols(protocols.toArray(String[]::new));
            handler.engine().setSSLParameters(parameters);
        }
        // Asked for now: a connection that is closed does not tell.
        InetSocketAddress peer = channel.remoteAddress() instanceof InetSocketAddress address ? address : NOBODY;
        handler.handshakeFuture().addListener(shaken -> {
            if (shaken.isSuccess()) {
                encrypted.increment();
                rejectRenegotiation(handler.engine());
                if (config.authorities() != null) {
                    keepPeer(handler, channel);
                }
            } else {
                failed.increment();
                log.warn(
                        peer.getHostString(),
                        config.port() + ": rejected a connection from " + peer.getHostString() + ":" + peer.getPort()
                                + ": " + HandshakeFailure.reason(shaken.cause()));
            }
        });
        return handler;
    }

    /**
     * Makes a second handshake fail, for want of a cipher suite. Only TLS 1.2 has one. Its threads would not notice that
     * the connection moves to another event loop meanwhile. The JDK's own switch would affect the entire process.
     */
    private static void rejectRenegotiation(SSLEngine engine) {
        if (engine.getSession().getProtocol().equals("TLSv1.2")) {
            engine.setEnabledCipherSuites(new String[0]);
        }
    }

    private SslHandler handler(SslContext context, Channel channel, long millisMax) {
        SslHandler handler = context.newHandler(channel.alloc(), threads);
        handler.setHandshakeTimeoutMillis(millisMax);
        return handler;
    }

    private static void keepPeer(SslHandler handler, Channel channel) {
        try {
            PeerCertificate.of((X509Certificate) handler.engine().getSession().getPeerCertificates()[0])
                    .keepOn(channel);
        } catch (SSLPeerUnverifiedException none) {
            // It may have none.
        }
    }

    /** A connection speaks plain text. */
    void plain() {
        plain.increment();
    }

    /** As in the metrics. */
    public String name() {
        return config.port();
    }

    /** Returns when the certificate in use expires. */
    public Instant expiry() {
        return renewal.end();
    }

    /** Until the certificate in use expires; negative afterwards. */
    public Duration timeLeft() {
        return Duration.between(Instant.now(), renewal.end());
    }

    /** Accepted connections whose handshakes have succeeded. */
    public long encrypted() {
        return encrypted.sum();
    }

    /** Accepted connections that spoke plain text, whether they were allowed to or not. */
    public long plainText() {
        return plain.sum();
    }

    /** Accepted connections whose handshakes have failed. */
    public long failed() {
        return failed.sum();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
