package io.balsa.cli.bench;

import io.balsa.cli.load.Tally;
import io.balsa.cli.plan.Values;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.client.ClusterStatus;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * The results of a benchmark run.
 *
 * @param rate the requested operations per second, or 0 for no fixed rate
 * @param nanos the duration of the measurement
 * @param cluster null if the cluster's status could not be read
 * @param idleLatencies the latencies without load, or null if they were not measured
 * @param cpu the CPU load of this machine from 0 to 1, or negative if unknown
 */
record Report(
        Workload workload,
        int clients,
        int valueBytes,
        int rate,
        long nanos,
        Map<Workload.Kind, Tally.Summary> tallies,
        @Nullable ClusterStatus cluster,
        @Nullable IdleLatencies idleLatencies,
        double cpu) {
    private static final double[] PERCENTILES = {50, 90, 99, 99.9};

    boolean anySucceeded() {
        return tallies.values().stream().anyMatch(tally -> tally.done() > 0);
    }

    private double perSecond(long operations) {
        return operations * (double) TimeUnit.SECONDS.toNanos(1) / nanos;
    }

    private Bottleneck bottleneck() {
        long done = tallies.values().stream().mapToLong(Tally.Summary::done).sum();
        // In a mixed workload, use the latency of puts, which include both the network and the disk.
        Tally.Summary slowest = tallies.getOrDefault(
                Workload.Kind.PUT, tallies.values().iterator().next());
        return anySucceeded()
                ? Bottleneck.of(
                        workload,
                        idleLatencies,
                        cpu,
                        rate == 0 ? 0 : perSecond(done) / rate,
                        slowest.percentileNanos(50))
                : Bottleneck.UNKNOWN;
    }

    void write(PrintWriter out, boolean json) throws IOException {
        if (json) {
            Json.line(out, this::write);
        } else {
            print(out);
        }
    }

    private void print(PrintWriter out) {
        String servers = cluster == null
                ? "the cluster"
                : Values.count(cluster.members().size(), "server")
                        + (cluster.leader() == null ? "" : ", led by " + cluster.leader());
        out.printf(
                Locale.ROOT,
                "%s: %d clients%s for %.1f s, values of %d bytes%n%n",
                servers,
                clients,
                rate == 0 ? "" : " at " + rate + " operations/s",
                nanos / 1e9,
                valueBytes);
        Table table = new Table("", "OPS/S", "P50", "P90", "P99", "P99.9", "MAX", "FAILED");
        tallies.forEach((kind, tally) -> {
            String[] row = new String[PERCENTILES.length + 4];
            row[0] = kind.toString();
            row[1] = String.format(Locale.ROOT, "%,.0f", perSecond(tally.done()));
            for (int i = 0; i < PERCENTILES.length; i++) {
                row[i + 2] = millis(tally.percentileNanos(PERCENTILES[i]));
            }
            row[PERCENTILES.length + 2] = millis(tally.percentileNanos(100));
            row[PERCENTILES.length + 3] = Long.toString(tally.failed());
            table.row(row);
        });
        table.print(out);
        tallies.forEach((kind, tally) -> tally.failures()
                .forEach((outcome, count) -> out.println("failed: " + count + " × " + kind + ", " + outcome)));
        out.println();
        if (idleLatencies != null) {
            out.printf(
                    Locale.ROOT,
                    "Put latency without load: %s (%s round trip to the leader, %s replication, %s disk flush).%n",
                    millis(idleLatencies.put()),
                    millis(idleLatencies.toLeader()),
                    millis(idleLatencies.betweenServers()),
                    millis(idleLatencies.flush()));
        }
        out.println("Bottleneck: " + bottleneck().description + ".");
    }

    private static String millis(long nanos) {
        double millis = nanos / 1e6;
        return String.format(Locale.ROOT, millis < 10 ? "%.2f ms" : "%.0f ms", millis);
    }

    private void write(JsonGenerator json) {
        json.writeStringProperty("workload", workload.name().toLowerCase(Locale.ROOT));
        json.writeNumberProperty("clients", clients);
        json.writeNumberProperty("valueBytes", valueBytes);
        json.writeNumberProperty("rate", rate);
        json.writeNumberProperty("seconds", nanos / 1e9);
        json.writeObjectPropertyStart("operations");
        for (Map.Entry<Workload.Kind, Tally.Summary> each : tallies.entrySet()) {
            Tally.Summary tally = each.getValue();
            json.writeObjectPropertyStart(each.getKey().toString());
            json.writeNumberProperty("ok", tally.done());
            json.writeNumberProperty("perSecond", perSecond(tally.done()));
            for (double percentile : PERCENTILES) {
                String name = "p" + String.valueOf(percentile).replaceAll("\\.0$|\\.", "");
                json.writeNumberProperty(name + "Micros", tally.percentileNanos(percentile) / 1_000);
            }
            json.writeNumberProperty("maxMicros", tally.percentileNanos(100) / 1_000);
            json.writeObjectPropertyStart("failed");
            for (Map.Entry<String, Long> failure : tally.failures().entrySet()) {
                json.writeNumberProperty(failure.getKey(), failure.getValue());
            }
            json.writeEndObject();
            json.writeEndObject();
        }
        json.writeEndObject();
        if (idleLatencies != null) {
            json.writeObjectPropertyStart("putAlone");
            json.writeNumberProperty("micros", idleLatencies.put() / 1_000);
            json.writeNumberProperty("toLeaderMicros", idleLatencies.toLeader() / 1_000);
            json.writeNumberProperty("betweenServersMicros", idleLatencies.betweenServers() / 1_000);
            json.writeNumberProperty("flushMicros", idleLatencies.flush() / 1_000);
            json.writeEndObject();
        }
        json.writeStringProperty("limit", bottleneck().word());
    }
}
