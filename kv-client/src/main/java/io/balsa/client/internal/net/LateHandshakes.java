package io.balsa.client.internal.net;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Promise;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The TLS handshakes with one endpoint that have outlasted the connect timeout. The next callers take them over, because
 * new handshakes would only add to the work of a slow server. Confined to the event loop.
 */
final class LateHandshakes {
    /** The age at which an unused channel is closed. A server waits ten seconds for the first request. */
    private static final long KEPT_MILLIS = 8_000;

    private final List<TlsHandshake> unused = new ArrayList<>();

    /** When a handshake last succeeded in time. */
    private long promptAtNanos = System.nanoTime();

    /** Completes {@code result} with a new handshake's outcome. If that takes too long, fails it and keeps the handshake. */
    void awaitNew(TlsHandshake handshake, Promise<Channel> result, long waitMillis) {
        result.addListener(end -> promptAtNanos = end.isSuccess() ? System.nanoTime() : promptAtNanos);
        handshake.await(result, waitMillis, () -> keep(handshake));
    }

    private void keep(TlsHandshake handshake) {
        unused.add(handshake);
        Channel channel = handshake.channel();
        var _ = channel.eventLoop()
                .schedule(
                        () -> {
                            if (unused.remove(handshake)) {
                                var _ = channel.close();
                            }
                        },
                        KEPT_MILLIS - handshake.ageMillis(),
                        TimeUnit.MILLISECONDS);
    }

    /** Like {@link #awaitNew}, for a late handshake with the address. Returns false if a new one is the better choice. */
    boolean awaitLate(SocketAddress address, Promise<Channel> result, long waitMillis) {
        List<TlsHandshake> open = unused.stream()
                .filter(late -> late.channel().isActive() && late.ageMillis() < KEPT_MILLIS)
                .filter(late -> address.equals(late.channel().remoteAddress()))
                .toList();
        Optional<TlsHandshake> chosen =
                open.stream().filter(TlsHandshake::hasSucceeded).findFirst().or(() -> oldestUnlessHung(open));
        chosen.ifPresent(late -> {
            unused.remove(late);
            late.await(result, waitMillis, () -> keep(late));
        });
        return chosen.isPresent();
    }

    /**
     * Behind a load balancer, a handshake may have met a hung server, which a new one can avoid. That is likely if it is
     * the only late one, or if another has overtaken it.
     */
    private Optional<TlsHandshake> oldestUnlessHung(List<TlsHandshake> unfinished) {
        List<TlsHandshake> slow = unfinished.stream()
                .filter(late -> late.beganAfter(promptAtNanos))
                .toList();
        return slow.size() < 2 ? Optional.empty() : Optional.of(slow.getFirst());
    }
}
