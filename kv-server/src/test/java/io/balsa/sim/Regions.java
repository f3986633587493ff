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
 * Five servers over three regions, with the round trips between them: what clients in each region wait for, and how long nobody
 * leads. {@code kv-server/simulate --regions} prints it, as docs/operating/requirements.md has it.
 */
final class Regions {
    /** Where the servers n1 to n5 are. */
    private static final int[] SERVERS = {0, 0, 1, 1, 2};

    static final List<String> NAMES = List.of("Frankfurt", "Dublin", "Virginia");

    /** Between machines in two regions, there and back, as cloud providers publish them. */
    static final double[][] ROUND_TRIP_MILLIS = {{0.6, 25, 92}, {25, 0.6, 68}, {92, 68, 0.6}};

    /** A lost packet is sent again after this long, and holds up what is behind it. */
    private static final long RESEND_MICROS = 200_000;

    private static final double LOSS = 0.0005;
    private static final int CALLS = 400;
    private static final long SECOND = 1_000_000;

    private final Scheduler scheduler = new Scheduler();
    private final SplittableRandom random;
    private final List<FarServer> servers = new ArrayList<>();
    private final long[][] lastArrival = new long[SERVERS.length][SERVERS.length];
    private int changes;
    private int leader = -1;

    Regions(Timeouts timeouts, long seed) {
        random = new SplittableRandom(seed);
        NodeId[] ids = new NodeId[SERVERS.length];
        Arrays.setAll(ids, i -> new NodeId(i + 1));
        for (NodeId id : ids) {
            servers.add(new FarServer(
                    scheduler, id, Membership.of(ids), timeouts, random.nextLong(Long.MAX_VALUE / 2), this::send));
        }
    }

    /** In order on each connection, as TCP has it. */
    private void send(Envelope envelope) {
        int from = envelope.from().value() - 1;
        int to = envelope.to().value() - 1;
        long arrival =
                scheduler.nowMicros() + servers.get(from).turnMicros() + travelMicros(SERVERS[from], SERVERS[to]);
        lastArrival[from][to] = Math.max(lastArrival[from][to], arrival);
        scheduler.at(lastArrival[from][to], () -> servers.get(to).receive(loop -> loop.receive(List.of(envelope))));
    }

    /** One way, up to a tenth late. */
    private long travelMicros(int from, int to) {
        double micros = ROUND_TRIP_MILLIS[from][to] * 500;
        return (long) (micros * (1 + random.nextDouble() / 10)) + (random.nextDouble() < LOSS ? RESEND_MICROS : 0);
    }

    /** Has a server of that region lead, as an operator would by a transfer. */
    void leadFrom(int region) {
        for (int i = 0; i < 600 && (leader < 0 || SERVERS[leader] != region); i++) {
            run(SECOND / 10);
            int wanted = Arrays.stream(new int[] {0, 1, 2, 3, 4})
                    .filter(server -> SERVERS[server] == region)
                    .findFirst()
                    .orElseThrow();
            if (leader >= 0 && SERVERS[leader] != region) {
                FarServer now = servers.get(leader);
                now.receive(loop -> loop.transferLeadership(new NodeId(wanted + 1)));
                run(SECOND);
            }
        }
        if (leader < 0 || SERVERS[leader] != region) {
            throw new AssertionError("nobody in " + NAMES.get(region) + " leads");
        }
        changes = 0;
    }

    private void run(long micros) {
        long end = scheduler.nowMicros() + micros;
        while (scheduler.nowMicros() < end) {
            scheduler.runUntil(Math.min(end, scheduler.nowMicros() + 5_000));
            for (int i = 0; i < servers.size(); i++) {
                if (servers.get(i).leads() && i != leader) {
                    leader = i;
                    changes++;
                }
            }
        }
    }

    /** How often another one led while nothing was wrong. */
    int changesWithin(long seconds) {
        run(seconds * SECOND);
        return changes;
    }

