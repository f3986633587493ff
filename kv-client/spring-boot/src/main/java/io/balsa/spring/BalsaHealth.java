package io.balsa.spring;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.ForbiddenException;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Up when the store answers this application: when a majority of the servers is there, and knows who asks. */
final class BalsaHealth extends AbstractHealthIndicator {
    /** Whether it exists does not matter. */
    private static final String KEY = "health";

    private final BalsaClient client;

    BalsaHealth(BalsaClient client) {
        super("Balsa health check failed");
        this.client = client;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        try {
            // The client may default to stale reads, which succeed without a majority.
            var unused = client.get(KEY, CallOption.consistency(Consistency.LINEARIZABLE));
        } catch (ForbiddenException answered) {
            // That key is none of its business, which took the same servers to say.
        }
        health.up();
    }
}
