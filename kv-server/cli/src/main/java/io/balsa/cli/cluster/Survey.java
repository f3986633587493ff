package io.balsa.cli.cluster;

import io.balsa.base.json.JsonObject;
import io.balsa.report.health.ClusterHealth;
import io.balsa.report.health.ClusterHealth.Verdict;
import io.balsa.report.health.DirectResponses;
import io.balsa.report.health.Finding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The responses of all queried servers, and the health verdict that follows from them. Sends no requests. */
public final class Survey {
    private static final Pattern HOST_MISMATCH = Pattern.compile("certificate is not valid for (\\S+)");

    private final List<Server> servers;
    private final List<Finding> conflicts;

    /** The server with the most recent view of the cluster: the leader, if it responded. */
    private final @Nullable Server source;

    /**
     * What one URL returned for {@code /v1/status} and {@code /v1/cluster}.
     *
     * @param isNamed whether the user named this URL, as opposed to a default or a discovered one
     */
    public record Server(String url, boolean isNamed, Response status, Response cluster) {
        public String id() {
            return status.body().text("id");
        }

        public String name() {
            return id().isEmpty() ? url : id() + " at " + url;
        }

        public boolean isLeader() {
            return status.body().text("role").equals("leader");
        }

        public boolean isStuck() {
            return status.body().number("stalledMillis", 0) > 0;
        }

        List<JsonObject> members() {
            return cluster.body().objects("members");
        }
    }

    public Survey(List<Server> servers) {
        this(servers, Map.of());
    }

    /** {@code uuidsByUrl} has the clusters that repeated connections to one URL have reached. */
    Survey(List<Server> servers, Map<String, List<String>> uuidsByUrl) {
        this.servers = servers;
        List<Finding> shared = IdentityCheck.sharedAddresses(uuidsByUrl);
        conflicts = shared.isEmpty() ? IdentityCheck.conflicts(responding()) : shared;
        source = servers.stream()
                .filter(server -> server.cluster().isOk())
                .max(Comparator.comparing((Server server) -> !server.members().isEmpty())
                        .thenComparing(server -> !server.isStuck())
                        .thenComparing(server -> server.cluster().body().has("leader"))
                        .thenComparingLong(server -> server.cluster().body().number("term", 0))
                        .thenComparing(Server::isLeader)
                        // Unlike a wiped server, one with a quarantined store knows that there was a cluster.
                        .thenComparing(server -> server.members().isEmpty()
                                && server.status().body().number("setAsideStores", 0) > 0))
                .orElse(null);
    }

    static String normalize(String url) {
        String stripped = url.strip().replaceFirst("/+$", "");
        // The name of a network interface in an IPv6 address is case-sensitive.
        return stripped.contains("%") ? stripped : stripped.toLowerCase(Locale.ROOT);
    }

    /** Returns the URL that a member advertises, or an empty string. */
    static String urlOf(JsonObject member) {
        return normalize(member.text("httpUrl"));
    }

    public List<Server> servers() {
        return servers;
    }

    public List<Server> responding() {
        return servers.stream().filter(server -> server.status().isOk()).toList();
    }

    /** Returns whether any server returned its member list. */
    public boolean hasCluster() {
        return source != null;
    }

    public boolean hasLeader() {
        return cluster().has("leader");
    }

    /** Returns whether the servers contradict each other about which cluster or server they are. */
    public boolean hasConflicts() {
        return !conflicts.isEmpty();
    }

    /** Returns the {@code /v1/cluster} response of the server with the most recent view of the cluster. */
    public JsonObject cluster() {
        return source == null ? JsonObject.EMPTY : source.cluster().body();
    }

    Optional<Server> source() {
        return Optional.ofNullable(source);
    }

    public List<JsonObject> members() {
        return cluster().objects("members");
    }

    /**
     * Returns a member's responses, preferably those from its advertised URL. If it did not respond, the result holds
     * the reason.
     */
    public Server serverOf(JsonObject member) {
        String url = urlOf(member);
        Response none = Response.failed(url.isEmpty() ? "its URL is not known" : "not queried");
        return responding().stream()
                .filter(server -> server.id().equals(member.text("id")))
                .max(Comparator.comparing(server -> server.url().equals(url)))
                .or(() -> advertised(member).filter(server -> !server.status().isOk()))
                .orElse(new Server(url, false, none, none));
    }

    private Optional<Server> advertised(JsonObject member) {
        return servers.stream()
                .filter(server -> server.url().equals(urlOf(member)))
                .findFirst();
    }

    /** Returns the queried endpoints that do not correspond to any member. */
    public List<Server> outsiders() {
        return servers.stream()
                .filter(server -> server.isNamed() || server.status().isOk() || source == null)
                .filter(server -> members().stream().noneMatch(member -> accountsFor(member, server)))
                .toList();
    }

    private boolean accountsFor(JsonObject member, Server server) {
        if (!server.status().isOk()) {
            return server.url().equals(urlOf(member));
        }
        return hasConflicts() ? server.equals(serverOf(member)) : server.id().equals(member.text("id"));
    }

