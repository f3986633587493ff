package io.balsa.port.http.admin;

import io.balsa.port.http.server.Accept;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.report.metrics.Metrics;

/** {@code /metrics}, for Prometheus. */
public final class MetricsService implements Service {
    private static final String OPEN_METRICS = "application/openmetrics-text";

    private final Metrics metrics;

    public MetricsService(Metrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public void register(Routes routes) {
        routes.get("/metrics", this::scrape).requires(RoutePermission.VIEW).servedWhileStopping();
    }

    private void scrape(Exchange exchange) {
        boolean open = Accept.prefers(exchange.head().accept(), OPEN_METRICS, "text/plain");
        exchange.response().dependsOnAccept();
        exchange.runBlocking(
                () -> metrics.scrape(open ? OPEN_METRICS : null),
                scraped -> exchange.response().send(200, scraped.contentType(), scraped.text()));
    }
}
