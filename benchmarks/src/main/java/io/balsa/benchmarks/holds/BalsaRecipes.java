package io.balsa.benchmarks.holds;

import io.balsa.client.BalsaClient;
import io.balsa.client.Held;
import io.balsa.client.ListQuery;
import io.balsa.client.LockPage;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Uses only methods that the client of release 0.10.0 has too. */
final class BalsaRecipes implements Recipes {
    private static final Duration WAIT = Duration.ofHours(1);

    private final BalsaClient client;
    private final String leader;
    private final Duration ttl;
    private final Queue<Held> locks = new ConcurrentLinkedQueue<>();

    BalsaRecipes(List<String> servers, Duration ttl) {
        List<String> urls = servers.stream().map(server -> "http://" + server).toList();
        this.client = BalsaClient.builder().endpoints(urls).build();
        this.leader = urls.getFirst();
        this.ttl = ttl;
    }

    @Override
    public CompletableFuture<?> register(String key) {
        return CompletableFuture.completedFuture(client.register(relative(key), VALUE, ttl));
    }

    @Override
    public CompletableFuture<?> lock(String name) {
        return client.lock(relative(name)).ttl(ttl).acquireAsync(WAIT).thenAccept(locks::add);
    }

    @Override
    public CompletableFuture<?> campaign(String name) {
        CompletableFuture<Held> leads = new CompletableFuture<>();
        var _ = client.lock(relative(name)).ttl(ttl).elect(held -> {
            leads.complete(held);
            held.lost().get();
        });
        return leads;
    }

    @Override
    public long count(Hold hold) {
        String prefix = relative(hold.directory()) + "/";
        if (hold == Hold.REGISTRATIONS) {
            return client.count(ListQuery.prefix(prefix)).keys();
        }
        long count = 0;
        String cursor = null;
        do {
            LockPage page = client.listLocks(prefix, cursor);
            count += page.items().stream()
                    .mapToLong(lock -> 1 + lock.queue().size())
                    .sum();
            cursor = page.cursor();
        } while (cursor != null);
        return count;
    }

    @Override
    public long logIndex() {
        return client.status(leader).commitIndex();
    }

    @Override
    public void leave() {
        locks.forEach(Held::close);
        client.close();
    }

    private static String relative(String path) {
        return path.substring(1);
    }
}