    /** Returns why servers did not return their member list, each cause once. */
    public String failures() {
        return servers.stream()
                .map(server -> server.cluster().failure())
                .filter(failure -> !failure.isEmpty())
                .distinct()
                .collect(Collectors.joining("; "));
    }

    /** Returns the health that the cluster reports, plus the problems that only a client can see. */
    public ClusterHealth health() {
        if (hasConflicts()) {
            return unknown("The endpoints do not form one cluster.", conflicts);
        }
        if (source == null) {
            return unknown(
                    "The cluster could not be checked.",
                    List.of(new Finding(
                            responding().isEmpty() ? "no-answer" : Finding.NOT_CHECKED,
                            servers.stream().map(Server::url).collect(Collectors.joining(", ")),
                            failures(),
                            failures().contains("connection refused")
                                    ? "Start the servers, or specify their URLs with --endpoints."
                                    : "Check --endpoints, --timeout and the TLS options.")));
        }
        ClusterHealth own = ClusterHealth.read(cluster());
        for (Server server : responding()) {
            own = DirectResponses.correct(own, server.status().body());
        }
        List<Finding> findings = new ArrayList<>(own.findings());
        findings.addAll(wrongUrls(own));
        List<Finding> outside = members().isEmpty()
                ? List.of()
                : outsiders().stream().map(this::outsider).toList();
        findings.addAll(outside);
        boolean isDoubtful = own.verdict() == Verdict.HEALTHY && !outside.isEmpty();
        return new ClusterHealth(
                isDoubtful ? Verdict.UNKNOWN : own.verdict(),
                own.currentFailureTolerance(),
                (isDoubtful ? "Not every endpoint is a known member. " : "") + own.summary(),
                own.members(),
                findings);
    }

    private static ClusterHealth unknown(String summary, List<Finding> findings) {
        return new ClusterHealth(Verdict.UNKNOWN, 0, summary, Map.of(), findings);
    }

    private List<Finding> wrongUrls(ClusterHealth health) {
        List<JsonObject> up = members().stream()
                .filter(member -> health.stateOf(member.text("id")).isServing())
                .toList();
        List<Finding> findings = up.stream()
                .flatMap(member -> advertised(member).flatMap(server -> wrongUrl(member.text("id"), server)).stream())
                .toList();
        boolean isAnyCertificateWrong = up.stream()
                .flatMap(member -> advertised(member).stream())
                .anyMatch(server -> uncoveredHost(server).isPresent());
        return findings.size() < 2 || findings.size() < up.size() || isAnyCertificateWrong
                ? findings
                : List.of(new Finding(
                        "url-silent",
                        "the cluster",
                        "no member is reachable at its advertised URL, so redirects to the leader fail from this machine",
                        "This is expected behind a load balancer or a port-forward, where HTTP"
                                + " clients must use ?forward. Otherwise, correct --advertise-http."));
    }

    private static Optional<Finding> wrongUrl(String id, Server server) {
        // A server in protected mode is reachable, and rejects this machine on purpose.
        return server.id().equals(id) || server.status().failure().contains("--allow-unauthenticated")
                ? Optional.empty()
                : Optional.of(new Finding(
                        "url-silent",
                        id,
                        "the server is up, but not reachable at its advertised URL " + server.url() + ": "
                                + (server.status().isOk()
                                        ? server.id() + " responds at that URL"
                                        : server.status().failure()),
                        uncoveredHost(server)
                                .map(
                                        host -> "Replace its certificate with 'balsa cert --renew " + id + "=" + host
                                                + "' on the machine that has the CA's key, or through your own CA. Append any other hosts that clients use, separated by commas. No restart is needed.")
                                .orElse("Correct its --advertise-http, or allow clients to connect to that address.")));
    }

    /** Returns the host of a server's URL if the server was rejected because its certificate is for other hosts. */
    private static Optional<String> uncoveredHost(Server server) {
        Matcher mismatch = HOST_MISMATCH.matcher(server.status().failure());
        return mismatch.find() ? Optional.of(mismatch.group(1)) : Optional.empty();
    }

    private Finding outsider(Server server) {
        if (!server.cluster().isOk()) {
            return new Finding(
                    Finding.NOT_CHECKED,
                    server.name(),
                    server.cluster().failure() + "; no member advertises this URL",
                    "This is expected if you have yet to add a server at this address, as after a restore or recovery."
                            + " If no server will use the address again, remove it from --endpoints.");
        }
        JsonObject status = server.status().body();
        String add = "balsa member add " + server.id() + "="
                + (status.has("raftAddress") ? status.text("raftAddress") : "HOST:PORT");
        return new Finding(
                "not-a-member",
                server.name(),
                "the server is not a member of the cluster",
                "Remove it from --endpoints, or add it"
                        + (hasLeader() ? "" : " once the cluster has a leader")
                        + (server.members().isEmpty()
                                ? ""
                                : ", after restarting it with an empty data directory and --join")
                        + ": " + add);
    }
}
