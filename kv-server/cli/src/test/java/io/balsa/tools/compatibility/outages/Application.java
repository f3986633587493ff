package io.balsa.tools.compatibility.outages;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import io.balsa.client.Registration;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An application with one Java client. */
final class Application implements AutoCloseable {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final BalsaClient client;
    private final Set<String> contacted = ConcurrentHashMap.newKeySet();
    private Predicate<String> isConfirmed = key -> false;

    /** Creates a client with the default settings, apart from the deadline if there is one. */
    Application(List<String> endpoints, @Nullable Duration deadline) {
        ClientBuilder builder = BalsaClient.builder().endpoints(endpoints).observer(new ClientObserver() {
            @Override
            public void connected(String server) {
                contacted.add(server);
            }
        });
        client = (deadline == null ? builder : builder.deadline(deadline)).build();
    }

    /**
     * Opens a cache of {@code config/}, registers a key under {@code services/}, and joins the election {@code leader}, each
     * after the prefix.
     *
     * @param onTerm receives the fencing token of each term as leader, and the {@code isAlive} of its lease
     */
    void becomeInstance(String prefix, String name, BiConsumer<Long, BooleanSupplier> onTerm) {
        CachedPrefix cache = client.cached(prefix + "config/", CallOption.deadline(LONG));
        Registration registration = client.register(prefix + "services/" + name, name);
        isConfirmed = key -> registration.isConfirmed() && cache.get(key).isPresent();
        client.elect(prefix + "leader", name, held -> {
            onTerm.accept(held.fence(), held::isAlive);
            new CountDownLatch(1).await();
        });
    }

    /** Returns whether the instance's registration is confirmed, and its cache contains the key. */
    boolean isConfirmed(String key) {
        return isConfirmed.test(key);
    }

    /** Calls {@code acquire} or {@code tryAcquire}, and releases the lock. Returns false if the call throws. */
    boolean attempt(String name, Duration ttl, boolean waits) {
        DistributedLock lock = client.lock(name).ttl(ttl);
        try {
            if (waits) {
                lock.acquire(Duration.ofSeconds(1)).close();
            } else {
                lock.tryAcquire().ifPresent(Held::close);
            }
            return true;
        } catch (BalsaException failed) {
            return false;
        }
    }

    /** Waits for a lock and keeps it. The result is the {@code isAlive} of its lease. */
    CompletableFuture<BooleanSupplier> acquire(String lock, Duration ttl) {
        return client.lock(lock).ttl(ttl).acquireAsync(LONG).thenApply(held -> held::isAlive);
    }

    void put(String key) {
        client.put(key, "");
    }

    /** Returns the addresses to which the client has connected. */
    Set<String> contacted() {
        return contacted;
    }

    @Override
    public void close() {
        client.close();
    }
}
