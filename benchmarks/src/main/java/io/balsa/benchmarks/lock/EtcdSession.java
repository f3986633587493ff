package io.balsa.benchmarks.lock;

import io.balsa.benchmarks.load.Keys;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.support.Observers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** An etcd client that uses a separate lease for each election. */
final class EtcdSession implements Session {
    private final Client client;
    private final Duration ttl;

    EtcdSession(List<String> servers, Duration ttl) {
        this.client = Client.builder()
                .endpoints(servers.stream().map(server -> "http://" + server).toArray(String[]::new))
                .build();
        this.ttl = ttl;
    }

    @Override
    public CompletableFuture<?> campaign(String election) {
        ByteSequence name = ByteSequence.from(election, StandardCharsets.UTF_8);
        return client.getLeaseClient().grant(ttl.toSeconds()).thenCompose(lease -> {
            client.getLeaseClient().keepAlive(lease.getID(), Observers.observer(renewed -> {}));
            return client.getElectionClient().campaign(name, lease.getID(), name);
        });
    }

    @Override
    public Callable<?> renewal() throws Exception {
        long lease = client.getLeaseClient()
                .grant(ttl.toSeconds())
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .getID();
        return () -> client.getLeaseClient().keepAliveOnce(lease).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public long deleteKeys() throws Exception {
        ByteSequence prefix = ByteSequence.from(Keys.PREFIX, StandardCharsets.UTF_8);
        return client.getKVClient()
                .delete(prefix, DeleteOption.builder().isPrefix(true).build())
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .getDeleted();
    }

    @Override
    public void close() {
        client.close();
    }
}
