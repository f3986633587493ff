package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.DistributedLock;
import io.balsa.client.FenceLostException;
import io.balsa.client.Held;
import io.balsa.client.UnknownOutcomeException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** An election whose leader is asked to step down during the faults, and then takes a second to stop. */
final class PlannedMove implements Workload {
    /** The first renewal, which tells the leader of the request, comes at about the end of the faults. */
    private static final Duration TTL = World.TTL.dividedBy(2);

    private final World world;
    private final BooleanSupplier hasRestored;
    private final CompletableFuture<Held> first = new CompletableFuture<>();
    private final CountDownLatch moved = new CountDownLatch(1);
    private final AtomicInteger working = new AtomicInteger();
    private volatile boolean isRequested;

    /** Exempt, by "Another cluster" in the client's guide: a restore ends every leadership. */
    PlannedMove(World world, BooleanSupplier hasRestored) {
        this.world = world;
        this.hasRestored = hasRestored;
    }

    private DistributedLock lock(BalsaClient client) {
        return client.lock(world.prefix + "moved").ttl(TTL);
    }

    @Override
    public void open(BalsaClient client) {
        lock(client).elect(this::lead);
        first.join();
    }

    private void lead(Held held) throws InterruptedException {
        world.check(
                working.incrementAndGet() == 1 || hasRestored.getAsBoolean(),
                Property.EXCLUSION,
                held + " began before its predecessor had stopped");
        boolean isFirst = first.complete(held);
        if (!isFirst) {
            moved.countDown();
        }
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException asked) {
            if (isFirst && !held.lost().isDone()) {
                CompletableFuture<Boolean> stopped = new CompletableFuture<>();
                world.time.clock.arm(Duration.ofSeconds(1), () -> stopped.complete(true));
                stopped.join();
            }
        } finally {
            working.decrementAndGet();
        }
    }

    /** Repeats the request until it is in force, while the faults lose and repeat messages. */
    @Override
    public void step(BalsaClient client, Random random) throws InterruptedException {
        world.time.pause(random.nextInt(2_000));
        if (isRequested || hasRestored.getAsBoolean()) {
            return;
        }
        try {
            lock(client).requestStepDown(first.join().fence(), Duration.ZERO);
        } catch (FenceLostException alreadyMoved) {
            isRequested = true;
        } catch (UnknownOutcomeException pending) {
            isRequested = String.valueOf(pending.getMessage()).contains("in force");
        }
    }

    @Override
    public void check(BalsaClient operator) {
        long endMillis = world.time.millis() + TTL.toMillis() / 3;
        while (moved.getCount() > 0 && !hasRestored.getAsBoolean() && world.time.millis() < endMillis) {
            world.time.run(500);
        }
        world.check(
                hasRestored.getAsBoolean()
                        || (moved.getCount() == 0 && !first.join().lost().isDone()),
                Property.LEADER_STEPS_DOWN,
                first.join());
    }
}
