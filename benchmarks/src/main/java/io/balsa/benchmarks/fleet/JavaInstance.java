package io.balsa.benchmarks.fleet;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallInfo;
import io.balsa.client.CallObserver;
import io.balsa.client.ClientObserver;
import io.balsa.client.Held;
import io.balsa.client.LeaseLoss;
import io.balsa.client.Registration;
import io.balsa.client.Watched;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An instance with a real Java client, against which {@link BalsaInstance} is checked. */
final class JavaInstance extends Instance {
    private final BalsaClient client;
    private volatile @Nullable Registration registration;
    private volatile long renewedAtNanos = NEVER;

    JavaInstance(int number, int elections, List<InetSocketAddress> servers) {
        super(number, elections);
        client = BalsaClient.builder()
                .endpoints(servers.stream()
                        .map(server -> "http://" + server.getAddress().getHostAddress() + ":" + server.getPort())
                        .toList())
                .observer(new Renewals())
                .build();
    }

    @Override
    void start() {
        new Thread(this::run, "instance-" + number).start();
    }

    private void run() {
        client.watch(
                Watched.prefix(CONFIG).initial(),
                changes -> changes.changes().forEach(one -> one.now().ifPresent(now -> onWatchData(now.valueText()))));
        watches = true;
        client.elect(election, "instance-" + number, this::lead);
        registration = client.register(REGISTRY + number, "address", TTL);
    }

    private void lead(Held held) {
        leads = true;
        held.lost().join();
        loseCandidacy();
    }

    /** A waiting candidate does not show its lease, so the latest renewal stands for both. */
    @Override
    void refresh() {
        Registration own = registration;
        registeredAtNanos = own != null && own.isConfirmed() ? renewedAtNanos : NEVER;
        campaigningAtNanos = registeredAtNanos;
    }

    /** Records when the last successful renewal began, and each loss of the registration's lease. */
    private final class Renewals implements ClientObserver {
        @Override
        public CallObserver called(CallInfo call) {
            long startNanos = System.nanoTime();
            return new CallObserver() {
                @Override
                public void ended(@Nullable RuntimeException failure) {
                    if (failure == null && call.kind().equals("keepAlive")) {
                        renewedAtNanos = startNanos;
                    }
                }
            };
        }

        @Override
        public void lost(LeaseLoss loss) {
            lostLeases.addAndGet(loss.kind() == LeaseLoss.Kind.LEASE ? 1 : 0);
        }
    }
}
