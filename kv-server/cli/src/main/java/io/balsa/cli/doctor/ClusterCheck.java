package io.balsa.cli.doctor;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.cluster.Response;
import io.balsa.cli.cluster.Survey;
import io.balsa.cli.cluster.Survey.Server;
import io.balsa.report.health.Finding;
import io.balsa.report.health.HealthCheck;
import io.balsa.report.health.HelmRelease;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reports a cluster's health, and adds advice about how it is deployed. */
final class ClusterCheck {
    private static final Pattern LOOPBACK_URL = Pattern.compile("(?i)https?://(localhost|127\\.[0-9.]+|\\[::1])(:.*)?");

    private static final long CLOCK_MILLIS_MAX = 1_000;

    private final Survey survey;
    private final Function<Server, Response> access;
    private final Diagnosis diagnosis;
    private final List<Server> responding;

    /** Creates the check. {@code access} queries a server's {@code /v1/access}. */
    ClusterCheck(Survey survey, Function<Server, Response> access, Diagnosis diagnosis) {
        this.survey = survey;
        this.access = access;
        this.diagnosis = diagnosis;
        this.responding = survey.responding();
    }

    void run() {
        if (survey.hasCluster() && !survey.hasConflicts()) {
            JsonObject cluster = survey.cluster();
            diagnosis.fact(
                    "cluster",
                    cluster.text("clusterId") + ", leader: "
                            + (cluster.has("leader") ? cluster.text("leader") : "none"));
            if (cluster.has("clusterUuid")) {
                diagnosis.fact("uuid", cluster.text("clusterUuid"));
            }
        }
        if (!responding.isEmpty()) {
            diagnosis.fact("asked", responding.stream().map(Server::name).collect(Collectors.joining(", ")));
        }
        diagnosis.health(survey.health());
        versions();
        voters();
        exposure();
        clocks();
        responding.forEach(server -> ShrinkCheck.run(server.status().body(), diagnosis));
    }

    private void versions() {
        if (responding.stream().map(ClusterCheck::version).distinct().count() > 1) {
            diagnosis.finding(
                    "versions-differ",
                    responding.stream()
                            .map(server -> server.id() + " " + version(server))
                            .distinct()
                            .collect(Collectors.joining(", ")),
                    "the servers run different versions",
                    "Finish the upgrade, one server at a time.");
        }
    }

    private static String version(Server server) {
        return server.status().body().text("version");
    }

    private void voters() {
        List<JsonObject> voters = survey.members().stream()
                .filter(member -> member.text("role").equals("voter"))
                .toList();
        boolean isReported =
                diagnosis.findings().stream().anyMatch(found -> found.name().equals(HealthCheck.TWO_VOTERS));
        if (!voters.isEmpty() && voters.size() % 2 == 0 && !isReported) {
            Finding even = new Finding(
                    "even-voters",
                    "the cluster",
                    voters.size() + " voters tolerate no more failures than " + (voters.size() - 1),
                    survey.hasLeader()
                            ? "To make the number of voters odd, add a server, or remove one with 'balsa member remove ID'."
                            : "Once the cluster has a leader again, make the number of voters odd.");
            diagnosis.finding(HelmRelease.of(voters.getFirst().text("raftAddress"))
                    .map(release -> release.adapt(even))
                    .orElse(even));
        }
        Set<String> hosts = voters.stream()
                .map(voter -> voter.text("raftAddress").replaceFirst(":[0-9]*$", ""))
                .collect(Collectors.toCollection(TreeSet::new));
        if (voters.size() > 1 && hosts.size() == 1) {
            diagnosis.finding(
                    "one-host",
                    "the cluster",
                    "all servers run on " + hosts.iterator().next() + ", which is a single point of failure",
                    "Run each server on a separate machine.");
        }
    }

    private void exposure() {
        List<String> exposed = responding.stream()
                .map(Server::url)
                .filter(url -> !LOOPBACK_URL.matcher(url).matches())
                .toList();
        List<String> plain =
                exposed.stream().filter(url -> url.startsWith("http://")).toList();
        if (!plain.isEmpty()) {
            diagnosis.finding(
                    "plain-text",
                    String.join(", ", plain),
                    "traffic is not encrypted, so anyone on the network path can read data and tokens",
                    "Create a certificate for each server with 'balsa cert ID=HOST', and enable TLS as described in docs/operating/security.md.");
        }
        if (exposed.isEmpty()) {
            return;
        }
        Response authentication = access.apply(responding.getFirst());
        if (!authentication.isOk()) {
            diagnosis.finding(
                    Finding.NOT_CHECKED,
                    responding.getFirst().name(),
                    "the server did not report whether authentication is on: " + authentication.failure(),
                    "Check again when the cluster is healthy.");
        } else if (!authentication.body().isTrue("enabled")) {
            diagnosis.finding(
                    "open-access",
                    String.join(", ", exposed),
                    "authentication is off, so these servers either reject other machines or give them full access",
                    "Enable authentication with 'balsa access on'; see docs/operating/security.md.");
        }
    }

    private void clocks() {
        List<Server> timed = responding.stream()
                .filter(server -> server.status().date() != 0)
                .toList();
        List<String> wrong = new ArrayList<>();
        for (Server server : timed) {
            long ahead = server.status().date() - server.status().received();
            long behind = server.status().sent() - (server.status().date() + 999);
            if (Math.max(ahead, behind) > CLOCK_MILLIS_MAX) {
                wrong.add(server.id() + " is "
                        + (ahead > behind ? ahead / 1_000 + " s ahead" : behind / 1_000 + " s behind"));
            }
        }
        if (!wrong.isEmpty()) {
            diagnosis.finding(
                    "clocks-differ",
                    String.join(", ", wrong),
                    "the server clock differs from this machine's clock, which"
                            + " affects certificate validation, token expiry and timestamps",
                    "Synchronize the clocks of all machines, for example with chrony or systemd-timesyncd.");
        }
    }
}
