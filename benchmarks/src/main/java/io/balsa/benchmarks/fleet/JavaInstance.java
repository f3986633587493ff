package io.balsa.benchmarks.fleet;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.Lease;
import io.balsa.client.Watched;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An instance with a real Java client, against which {@link BalsaInstance} is checked. */
final class JavaInstance extends Instance {
    private static final Duration TRUSTED = TTL.multipliedBy(2).dividedBy(3);

    private final BalsaClient client;
    private volatile @Nullable Lease registration;

    JavaInstance(int number, int elections, List<InetSocketAddress> servers) {
        super(number, elections);
        client = BalsaClient.builder()
                .endpoints(servers.stream()
                        .map(server -> "http://" + server.getAddress().getHostAddress() + ":" + server.getPort())
                        .toList())
                .build();
    }

    @Override
    void start() {
        new Thread(this::run, "instance-" + number).start();
    }

    private void run() {
        client.watch(
                Watched.prefix(CONFIG),
                changes -> changes.changes().forEach(one -> one.now().ifPresent(now -> onWatchData(now.valueText()))));
        watches = true;
        client.elect(election, "instance-" + number, this::lead);
        while (true) {
            try (Lease lease = client.lease(TTL)) {
                client.put(REGISTRY + number, "address", CallOption.lease(lease));
                registration = lease;
                lease.lost().join();
                lostLeases.incrementAndGet();
            } catch (BalsaException unavailable) {
                registration = null;
            }
        }
    }

    private void lead(Held held) {
        leads = true;
        held.lost().join();
        loseCandidacy();
    }

    /** A waiting candidate does not show its lease, so the registration's stands for both. */
    @Override
    void refresh() {
        Lease lease = registration;
        registeredAtNanos = lease == null || !lease.isAlive()
                ? NEVER
                : System.nanoTime() - TRUSTED.minus(lease.remaining()).toNanos();
        campaigningAtNanos = registeredAtNanos;
    }
}
