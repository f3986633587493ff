package io.balsa.cli.cluster;

import io.balsa.base.json.JsonObject;
import io.balsa.base.platform.Daemons;
import io.balsa.cli.cluster.Survey.Server;
import io.balsa.cli.support.ClientOptions;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.report.health.ClusterHealth;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Queries all endpoints in parallel. A round takes no longer than {@code --timeout}, however many servers hang. */
public final class Surveyor implements AutoCloseable {
    private static final long RETRY_MILLIS = 250;

    /** The connections to an address that may be a load balancer. They miss one of four random backends in 0.1% of cases. */
    private static final int SAMPLES = 24;

    private final ClientOptions options;
    private final List<String> endpoints;
    private final ServerQuery query;
    private final boolean followsMembers;

    private Surveyor(ClientOptions options, boolean followsMembers) throws IOException {
        options.open().close(); // Rejects bad endpoints and files with the same messages as every other command.
        this.options = options;
        this.endpoints = options.endpoints().stream().map(Survey::normalize).toList();
        this.query = new ServerQuery(options);
        this.followsMembers = followsMembers;
    }

    public static Surveyor ofEndpoints(ClientOptions options) throws IOException {
        return new Surveyor(options, false);
    }

    /** Returns a surveyor that also queries the members that the endpoints list. */
    public static Surveyor ofAllMembers(ClientOptions options) throws IOException {
        return new Surveyor(options, true);
    }

    /**
     * Queries every server once.
     *
     * @throws IllegalStateException if the caller is not permitted to see the cluster
     */
    public Survey survey() throws InterruptedException {
        Round round = new Round();
        Survey survey = new Survey(round.run(), round.uuidsByUrl());
        for (Server server : survey.servers()) {
            if (server.cluster().isDenied() && !survey.hasCluster()) {
                throw new IllegalStateException("could not check the cluster at " + server.url() + ": "
                        + server.cluster().failure());
            }
        }
        return survey;
    }

