package io.balsa.benchmarks.driver;

import io.balsa.benchmarks.cluster.Address;
import java.time.Duration;
import java.util.List;

/**
 * The servers that a driver connects to, and its timeouts.
 *
 * @param all the whole cluster
 * @param preferred where to send operations: only the leader, or every server if servers will fail
 * @param sessionTimeout the session timeout, for clients that have sessions
 * @param deadline the timeout of an operation, for clients that support one
 */
public record Route(List<Address> all, List<Address> preferred, Duration sessionTimeout, Duration deadline) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    public static Route toLeader(List<Address> all, int leader) {
        return new Route(all, List.of(all.get(leader)), TIMEOUT, TIMEOUT);
    }

    public static Route throughFailures(List<Address> all, Duration sessionTimeout, Duration deadline) {
        return new Route(all, all, sessionTimeout, deadline);
    }

    /** Returns the server after the preferred one. */
    Address follower() {
        return all.get((all.indexOf(preferred.getFirst()) + 1) % all.size());
    }
}
