package io.balsa.tools.compatibility.outages;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClientObserver;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls the client that {@link ClientBuild} has loaded it with, so it must also work with the API of 0.8.0. */
public final class ClientApplication implements Application {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final BalsaClient client;
    private final Set<String> contacted = ConcurrentHashMap.newKeySet();
    private Predicate<String> isConfirmed = key -> false;

    /** Creates a client with the default settings, apart from the deadline if there is one. */
    public ClientApplication(List<String> endpoints, @Nullable Duration deadline) {
        ClientBuilder builder = BalsaClient.builder().endpoints(endpoints).observer(new ClientObserver() {
            @Override
            public void connected(String server) {
                contacted.add(server);
            }
        });
        client = (deadline == null ? builder : builder.deadline(deadline)).build();
    }

    @Override
    public void becomeInstance(String prefix, String name, BiConsumer<Long, BooleanSupplier> onTerm) {
        CachedPrefix cache = client.cached(prefix + "config/", CallOption.deadline(LONG));
        BooleanSupplier isRegistered = register(prefix + "services/" + name, name);
        isConfirmed = key -> isRegistered.getAsBoolean() && cache.get(key).isPresent();
        client.elect(prefix + "leader", name, held -> {
            onTerm.accept(held.fence(), held::isAlive);
            new CountDownLatch(1).await();
        });
    }

    private BooleanSupplier register(String key, String value) {
        if (Stream.of(BalsaClient.class.getMethods())
                .anyMatch(method -> method.getName().equals("register"))) {
            return client.register(key, value)::isConfirmed;
        }
        // The recipe in the manual of 0.8.0.
        AtomicReference<BooleanSupplier> isWritten = new AtomicReference<>(() -> false);
        client.elect(key, value, held -> {
            client.put(key, value, CallOption.lease(held));
            isWritten.set(held::isAlive);
            new CountDownLatch(1).await();
        });
        return () -> Objects.requireNonNull(isWritten.get()).getAsBoolean();
    }

    @Override
    public boolean isConfirmed(String key) {
        return isConfirmed.test(key);
    }

    @Override
    public boolean attempt(String name, Duration ttl, boolean waits) {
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

    @Override
    public CompletableFuture<BooleanSupplier> acquire(String lock, Duration ttl) {
        return client.lock(lock).ttl(ttl).acquireAsync(LONG).thenApply(held -> held::isAlive);
    }

    @Override
    public void put(String key) {
        client.put(key, "");
    }

    @Override
    public Set<String> contacted() {
        return contacted;
    }

    @Override
    public void close() {
        client.close();
    }
}
