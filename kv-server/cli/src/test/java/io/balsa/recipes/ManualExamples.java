package io.balsa.recipes;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.Codec;
import io.balsa.client.DistributedLock;
import io.balsa.client.HealthCheck;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.LeaderElection;
import io.balsa.client.PutResult;
import io.balsa.client.Registration;
import io.balsa.client.TypedCache;
import io.balsa.client.TypedValue;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** An application made of the documentation's examples. Each is marked with the files that must contain it. */
final class ManualExamples {
    /** The fencing token with which a job last ran. */
    final AtomicLong lastFence = new AtomicLong();
    /** Increases when the database stops or starts. It is running while the number is even. */
    final AtomicInteger databaseEpoch = new AtomicInteger();

    final List<String> painted = new CopyOnWriteArrayList<>();

    private final BalsaClient client;
    private final DataSource dataSource = fake(DataSource.class, this::connect);

    ManualExamples(BalsaClient client) {
        this.client = client;
    }

    LeaderElection leaderLoop() {
        // Example in java.md LeaderElection.java
        LeaderElection election = client.elect("scheduler", "10.0.0.7:8080", held -> {
            while (held.isAlive()) {
                runDueJobs(held);
            }
        });
        // End
        return election;
    }

    LeaderElection healthCheck() {
        // Example in leader-election.md HealthCheck.java
        HealthCheck check = HealthCheck.of(() -> {
            try (Connection connection = dataSource.getConnection()) {
                return connection.isValid(1);
            }
        });
        LeaderElection election = client.elect("scheduler", "10.0.0.7:8080", check, held -> work(held));
        // End
        return election;
    }

    void preferredCandidate(String address, boolean isPreferred) {
        // Example in leader-election.md
        DistributedLock preferred = client.lock("scheduler/preferred").value(address);
        HealthCheck check = HealthCheck.of(
                () -> isHealthy() && (isPreferred || preferred.holder().isEmpty()));
        if (isPreferred) {
            preferred.elect(check, held -> Thread.sleep(Long.MAX_VALUE));
        }
        client.elect("scheduler", address, check, held -> work(held));
        // End
    }

    Supplier<String> cache() {
        // Example in java.md
        TypedCache<String> config = client.typed(Codec.text()).cached("app/");
        Supplier<String> color =
                () -> config.get("app/color").map(TypedValue::value).orElse("gray");
        config.onChange((revision, changes) -> repaint(color.get()));
        // End
        return color;
    }

    private void repaint(String color) {
        painted.add(color);
    }

    Registration register(String address) {
        // Example in java.md
        Registration registration = client.register("services/orders/" + address, address);
        // End
        return registration;
    }

    Supplier<List<String>> discover() {
        // Example in java.md
        CachedPrefix orders = client.cached("services/orders/");
        Supplier<List<String>> addresses = () ->
                orders.snapshot().values().stream().map(KeyValue::valueText).toList();
        // End
        return addresses;
    }

    void bulkWrite(Map<String, String> entries) {
        // Example in java.md
        Queue<CompletableFuture<PutResult>> pending = new ArrayDeque<>();
        entries.forEach((key, value) -> {
            if (pending.size() == 1_000) {
                pending.remove().join(); // throws if that write failed
            }
            pending.add(client.putAsync(key, value));
        });
        pending.forEach(CompletableFuture::join);
        // End
    }

    /** Ignores interrupts, as many jobs do. */
    private void runDueJobs(Held held) {
        var _ = Thread.interrupted();
        lastFence.set(held.fence());
        LockSupport.parkNanos(10_000_000);
    }

    private void work(Held held) throws InterruptedException {
        lastFence.set(held.fence());
        new CountDownLatch(1).await();
    }

    private boolean isHealthy() {
        return databaseEpoch.get() % 2 == 0;
    }

    /** Opens a connection that, like a real one, stays invalid after the database has restarted. */
    private Connection connect() throws SQLException {
        int opened = databaseEpoch.get();
        if (!isHealthy()) {
            throw new SQLException("connection refused");
        }
        return fake(Connection.class, () -> databaseEpoch.get() == opened);
    }

    private static <T> T fake(Class<T> type, Callable<?> everyMethod) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> everyMethod.call()));
    }
}
