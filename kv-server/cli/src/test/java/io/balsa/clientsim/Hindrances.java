package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.testkit.ErrorPage;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionException;

/**
 * Conditions that are bad, but work. They affect all clients. A further client, whose calls do not queue behind those of
 * the workloads, checks that calls still succeed. Runs on the scenario's thread.
 */
final class Hindrances {
    private static final long SLOW_MILLIS = 3_000;

    /** One slow step takes 60% of it. */
    private static final CallOption TIGHT = CallOption.deadline(Duration.ofSeconds(5));

    /** Also allows for a status query, a redirect or an election. */
    private static final CallOption AMPLE = CallOption.deadline(Duration.ofSeconds(30));

    private enum Kind {
        SLOW_LINK,
        SLOW_FLUSH,
        BAD_STATUS,
        ERROR_PAGES
    }

    private final World world;
    private final Network network;
    private final Random random;

    Hindrances(World world, Random random) {
        this.world = world;
        this.network = world.network;
        this.random = random;
    }

    void runNext() {
        // With a stale address, a new client would start in another cluster.
        Kind kind = network.hasStaleName() ? Kind.ERROR_PAGES : any(Kind.values());
        world.log(kind.toString());
        world.onlyFailoversSinceMillis = Long.MAX_VALUE;
        try (BalsaClient visitor = network.client(world.clients.size())
                .batching(random.nextBoolean())
                .build()) {
            world.visitors.add(visitor);
            switch (kind) {
                case SLOW_LINK -> slowLink(visitor);
                case SLOW_FLUSH -> slowFlush(visitor);
                case BAD_STATUS -> badStatus(visitor);
                case ERROR_PAGES -> errorPages();
            }
            world.visitors.remove(visitor);
        }
        world.onlyFailoversSinceMillis = world.time.millis();
    }

    private void slowLink(BalsaClient visitor) {
        network.latencyMillis = SLOW_MILLIS;
        mustSucceed(() -> {
            write(visitor, "slow", AMPLE);
            visitor.getAsync(world.prefix + "visitor/slow", TIGHT).join();
        });
        network.latencyMillis = 0;
    }

    private void slowFlush(BalsaClient visitor) {
        mustSucceed(() -> write(visitor, "warm", AMPLE));
        network.flushMillis = SLOW_MILLIS;
        mustSucceed(() -> write(visitor, "slow", TIGHT));
        network.flushMillis = 0;
    }

    private void badStatus(BalsaClient visitor) {
        Network.StatusFault fault = any(Network.StatusFault.values());
        world.log("  " + fault);
        network.statusFault = fault;
        mustSucceed(() -> write(visitor, "first", AMPLE));
        world.time.run(5_000); // The other clients refresh their member lists.
        network.statusFault = null;
    }

    private void errorPages() {
        ErrorPage page = any(ErrorPage.values());
        world.log("  " + page);
        network.errorPage = page;
        world.time.run(5_000);
        network.errorPage = null;
    }

    /** Uses asynchronous calls, because blocking ones also time out in real time. */
    private void write(BalsaClient visitor, String name, CallOption deadline) {
        String key = world.prefix + "visitor/" + name;
        long applied = random.nextBoolean()
                ? visitor.putAsync(key, "", deadline).join().version()
                : visitor.counter(key).addAsync(1, deadline).join();
        world.check(applied == 1, Property.TRUE_OUTCOMES, key + " was written " + applied + " times");
    }

    private void mustSucceed(Runnable calls) {
        world.finish(List.of(world.start(() -> {
            try {
                calls.run();
            } catch (CompletionException failed) {
                world.check(false, Property.HINDRANCE_FAILS_NO_CALL, failed);
            }
        })));
    }

    private <T> T any(T[] choices) {
        return choices[random.nextInt(choices.length)];
    }
}
