package io.balsa.client.internal.watch;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.routing.SilenceProbe;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Reads one connection of a watch, and ends it if it is dead. Silence alone does not show that, because all servers may be
 * slow. It does once a request that was sent after a heartbeat was due has had its response. Thread-safe.
 */
final class StreamReader {
    /** Three of the server's heartbeats. */
    private static final Duration SILENCE = Duration.ofMillis(4_500);

    /** Two of them. */
    private static final Duration HEARTBEAT_DUE = Duration.ofSeconds(3);

    /** The silence after which the stream ends even if no server responds. */
    static final Duration SILENCE_MAX = Duration.ofSeconds(15);

    final Endpoint server;
    private final HttpTransport.Stream stream;
    private final Watches watches;

    // Guarded by this.
    private CompletableFuture<?> watchedRead = CompletableFuture.completedFuture(true);
    private long readAtNanos;
    private boolean isCheckArmed;

    StreamReader(Endpoint server, HttpTransport.Request request, Watches watches) {
        this.server = server;
        this.stream = watches.transport.stream(server, request);
        this.watches = watches;
    }

    /** Reads the next part. Without heartbeats, only {@link Watches#IDLE_TIMEOUT} applies. */
    synchronized CompletableFuture<HttpTransport.Part> read(boolean expectsHeartbeats) {
        CompletableFuture<HttpTransport.Part> read =
                stream.read(expectsHeartbeats ? SILENCE_MAX : Watches.IDLE_TIMEOUT, watches.timer);
        readAtNanos = watches.timer.nanoTime();
        if (expectsHeartbeats) {
            watchedRead = read;
            checkIn(SILENCE);
        }
        return read;
    }

    /** Returns the time since the last read began. */
    synchronized Duration silence() {
        return Duration.ofNanos(watches.timer.nanoTime() - readAtNanos);
    }

    // Guarded by this.
    private void checkIn(Duration time) {
        if (!isCheckArmed) {
            watches.timer.arm(time, this::check);
            isCheckArmed = true;
        }
    }

    private void check() {
        synchronized (this) {
            isCheckArmed = false;
            Duration left = SILENCE.minus(silence());
            if (watchedRead.isDone() || endIfDead()) {
                return;
            }
            checkIn(left.isPositive() ? left : SilenceProbe.INTERVAL);
            if (left.isPositive()) {
                return;
            }
        }
        watches.silenceProbe.probe(server, this::endIfDead);
    }

    private synchronized boolean endIfDead() {
        boolean isDead = !watchedRead.isDone()
                && silence().compareTo(SILENCE) >= 0
                && watches.endpoints.hasAnsweredAfter(readAtNanos + HEARTBEAT_DUE.toNanos());
        if (isDead) {
            stream.timeOut(silence());
        }
        return isDead;
    }

    void close() {
        stream.close();
    }
}
