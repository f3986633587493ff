package io.balsa.benchmarks.fleet;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallInfo;
import io.balsa.client.CallObserver;
import io.balsa.client.Changes;
import io.balsa.client.ClientObserver;
import io.balsa.client.Held;
import io.balsa.client.LeaseLoss;
import io.balsa.client.Registration;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** An instance with a real Java client, against which {@link BalsaInstance} is checked. */
final class JavaInstance extends Instance {
    private final BalsaClient client;

    /** Whether the instance has a queue entry that it has not led with, so that a further one means a lost position. */
    private final AtomicBoolean isQueued = new AtomicBoolean();

    private volatile @Nullable Registration registration;
    private volatile long renewedAtNanos = NEVER;

    JavaInstance(int number, int elections, List<InetSocketAddress> servers) {
        super(number, elections);
        client = BalsaClient.builder()
                .endpoints(servers.stream()
                        .map(server -> Router.endpoint(server).url())
                        .toList())
                .observer(new Renewals())
                .build();
    }

    @Override
    void start() {
        Thread.startVirtualThread(() -> {
            var _ = client.watchAsync(Watched.prefix(CONFIG).initial(), new Configuration());
            client.elect(election, "instance-" + number, this::lead);
            registration = client.register(REGISTRY + number, "address", TTL);
        });
    }

    private void lead(Held held) {
        isQueued.set(false);
        leads = true;
        held.lost().join();
        loseCandidacy();
    }

    /** A waiting candidate does not show its lease, which is renewed with the registration's. */
    @Override
    void refresh() {
        Registration own = registration;
        registeredAtNanos = own != null && own.isConfirmed() ? renewedAtNanos : NEVER;
        campaigningAtNanos = leads || isQueued.get() ? registeredAtNanos : NEVER;
    }

    private final class Configuration implements WatchListener {
        @Override
        public void changed(Changes changes) {
            changes.changes().forEach(one -> one.now().ifPresent(now -> onWatchData(now.valueText())));
        }

        @Override
        public void progress(long revision) {
            watches = true;
        }

        @Override
        public void disconnected(String reason) {
            watches = false;
        }
    }

    /** Records when the last successful renewal began, and each lost registration or position. */
    private final class Renewals implements ClientObserver {
        @Override
        public CallObserver called(CallInfo call) {
            long startNanos = System.nanoTime();
            return new CallObserver() {
                @Override
                public void ended(@Nullable RuntimeException failure) {
                    if (failure == null && call.kind().equals("keepAlive")) {
                        renewedAtNanos = startNanos;
                    } else if (failure == null && call.kind().equals("lock") && isQueued.getAndSet(true)) {
                        lostLeases.incrementAndGet();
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
