package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.port.watch.CheckedWatcher;
import io.balsa.port.watch.Selection;
import io.balsa.port.watch.Watch;
import io.balsa.port.watch.WatchLoop;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client that moves its watch between servers, usually resuming from its last revision. It has a separate random
 * generator and sends nothing to Raft, so it does not affect the rest of the run.
 */
final class WatchingClient {
    private static final int CLIENTS = 3;
    private static final long PAUSE_MICROS_MAX = 150_000;

    private final Simulation simulation;
    private final SplittableRandom random;
    private @Nullable SimulatedWatches server;
    private @Nullable Watch watch;
    private @Nullable CheckedWatcher watcher;
    /** The time since which the watcher has applied no backpressure. */
    private long readyMicros;

    private boolean settled;
    private Selection selection = new Selection(List.of(), List.of());

    /** Returns the clients for a run. A black-box run has none, because it does not track the committed log. */
    static List<WatchingClient> of(Simulation simulation, long seed) {
        return IntStream.range(0, simulation.blackBox ? 0 : CLIENTS)
                .mapToObj(number -> new WatchingClient(simulation, new SplittableRandom(41 * seed + number)))
                .toList();
    }

    private WatchingClient(Simulation simulation, SplittableRandom random) {
        this.simulation = simulation;
        this.random = random;
    }

    void start() {
        simulation.scheduler.in(1 + random.nextLong(PAUSE_MICROS_MAX), () -> {
            if (!settled) {
                act();
                start();
            }
        });
    }

    /** Stays on one running member and stops applying backpressure. Called after recovery, when writes have stopped. */
    void settle() {
        settled = true;
        while (server == null || watch == null || watcher == null || server.hasCrashed() || !server.isMember()) {
            reconnect();
        }
        watcher.credit(Integer.MAX_VALUE);
        watch.proceed();
    }

    /** Checks that the watch has reached the committed revision. Called some time after {@link #settle}. */
    void checkCaughtUp() {
        long revision = watch == null ? -1 : watch.revision();
        require(
                revision == simulation.committed.revision() || server == null || server.hasDiverged(),
                "WatchesCatchUp",
                "a watch is at revision %d, the store at %d",
                revision,
                simulation.committed.revision());
    }

    private void act() {
        if (server == null || watch == null || watcher == null || server.hasCrashed() || random.nextInt(8) == 0) {
            reconnect();
        } else {
            checkLeaderLossReported(server, watcher);
            watcher.credit(random.nextInt(4) == 0 ? random.nextInt(5) : 1_000);
            watch.proceed();
        }
    }

    private void checkLeaderLossReported(SimulatedWatches watches, CheckedWatcher receiver) {
        long now = simulation.scheduler.nowMicros();
        boolean wasReady = receiver.isReady() && now - readyMicros > 2 * WatchLoop.TICK_MILLIS * 1_000L;
        if (!receiver.isReady()) {
            readyMicros = now;
        }
        require(
                !wasReady || !watches.isLeaderless() || receiver.wasEverLeaderless() || watches.hasDiverged(),
                "LeaderLossIsReported",
                "a watch was not notified that its server has no leader");
    }

    private void reconnect() {
        long position = watcher == null || server == null || server.hasDiverged() ? -1 : watcher.position();
        if (watch != null) {
            watch.close();
        }
        List<SimulatedServer> servers = simulation.servers();
        SimulatedServer.Incarnation next =
                servers.get(random.nextInt(servers.size())).process();
        if (next == null) {
            watch = null;
            return;
        }
        if (position < 0 || random.nextInt(4) == 0) {
            position = -1;
            selection = selection();
        }
        HistoryClients.Listing listing =
                simulation.historyClients == null ? null : simulation.historyClients.lastListing();
        if (listing != null && random.nextInt(3) == 0) {
            position = listing.revision();
            selection = new Selection(List.of(), List.of(listing.range().start()), List.of(), simulation.caller());
        } else {
            listing = null;
        }
        boolean initial = random.nextBoolean();
        long from = position < 0 ? -1 : position + 1;
        server = next.watches;
        readyMicros = simulation.scheduler.nowMicros();
        watcher = new CheckedWatcher(selection, from, initial, simulation.committed::keysAt);
        if (listing != null) {
            watcher.startFrom(listing.items());
        }
        watcher.credit(1_000);
        watch = next.watches.open(selection, from, initial, watcher);
    }

    private Selection selection() {
        String prefix = random.nextBoolean() ? Simulation.KEYS : Simulation.RANGE_KEYS;
        String watchedPrefix = random.nextInt(3) == 0 ? "" : prefix + (random.nextBoolean() ? "" : random.nextInt(4));
        byte[] key = (Simulation.KEYS + random.nextInt(4) + ".0").getBytes(StandardCharsets.UTF_8);
        return new Selection(
                List.of(key), List.of(watchedPrefix.getBytes(StandardCharsets.UTF_8)), List.of(), simulation.caller());
    }
}
