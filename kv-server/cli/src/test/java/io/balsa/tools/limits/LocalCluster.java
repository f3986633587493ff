package io.balsa.tools.limits;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The servers that {@code deploy/local/cluster} has started in a directory, as seen from outside. */
final class LocalCluster {
    static final int SIZE = Integer.getInteger("balsa.servers", 3);

    /** The memory limit of each server. */
    static final long MEMORY_MEBIBYTES = Long.getLong("balsa.memoryMib", 1_024);

    /** The documented minimum, which a server exceeds only under overload, even if it has more memory. */
    static final long STEADY_MEBIBYTES_MAX = 512;

    private static final Pattern TURN_BUCKET =
            Pattern.compile("balsa_raft_slow_turn_cpu_seconds_bucket\\{le=\"([0-9.]+|\\+Inf)\"} (\\d+)");

    private final Path directory;
    private final int basePort;
    private final String token;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build();

    LocalCluster(Path directory, int basePort) {
        this(directory, basePort, "");
    }

    /** The requests and clients of this instance carry {@code token}, unless it is empty. */
    LocalCluster(Path directory, int basePort, String token) {
        this.token = token;
        this.directory = directory;
        this.basePort = basePort;
    }

    BalsaClient connect() {
        return (token.isEmpty() ? clientBuilder() : clientBuilder().token(token)).build();
    }

    ClientBuilder clientBuilder() {
        return BalsaClient.builder()
                .endpoints(IntStream.range(0, SIZE)
                        .mapToObj(i -> "http://127.0.0.1:" + (basePort + i))
                        .toList())
                .deadline(Duration.ofSeconds(60));
    }

    /** Returns the response's body. */
    String request(int port, String method, String target, String body) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(Duration.ofSeconds(60));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    /** Returns the number that follows {@code label} in {@code text}. */
    static long number(String text, String label) {
        Matcher found = Pattern.compile(Pattern.quote(label) + "\\s*(\\d+)").matcher(text);
        if (!found.find()) {
            throw new IllegalStateException("no " + label + " in " + text);
        }
        return Long.parseLong(found.group(1));
    }

    int leaderPort() throws IOException, InterruptedException {
        for (int attempt = 0; attempt < 1_000; attempt++) {
            int port = basePort + attempt % SIZE;
            if (request(port, "GET", "/v1/status", "").contains("\"role\":\"leader\"")) {
                return port;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        throw new IOException("the cluster has no leader");
    }

    /** Returns the port of the leader, or of a follower, among ports that start at {@code first} and are in the servers' order. */
    int port(int first, boolean ofFollower) throws IOException, InterruptedException {
        return first + (leaderPort() - basePort + (ofFollower ? 1 : 0)) % SIZE;
    }

    /** Returns the native port of the server with this index, counted from 0. */
    int nativePort(int index) {
        return basePort + index;
    }

    long term() throws IOException, InterruptedException {
        return number(request(leaderPort(), "GET", "/v1/status", ""), "\"term\":");
    }

    /** Returns the server's cumulative histogram of slow turns, keyed by CPU time in milliseconds. */
    NavigableMap<Double, Long> turns(int port) throws IOException, InterruptedException {
        TreeMap<Double, Long> buckets = new TreeMap<>();
        TURN_BUCKET
                .matcher(request(port, "GET", "/metrics", ""))
                .results()
                .forEach(bucket -> buckets.put(
                        1_000 * Double.parseDouble(bucket.group(1).replace("Inf", "Infinity")),
                        Long.parseLong(bucket.group(2))));
        return buckets;
    }

    /** Returns the largest resident memory of a server, without file mappings, which the kernel reclaims. Throws if one has exited. */
    long residentMebibytes() {
        return IntStream.rangeClosed(1, SIZE)
                .mapToLong(this::residentMebibytes)
                .max()
                .orElseThrow();
    }

    private long residentMebibytes(int server) {
        try {
            return number(Files.readString(process(server).resolve("status")), "RssAnon:") >> 10;
        } catch (IOException | IllegalStateException gone) {
            throw new IllegalStateException("n" + server + " has exited", gone);
        }
    }

    /** Throws if a server has exited, unless the script has stopped it, which deletes its pid file. */
    void requireNoExit() {
        IntStream.rangeClosed(1, SIZE)
                .filter(server -> Files.exists(directory(server).resolve("pid")))
                .forEach(this::residentMebibytes);
    }

    /** Returns the CPU time of all servers' threads that are still running, except those of the JIT compiler. */
    Duration cpuTime() throws IOException {
        long nanos = 0;
        for (int server = 1; server <= SIZE; server++) {
            try (Stream<Path> threads = Files.list(process(server).resolve("task"))) {
                nanos += threads.mapToLong(LocalCluster::cpuNanos).sum();
            }
        }
        return Duration.ofNanos(nanos);
    }

    private static long cpuNanos(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).contains("Compiler")
                    ? 0
                    : number(Files.readString(thread.resolve("schedstat")), "");
        } catch (IOException ended) {
            return 0;
        }
    }

    /** Returns the server's directory in {@code /proc}. */
    Path process(int server) throws IOException {
        return Path.of("/proc/" + number(Files.readString(directory(server).resolve("pid")), ""));
    }

    Path directory(int server) {
        return directory.resolve("n" + server);
    }

    /** Reads a server's metrics, as Prometheus does. */
    String scrape(int server, String scraperToken) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + (basePort + server - 1) + "/metrics"))
                .header("Authorization", "Bearer " + scraperToken)
                .timeout(Duration.ofSeconds(60))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
}
