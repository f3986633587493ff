package io.balsa.report.metrics;

import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Metrics of the traffic between servers. */
final class TransportMeters {
    private final Meters meters;
    private final Supplier<TransportTotals> totals;

    private TransportMeters(Meters meters, Supplier<TransportTotals> totals) {
        this.meters = meters;
        this.totals = totals;
    }

    static void register(Meters meters, Supplier<TransportTotals> totals) {
        TransportMeters all = new TransportMeters(meters, totals);
        all.total("sent.messages", "Messages sent to peers", null, TransportTotals::messagesSent);
        all.total("sent", "Bytes sent to peers", "bytes", TransportTotals::bytesSent);
        all.total("received.messages", "Messages received from peers", null, TransportTotals::messagesReceived);
        all.total("received", "Bytes received from peers", "bytes", TransportTotals::bytesReceived);
        all.total(
                "dropped.messages",
                "Messages dropped because a peer was unreachable or too slow",
                null,
                TransportTotals::messagesDropped);
        all.total("connects", "Connections to peers established", null, TransportTotals::connects);
        all.total("losses", "Connections to peers lost", null, TransportTotals::losses);
        all.total("refusals", "Peer connections rejected", null, TransportTotals::refusals);
        meters.gauge(
                "balsa.transport.peers.connected",
                "Peers that this server is connected to",
                null,
                totals,
                TransportTotals::peersConnected);
    }

    private void total(
            String name, String description, @Nullable String unit, ToDoubleFunction<TransportTotals> value) {
        meters.total("balsa.transport." + name, description, unit, totals, value);
    }
}
