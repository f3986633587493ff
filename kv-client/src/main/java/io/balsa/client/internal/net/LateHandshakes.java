package io.balsa.client.internal.net;

import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The TLS handshakes with one endpoint that have outlasted the connect timeout. The next callers take over those that
 * succeed. Nobody waits for the others: behind a load balancer, their server may be hung. Confined to the event loop.
 */
final class LateHandshakes {
    /** The age at which an unused channel is closed. A server waits ten seconds for the first request. */
    private static final long KEPT_MILLIS = 8_000;

    private final List<TlsHandshake> unused = new ArrayList<>();

    void keep(TlsHandshake handshake) {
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

    /** Removes and returns a channel to the address whose handshake has succeeded. */
    Optional<Channel> take(SocketAddress address) {
        Optional<TlsHandshake> ready = unused.stream()
                .filter(late -> late.hasSucceeded() && late.channel().isActive() && late.ageMillis() < KEPT_MILLIS)
                .filter(late -> address.equals(late.channel().remoteAddress()))
                .findFirst();
        ready.ifPresent(unused::remove);
        return ready.map(TlsHandshake::claim);
    }
}
