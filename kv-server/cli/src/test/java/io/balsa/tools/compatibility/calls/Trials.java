package io.balsa.tools.compatibility.calls;

import io.balsa.client.BalsaClient;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/** Runs rows with the client of the build that has loaded this class. */
public final class Trials implements Callable<Map<String, Result>> {
    /** Most clients only wait: to age, or for a slow response. */
    private static final int CLIENTS_MAX = 160;

    private final Semaphore active = new Semaphore(32, true);
    private final List<Row> rows;
    private final Map<URI, String> tokens;

    /**
     * Prepares the named rows.
     *
     * @param tokens an operator's token for each server; the first server is shared, and the others take the exclusive scenarios
     */
    public Trials(List<String> names, Map<URI, String> tokens) {
        this.rows = Row.generate(Scenarios.all()).stream()
                .filter(row -> names.contains(row.name()))
                .toList();
        this.tokens = tokens;
    }

    /** A server, with a permit for each trial that may use it at once. */
    private record Server(int port, String token, BalsaClient peer, Semaphore permits) {}

    /** Returns the results by row name. */
    @Override
    public Map<String, Result> call() throws Exception {
        List<Server> servers = new ArrayList<>();
        tokens.forEach((url, token) -> servers.add(new Server(
                url.getPort(), token, connect(url, token), servers.isEmpty() ? active : new Semaphore(1, true))));
        ExecutorService shared = Executors.newFixedThreadPool(CLIENTS_MAX);
        ExecutorService exclusive = Executors.newFixedThreadPool(CLIENTS_MAX / 4);
        try {
            Map<String, Future<Result>> started = new LinkedHashMap<>();
            for (Row row : rows) {
                boolean isExclusive = row.scenario().isExclusive();
                Server server = servers.get(isExclusive ? 1 + started.size() % (servers.size() - 1) : 0);
                started.put(row.name(), (isExclusive ? exclusive : shared).submit(() -> run(row, server)));
            }
            Map<String, Result> results = new LinkedHashMap<>();
            for (var row : started.entrySet()) {
                results.put(row.getKey(), row.getValue().get());
            }
            return results;
        } finally {
            shared.shutdownNow();
            exclusive.shutdownNow();
            servers.forEach(server -> server.peer.close());
        }
    }

    private static BalsaClient connect(URI server, String token) {
        return BalsaClient.builder()
                .endpoints(server.toString())
                .token(token)
                .discovery(false)
                .deadline(Duration.ofMinutes(1))
                .build();
    }

    private Result run(Row row, Server server) throws Exception {
        try (Trial trial = holding(active, () -> new Trial(row, server.port, server.token, server.peer))) {
            trial.awaitOutdatedAddress();
            return holding(server.permits, trial::run);
        }
    }

    private static <T> T holding(Semaphore permits, Callable<T> work) throws Exception {
        permits.acquire();
        try {
            return work.call();
        } finally {
            permits.release();
        }
    }
}
