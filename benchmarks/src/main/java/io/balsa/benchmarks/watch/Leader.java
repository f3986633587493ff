package io.balsa.benchmarks.watch;

import io.balsa.benchmarks.cluster.Cluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the metrics and memory usage of a Balsa cluster's leader. */
final class Leader {
    private static final Pattern TURNS =
            Pattern.compile("(?m)^balsa_raft_turn_seconds_bucket\\{.*le=\"([^\"]+)\".*} ([0-9.E+]+)$");
    private static final Pattern HEAP = Pattern.compile("(?m)^jvm_memory_used_bytes\\{area=\"heap\".*} ([0-9.E+]+)$");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Cluster cluster;
    private final int member;

    Leader(Cluster cluster, int member) {
        this.cluster = cluster;
        this.member = member;
    }

    /** Returns the cumulative histogram of Raft turn durations, keyed by each bucket's upper bound in seconds. */
    Map<Double, Double> turns() throws IOException, InterruptedException {
        Map<Double, Double> turns = new TreeMap<>();
        Matcher matcher = TURNS.matcher(metrics());
        while (matcher.find()) {
            double seconds =
                    matcher.group(1).equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(matcher.group(1));
            turns.put(seconds, Double.parseDouble(matcher.group(2)));
        }
        return turns;
    }

    /** Returns an upper bound for the longest turn since the histogram {@code before}. */
    double longestTurnMillis(Map<Double, Double> before) throws IOException, InterruptedException {
        Map<Double, Double> longer = new TreeMap<>(); // For each bucket, the new turns that exceeded it.
        Map<Double, Double> now = turns();
        double all = since(before, now, Double.POSITIVE_INFINITY);
        now.keySet().forEach(seconds -> longer.put(seconds, all - since(before, now, seconds)));
        return longer.entrySet().stream()
                        .filter(bucket -> bucket.getValue() <= 0)
                        .mapToDouble(Map.Entry::getKey)
                        .min()
                        .orElseThrow()
                * 1_000;
    }

    private static double since(Map<Double, Double> before, Map<Double, Double> now, double seconds) {
        return now.getOrDefault(seconds, 0.0) - before.getOrDefault(seconds, 0.0);
    }

    /** Forces a full garbage collection, and returns the bytes of heap in use. */
    long heapBytes() throws IOException, InterruptedException {
        String pid = Long.toString(cluster.pid(member));
        Process collection = new ProcessBuilder("jcmd", pid, "GC.run")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (collection.waitFor() != 0) {
            throw new IOException("jcmd " + pid + " GC.run has failed");
        }
        return (long) HEAP.matcher(metrics())
                .results()
                .mapToDouble(pool -> Double.parseDouble(pool.group(1)))
                .sum();
    }

    long residentBytes() throws IOException {
        return cluster.usage(member).residentBytes();
    }

    private String metrics() throws IOException, InterruptedException {
        URI uri = URI.create(cluster.addresses().get(member).clientUrl() + "/metrics");
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
