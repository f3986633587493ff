package io.balsa.benchmarks.holds;

import static io.balsa.benchmarks.store.StoreClient.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Observers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Uses jetcd, with one lease for everything. A registration is a plain put, which nothing restores. */
final class EtcdRecipes implements Recipes {
    private final Client client;
    private final String url;
    private final long lease;

    EtcdRecipes(String server, Duration ttl) throws Exception {
        url = "http://" + server;
        client = Client.builder().endpoints(url).build();
        lease = client.getLeaseClient().grant(ttl.toSeconds()).get().getID();
        client.getLeaseClient().keepAlive(lease, Observers.observer(renewed -> {}));
    }

    @Override
    public CompletableFuture<?> register(String key) {
        return client.getKVClient()
                .put(
                        bytes(key),
                        bytes(VALUE),
                        PutOption.builder().withLeaseId(lease).build());
    }

    @Override
    public CompletableFuture<?> lock(String name) {
        return client.getLockClient().lock(bytes(name), lease);
    }

    @Override
    public CompletableFuture<?> campaign(String name) {
        return client.getElectionClient().campaign(bytes(name), lease, bytes(VALUE));
    }

    @Override
    public long count(Hold hold) throws Exception {
        GetOption option =
                GetOption.builder().isPrefix(true).withCountOnly(true).build();
        return client.getKVClient()
                .get(bytes(hold.directory() + "/"), option)
                .get()
                .getCount();
    }

    @Override
    public long logIndex() throws Exception {
        return await(client.getMaintenanceClient().statusMember(url)).getRaftIndex();
    }

    @Override
    public void leave() throws Exception {
        client.getLeaseClient().revoke(lease).get();
        client.close();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }
}
