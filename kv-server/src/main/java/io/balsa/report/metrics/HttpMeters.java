package io.balsa.report.metrics;

import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/** Metrics of client connections and requests. */
final class HttpMeters {
    private final Meters meters;

    HttpMeters(Meters meters) {
        this.meters = meters;
    }

    void registerGauges(IntSupplier connections, IntSupplier requests, LongSupplier bytes) {
        meters.gauge(
                "balsa.http.connections", "Open client connections", null, connections::getAsInt, Integer::doubleValue);
        meters.gauge(
                "balsa.http.in.flight.requests",
                "HTTP requests in progress",
                null,
                requests::getAsInt,
                Integer::doubleValue);
        meters.gauge(
                "balsa.http.in.flight",
                "Total body size of the HTTP requests in progress",
                "bytes",
                bytes::getAsLong,
                Long::doubleValue);
    }

    void registerConnectionLimit(int limit, LongSupplier refused) {
        meters.gauge(
                "balsa.http.connections.limit", "Limit on client connections", null, () -> limit, Integer::doubleValue);
        meters.total(
                "balsa.http.connections.refused",
                "Client connections refused at the limit of the server or of their address",
                null,
                refused::getAsLong,
                Long::doubleValue);
    }

    HttpTimer timer(String method, String route) {
        return new HttpTimer(status -> meters.timer(
                "balsa.http.requests",
                "HTTP request latency, from receiving the headers to sending the response",
                Meters.REQUEST_BUCKETS,
                "method",
                method,
                "route",
                route,
                "status",
                Integer.toString(status)));
    }
}