    /** The median wait in milliseconds of a client in that region that writes to the leader. */
    double putMillis(int region) {
        return median(wait -> {
            long begin = scheduler.nowMicros();
            FarServer asked = servers.get(leader);
            int there = SERVERS[leader];
            scheduler.in(
                    travelMicros(region, there),
                    () -> asked.receive(loop -> loop.write(put(), 500, result -> {
                        if (result instanceof WriteResult.Applied) {
                            scheduler.in(
                                    asked.turnMicros() + travelMicros(there, region),
                                    () -> wait.accept(scheduler.nowMicros() - begin));
                        }
                    })));
        });
    }

    /** The same of one who reads at the nearest server. */
    double getMillis(int region, Consistency consistency) {
        int nearest = 0;
        for (int i = 0; i < SERVERS.length; i++) {
            nearest = SERVERS[i] == region ? i : nearest;
        }
        FarServer asked = servers.get(nearest);
        Query query = new Query.Get(Key.of("key"));
        return median(wait -> {
            long begin = scheduler.nowMicros();
            scheduler.in(
                    travelMicros(region, region),
                    () -> asked.receive(loop -> loop.read(query, consistency, 500, result -> {
                        if (result instanceof ReadResult.Served) {
                            scheduler.in(
                                    asked.turnMicros() + travelMicros(region, region),
                                    () -> wait.accept(scheduler.nowMicros() - begin));
                        }
                    })));
        });
    }

    private interface Call {
        void start(LongConsumer wait);
    }

    private double median(Call call) {
        List<Long> waits = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            call.start(waits::add);
            run(SECOND / 2);
        }
        if (waits.size() < CALLS * 9 / 10) {
            throw new AssertionError("only " + waits.size() + " of " + CALLS + " calls were answered");
        }
        Collections.sort(waits);
        return waits.get(waits.size() / 2) / 1_000.0;
    }

    private static ByteBuffer put() {
        return CommandCodec.encode(new Command.Put(
                Key.of("key"), ByteBuffer.wrap(new byte[100]).asReadOnlyBuffer(), Precondition.NONE, false));
    }

    /** The leader's whole region is gone at once, and nobody is told: milliseconds until another one commits a write. */
    double outageMillis() {
        long begin = scheduler.nowMicros();
        int region = SERVERS[leader];
        for (int i = 0; i < SERVERS.length; i++) {
            if (SERVERS[i] == region) {
                servers.get(i).kill();
            }
        }
        boolean[] applied = new boolean[1];
        while (!applied[0] && scheduler.nowMicros() < begin + 60 * SECOND) {
            for (FarServer server : servers) {
                if (server.leads()) {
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

    /** All of it, as a table. */
    static String report() {
        StringBuilder text = new StringBuilder(
                "| leader in | client in | put | linearizable get | stale get |\n|---|---|---|---|---|\n");
        for (int led = 0; led < NAMES.size(); led++) {
            Regions regions = new Regions(Timeouts.WAN, 1 + led);
            regions.leadFrom(led);
            for (int region = 0; region < NAMES.size(); region++) {
                text.append(String.format(
                        Locale.ROOT,
                        "| %s | %s | %.0f ms | %.0f ms | %.0f ms |%n",
                        NAMES.get(led),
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
        List<Double> waits = new ArrayList<>();
        for (int seed = 0; seed < 40; seed++) {
            Regions regions = new Regions(Timeouts.preset(preset), seed);
            regions.leadFrom(seed % 2);
            regions.run(20 * SECOND);
            waits.add(regions.outageMillis());
        }
        Collections.sort(waits);
        Regions calm = new Regions(Timeouts.preset(preset), 99);
        calm.leadFrom(0);
        return String.format(
                Locale.ROOT,
                "| `%s` | %d | %.1f s, %.1f s |%n",
                preset,
                calm.changesWithin(3_600),
                waits.get(waits.size() / 2) / 1_000,
                waits.get(waits.size() - 1) / 1_000);
    }
}
