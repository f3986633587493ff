package io.balsa.sim;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Consistency;
import io.balsa.node.ReadResult;
import io.balsa.node.Timeouts;
import io.balsa.node.WriteResult;
import io.balsa.raft.Envelope;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;

/**
 * Measures client latency and failover time for five servers in three regions. {@code kv-server/simulate --regions}
 * prints the results.
 */
final class Regions {
    /** The region of each server, as an index into {@link #NAMES}. */
    private static final int[] SERVER_REGIONS = {0, 0, 1, 1, 2};

    static final List<String> NAMES = List.of("Frankfurt", "Dublin", "Virginia");

    /** Round-trip times between regions, as published by cloud providers. */
    static final double[][] ROUND_TRIP_MILLIS = {{0.6, 25, 92}, {25, 0.6, 68}, {92, 68, 0.6}};

    /** The retransmission delay of a lost packet, which also delays later messages on its connection. */
    private static final long RESEND_MICROS = 200_000;

    private static final double LOSS = 0.0005;
    private static final int CALLS = 400;
    private static final long SECOND = 1_000_000;

    private final Scheduler scheduler = new Scheduler();
    private final SplittableRandom random;
    private final List<RegionServer> servers = new ArrayList<>();
    private final long[][] lastArrival = new long[SERVER_REGIONS.length][SERVER_REGIONS.length];
    private int leaderChanges;
    private int leader = -1;

    Regions(Timeouts timeouts, long seed) {
        random = new SplittableRandom(seed);
        NodeId[] ids = new NodeId[SERVER_REGIONS.length];
        Arrays.setAll(ids, i -> new NodeId(i + 1));
        for (NodeId id : ids) {
            servers.add(new RegionServer(
                    scheduler, id, Membership.of(ids), timeouts, random.nextLong(Long.MAX_VALUE / 2), this::send));
        }
    }

    /** Delivers messages in order per connection, like TCP. */
    private void send(Envelope envelope) {
        int from = envelope.from().value() - 1;
        int to = envelope.to().value() - 1;
        long arrival = scheduler.nowMicros()
                + servers.get(from).turnMicros()
                + travelMicros(SERVER_REGIONS[from], SERVER_REGIONS[to]);
        lastArrival[from][to] = Math.max(lastArrival[from][to], arrival);
        scheduler.at(lastArrival[from][to], () -> servers.get(to).receive(loop -> loop.receive(List.of(envelope))));
    }

    /** Returns a one-way delay, with up to 10% jitter and occasional retransmissions. */
    private long travelMicros(int from, int to) {
        double micros = ROUND_TRIP_MILLIS[from][to] * 500;
        return (long) (micros * (1 + random.nextDouble() / 10)) + (random.nextDouble() < LOSS ? RESEND_MICROS : 0);
    }

    /** Transfers leadership to a server in the region. */
    void moveLeaderTo(int region) {
        for (int i = 0; i < 600 && (leader < 0 || SERVER_REGIONS[leader] != region); i++) {
            run(SECOND / 10);
            int wanted = Arrays.stream(new int[] {0, 1, 2, 3, 4})
                    .filter(server -> SERVER_REGIONS[server] == region)
                    .findFirst()
                    .orElseThrow();
            if (leader >= 0 && SERVER_REGIONS[leader] != region) {
                RegionServer now = servers.get(leader);
                now.receive(loop -> loop.transferLeadership(new NodeId(wanted + 1)));
                run(SECOND);
            }
        }
        if (leader < 0 || SERVER_REGIONS[leader] != region) {
            throw new AssertionError("no server in " + NAMES.get(region) + " became leader");
        }
        leaderChanges = 0;
    }

    private void run(long micros) {
        long end = scheduler.nowMicros() + micros;
        while (scheduler.nowMicros() < end) {
            scheduler.runUntil(Math.min(end, scheduler.nowMicros() + 5_000));
            for (int i = 0; i < servers.size(); i++) {
                if (servers.get(i).isLeader() && i != leader) {
                    leader = i;
                    leaderChanges++;
                }
            }
        }
    }

    /** Runs without faults for this long, and returns the number of leader changes. */
    int leaderChangesWithin(long seconds) {
        run(seconds * SECOND);
        return leaderChanges;
    }

    /** Returns the median latency of a put from a client in the region to the leader. */
    double putMillis(int region) {
        return median(latency -> {
            long begin = scheduler.nowMicros();
            RegionServer server = servers.get(leader);
            int leaderRegion = SERVER_REGIONS[leader];
            scheduler.in(
                    travelMicros(region, leaderRegion),
                    () -> server.receive(loop -> loop.write(put(), 500, result -> {
                        if (result instanceof WriteResult.Applied) {
                            scheduler.in(
                                    server.turnMicros() + travelMicros(leaderRegion, region),
                                    () -> latency.accept(scheduler.nowMicros() - begin));
                        }
                    })));
        });
    }

