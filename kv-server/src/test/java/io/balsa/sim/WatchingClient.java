package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.unless;

import io.balsa.watch.JudgedWatcher;
import io.balsa.watch.Selection;
import io.balsa.watch.Watch;
import io.balsa.watch.WatchLoop;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client that watches, at one server after the other, and mostly goes on where it was. It has a chance of its own and sends nothing to
 * Raft, so a world goes the same way with it as without.
 */
final class WatchingClient {
    private static final int CLIENTS = 3;
    private static final long PAUSE_MICROS_MAX = 150_000;

    private final Simulation world;
    private final SplittableRandom random;
    private @Nullable WatchedServer server;
    private @Nullable Watch watch;
    private @Nullable JudgedWatcher watcher;
    /** Since then it has taken whatever came. */
    private long readyMicros;

    private boolean stays;
    private Selection selection = new Selection(List.of(), List.of());

    /** Those of a world; none where nobody knows what is committed. */
    static List<WatchingClient> of(Simulation world, long seed) {
        return IntStream.range(0, world.blind ? 0 : CLIENTS)
                .mapToObj(number -> new WatchingClient(world, new SplittableRandom(41 * seed + number)))
                .toList();
    }

    private WatchingClient(Simulation world, SplittableRandom random) {
        this.world = world;
        this.random = random;
    }

    void start() {
        world.scheduler.in(1 + random.nextLong(PAUSE_MICROS_MAX), () -> {
            if (!stays) {
                act();
                start();
            }
        });
    }

    /** Everything has healed, and nothing is written any more: from here on it takes whatever there is, where it is. */
    void stay() {
        stays = true;
        while (server == null || watch == null || watcher == null || server.isOver() || !server.isMember()) {
            goElsewhere();
        }
        watcher.credit(Integer.MAX_VALUE);
        watch.proceed();
    }

    /** A while after that it must have been told everything. */
    void judge() {
        long revision = watch == null ? -1 : watch.revision();
        unless(
                revision == world.committed.revision() || server == null || server.isWrong(),
                "WatchesCatchUp",
                "a watch is at revision %d, the store at %d",
                revision,
                world.committed.revision());
    }

    private void act() {
        if (server == null || watch == null || watcher == null || server.isOver() || random.nextInt(8) == 0) {
            goElsewhere();
        } else {
            judgeSilence(server, watcher);
            watcher.credit(random.nextInt(4) == 0 ? random.nextInt(5) : 1_000);
            watch.proceed();
        }
    }

    private void judgeSilence(WatchedServer asked, JudgedWatcher told) {
        long now = world.scheduler.nowMicros();
        boolean wasReady = told.isReady() && now - readyMicros > 2 * WatchLoop.TICK_MILLIS * 1_000L;
        if (!told.isReady()) {
            readyMicros = now;
        }
        unless(
                !wasReady || !asked.isLeaderless() || told.heardOfNoLeader() || asked.isWrong(),
                "NoLeaderIsSaid",
                "a watch was not told that its server has no leader");
    }

    private void goElsewhere() {
        long place = watcher == null || server == null || server.isWrong() ? -1 : watcher.place();
        if (watch != null) {
            watch.close();
        }
        List<SimulatedServer> servers = world.servers();
        SimulatedServer.Life next = servers.get(random.nextInt(servers.size())).life();
        if (next == null) {
            watch = null;
            return;
        }
        if (place < 0 || random.nextInt(4) == 0) {
            place = -1;
            selection = selection();
        }
        HistoryClients.Listing listing = world.historyClients == null ? null : world.historyClients.lastListing();
        if (listing != null && random.nextInt(3) == 0) {
            place = listing.revision();
            selection = new Selection(List.of(), List.of(listing.range().start()), List.of(), world.caller());
        } else {
            listing = null;
        }
        boolean initial = random.nextBoolean();
        long from = place < 0 ? -1 : place + 1;
        server = next.watched;
        readyMicros = world.scheduler.nowMicros();
        watcher = new JudgedWatcher(selection, from, initial, world.committed::keysAt);
        if (listing != null) {
            watcher.startFrom(listing.items());
        }
        watcher.credit(1_000);
        watch = next.watched.open(selection, from, initial, watcher);
    }

    private Selection selection() {
        String prefix = random.nextBoolean() ? Simulation.KEYS : Simulation.RANGE_KEYS;
        String whole = random.nextInt(3) == 0 ? "" : prefix + (random.nextBoolean() ? "" : random.nextInt(4));
        byte[] key = (Simulation.KEYS + random.nextInt(4) + ".0").getBytes(StandardCharsets.UTF_8);
        return new Selection(List.of(key), List.of(whole.getBytes(StandardCharsets.UTF_8)), List.of(), world.caller());
    }
}
