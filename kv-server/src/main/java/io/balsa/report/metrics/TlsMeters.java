package io.balsa.report.metrics;

import java.util.function.LongSupplier;

/** Metrics of a port's TLS certificate and handshakes. */
final class TlsMeters {
    private TlsMeters() {}

    static void register(
            Meters meters,
            String port,
            LongSupplier secondsLeft,
            LongSupplier encrypted,
            LongSupplier plain,
            LongSupplier failed) {
        meters.gauge(
                "balsa.tls.certificate.expiry",
                "Time until the current TLS certificate expires; negative if it has expired",
                "seconds",
                secondsLeft::getAsLong,
                Long::doubleValue,
                "port",
                port);
        connections(meters, port, "encrypted", encrypted);
        connections(meters, port, "plain", plain);
        connections(meters, port, "failed", failed);
    }

    private static void connections(Meters meters, String port, String kind, LongSupplier count) {
        meters.total(
                "balsa.tls.connections",
                "Connections accepted on a TLS port, by kind: encrypted, plain (no TLS) or failed (handshake error)",
                null,
                count::getAsLong,
                Long::doubleValue,
                "port",
                port,
                "kind",
                kind);
    }
}