    /** Returns the median latency of a get from a client to a server in the same region. */
    double getMillis(int region, Consistency consistency) {
        int nearest = 0;
        for (int i = 0; i < SERVER_REGIONS.length; i++) {
            nearest = SERVER_REGIONS[i] == region ? i : nearest;
        }
        RegionServer server = servers.get(nearest);
        Query query = new Query.Get(Key.of("key"));
        return median(latency -> {
            long begin = scheduler.nowMicros();
            scheduler.in(
                    travelMicros(region, region),
                    () -> server.receive(loop -> loop.read(query, consistency, 500, result -> {
                        if (result instanceof ReadResult.Served) {
                            scheduler.in(
                                    server.turnMicros() + travelMicros(region, region),
                                    () -> latency.accept(scheduler.nowMicros() - begin));
                        }
                    })));
        });
    }

    private interface Call {
        void start(LongConsumer latency);
    }

    private double median(Call call) {
        List<Long> latencies = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            call.start(latencies::add);
            run(SECOND / 2);
        }
        if (latencies.size() < CALLS * 9 / 10) {
            throw new AssertionError("only " + latencies.size() + " of " + CALLS + " calls succeeded");
        }
        Collections.sort(latencies);
        return latencies.get(latencies.size() / 2) / 1_000.0;
    }

    private static ByteBuffer put() {
        return CommandCodec.encode(new Command.Put(
                Key.of("key"), ByteBuffer.wrap(new byte[100]).asReadOnlyBuffer(), Precondition.NONE, false));
    }

    /** Kills the leader's region without closing connections, and returns the time until the next write commits. */
    double outageMillis() {
        long begin = scheduler.nowMicros();
        int region = SERVER_REGIONS[leader];
        for (int i = 0; i < SERVER_REGIONS.length; i++) {
            if (SERVER_REGIONS[i] == region) {
                servers.get(i).kill();
            }
        }
        boolean[] applied = new boolean[1];
        while (!applied[0] && scheduler.nowMicros() < begin + 60 * SECOND) {
            for (RegionServer server : servers) {
                if (server.isLeader()) {
                    server.receive(loop ->
                            loop.write(put(), 500, result -> applied[0] |= result instanceof WriteResult.Applied));
                }
            }
            run(SECOND / 100);
        }
        if (!applied[0]) {
            throw new AssertionError("no write for a minute after " + NAMES.get(region) + " was lost");
        }
        return (scheduler.nowMicros() - begin) / 1_000.0;
    }

    /** Returns all measurements as Markdown tables. */
    static String report() {
        StringBuilder text = new StringBuilder(
                "| leader in | client in | put | linearizable get | stale get |\n|---|---|---|---|---|\n");
        for (int leaderRegion = 0; leaderRegion < NAMES.size(); leaderRegion++) {
            Regions regions = new Regions(Timeouts.WAN, 1 + leaderRegion);
            regions.moveLeaderTo(leaderRegion);
            for (int region = 0; region < NAMES.size(); region++) {
                text.append(String.format(
                        Locale.ROOT,
                        "| %s | %s | %.0f ms | %.0f ms | %.0f ms |%n",
                        NAMES.get(leaderRegion),
                        NAMES.get(region),
                        regions.putMillis(region),
                        regions.getMillis(region, Consistency.LINEARIZABLE),
                        regions.getMillis(region, Consistency.STALE)));
            }
        }
        text.append(
                "\n| preset | leaders in an hour without a fault | the leader's region is lost: median wait, longest |\n|---|---|---|\n");
        for (String preset : new String[] {"standard", "wan"}) {
            text.append(outages(preset));
        }
        return text.toString();
    }

    private static String outages(String preset) {
        List<Double> latencies = new ArrayList<>();
        for (int seed = 0; seed < 40; seed++) {
            Regions regions = new Regions(Timeouts.preset(preset), seed);
            regions.moveLeaderTo(seed % 2);
            regions.run(20 * SECOND);
            latencies.add(regions.outageMillis());
        }
        Collections.sort(latencies);
        Regions healthy = new Regions(Timeouts.preset(preset), 99);
        healthy.moveLeaderTo(0);
        return String.format(
                Locale.ROOT,
                "| `%s` | %d | %.1f s, %.1f s |%n",
                preset,
                healthy.leaderChangesWithin(3_600),
                latencies.get(latencies.size() / 2) / 1_000,
                latencies.get(latencies.size() - 1) / 1_000);
    }
}