    /** Repeats the survey until it is conclusive or {@code --timeout} has passed, and returns the last one. */
    public Survey surveyUntil(Predicate<Survey> isConclusive) throws InterruptedException {
        long deadline = deadline();
        Survey survey = survey();
        while (!isConclusive.test(survey)
                && deadline - System.nanoTime() > TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS)) {
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            survey = survey();
        }
        return survey;
    }

    /**
     * Fetches the status of all members through one server, and returns them by ID. This is needed only if this client
     * cannot reach a member that is up; otherwise the result is empty.
     */
    public Map<String, JsonObject> relayedStatuses(Survey survey) {
        ClusterHealth health = survey.health();
        Map<String, JsonObject> statuses = new LinkedHashMap<>();
        if (survey.members().stream()
                .anyMatch(member -> health.stateOf(member.text("id")).isServing()
                        && !survey.serverOf(member).status().isOk())) {
            for (JsonObject report : relayedReports(survey)) {
                statuses.put(report.object("status").text("id"), report.object("status"));
            }
        }
        return statuses;
    }

    /**
     * Returns each member's replication lag by id. Only the leader knows it, so a follower has to relay the leader's
     * report.
     */
    public Map<String, Long> lags(Survey survey) {
        Map<String, Long> lags = new LinkedHashMap<>();
        addLags(survey.members(), lags);
        String leader = survey.cluster().text("leader");
        if (lags.isEmpty() && !leader.isEmpty()) {
            for (JsonObject report : relayedReports(survey)) {
                JsonObject status = report.object("status");
                if (status.text("id").equals(leader) && status.text("role").equals("leader")) {
                    lags.put(leader, 0L);
                    addLags(report.objects("followers"), lags);
                }
            }
        }
        return lags;
    }

    private static void addLags(List<JsonObject> members, Map<String, Long> lags) {
        members.stream()
                .filter(member -> member.has("lag"))
                .forEach(member -> lags.put(member.text("id"), member.number("lag", 0)));
    }

    private List<JsonObject> relayedReports(Survey survey) {
        return query.get(survey.source().orElseThrow().url(), "/v1/cluster/servers", "servers")
                .body()
                .objects("servers");
    }

    /** Queries {@code /v1/access}. */
    public Response access(Server server) {
        return query.get(server.url(), "/v1/access", "enabled");
    }

    /** Queries {@code /v1/history}, with a stale read so that it does not wait for a leader. */
    public Response history(Server server) {
        return query.get(server.url(), "/v1/history?consistency=stale", "enabled");
    }

    /** Queries {@code /v1/users} with a stale read. */
    public Response users(Server server) {
        return query.get(server.url(), "/v1/users?consistency=stale", "items");
    }

    /** Queries a user's tokens with a stale read. */
    public Response tokens(Server server, String user) {
        // A proxy would resolve the names "." and ".." in a path.
        return query.get(
                server.url(),
                "/v1/tokens?name="
                        + URLEncoder.encode(user, StandardCharsets.UTF_8).replace("+", "%20") + "&consistency=stale",
                "items");
    }

    private long deadline() {
        return System.nanoTime() + options.timeout().toNanos();
    }

    @Override
    public void close() {
        query.close();
    }

    private final class Round {
        /** The results by URL. Each starts as a timeout, and is replaced when the response arrives. */
        private final Map<String, Server> servers = new LinkedHashMap<>();

        private final Map<String, Set<String>> uuids = new TreeMap<>();
        private int running;

        synchronized List<Server> run() throws InterruptedException {
            long deadline = deadline();
            endpoints.forEach(this::start);
            while (running > 0 && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
            return List.copyOf(servers.values());
        }

        private synchronized void start(String url) {
            if (url.isEmpty() || servers.containsKey(url)) {
                return;
            }

            record(url, query.timedOut(), query.timedOut());
            running++;
            Daemons.start("survey " + url, () -> visit(url));
        }

        private void visit(String url) {
            try {
                Response status = query.get(url, "/v1/status", "id");
                record(url, status, query.timedOut());
                Response cluster = status.isOk() ? query.get(url, "/v1/cluster", "members") : status;
                record(url, status, cluster);
                if (followsMembers && endpoints.contains(url)) {
                    for (JsonObject member : cluster.body().objects("members")) {
                        start(Survey.urlOf(member));
                    }
                }
                if (endpoints.contains(url)
                        && status.body().has("clusterUuid")
                        && !isAdvertised(url, status, cluster)) {
                    sample(url);
                }
            } finally {
                finished();
            }
        }

        /** Returns whether the URL is the server's own, and no other member's. */
        private boolean isAdvertised(String url, Response status, Response cluster) {
            List<String> advertisers = cluster.body().objects("members").stream()
                    .filter(member -> Survey.urlOf(member).equals(url))
                    .map(member -> member.text("id"))
                    .toList();
            return cluster.body().objects("members").size() > 1
                    && advertisers.equals(List.of(status.body().text("id")));
        }

        /** Collects the clusters behind one address, as far as the timeout allows. */
        private void sample(String url) {
            TimeLimit limit = new TimeLimit(options.timeout().dividedBy(2));
            for (int i = 0; i < SAMPLES && !limit.isExpired(); i++) {
                query.clusterAt(url).ifPresent(uuid -> recordUuid(url, uuid));
            }
        }

        private synchronized void recordUuid(String url, String uuid) {
            uuids.computeIfAbsent(url, first -> new TreeSet<>()).add(uuid);
        }

        synchronized Map<String, List<String>> uuidsByUrl() {
            Map<String, List<String>> copy = new TreeMap<>();
            uuids.forEach((url, seen) -> copy.put(url, List.copyOf(seen)));
            return copy;
        }

        private synchronized void record(String url, Response status, Response cluster) {
            servers.put(
                    url, new Server(url, endpoints.contains(url) && !options.hasDefaultEndpoints(), status, cluster));
        }

        private synchronized void finished() {
            running--;
            notifyAll();
        }
    }
}
