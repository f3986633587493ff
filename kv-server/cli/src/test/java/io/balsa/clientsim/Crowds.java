package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.DistributedReadWriteLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Many users of one cache or lock, whose cost must not grow faster than their work. */
final class Crowds {
    private static final int LISTENERS = 400;
    private static final int READERS = 20;

    private Crowds() {}

    static void ofListeners(World world) {
        world.log("a crowd of listeners");
        BalsaClient client = world.clients.get(0);
        String key = world.prefix + "crowd";
        long before = World.clientThreads();
        world.finish(List.of(world.start(() -> {
            try (CachedPrefix cache = client.cached(key, CallOption.deadline(World.TTL))) {
                CountDownLatch notified = new CountDownLatch(LISTENERS);
                for (int i = 0; i < LISTENERS; i++) {
                    cache.onChange(changes -> cache.get(key).ifPresent(found -> notified.countDown()));
                }
                client.put(key, "");
                notified.await();
            }
        })));
        long started = World.clientThreads() - before;
        world.check(started < LISTENERS / 4, Property.BOUNDED_THREADS, started + " for " + LISTENERS + " listeners");
    }

    static void ofReaders(World world) {
        world.log("a crowd of readers");
        AtomicInteger polls = new AtomicInteger();
        world.network.tap = (request, server) -> {
            if (request.method().equals("GET") && request.target().contains("crowd") && !Network.isStream(request)) {
                polls.incrementAndGet();
            }
        };
        world.network.latencyMillis = 75;
        DistributedReadWriteLock lock =
                world.clients.get(0).readWriteLock(world.prefix + "crowd").ttl(World.TTL);
        long begin = world.time.millis();
        world.finish(Stream.<Future<?>>generate(
                        () -> world.start(() -> lock.acquireRead(Duration.ZERO).close()))
                .limit(READERS)
                .toList());
        world.network.latencyMillis = 0;
        world.time.run(200);
        long seconds = (world.time.millis() - begin) / 1_000;
        world.check(
                polls.get() <= READERS * (5 + seconds / 2),
                Property.BOUNDED_REQUESTS,
                polls + " polls in " + seconds + " s");
    }
}
