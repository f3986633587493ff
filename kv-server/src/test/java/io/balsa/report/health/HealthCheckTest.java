package io.balsa.report.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.base.json.JsonObject;
import io.balsa.report.health.Observations.Member;
import io.balsa.report.health.Observations.Report;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Each test starts from five healthy voters, led by n1. */
class HealthCheckTest {
    private static final long LAST_INDEX = 50_000;

    private final List<Member> members = new ArrayList<>();
    private final Map<String, Map<String, Object>> statuses = new HashMap<>();
    private final Map<String, JsonObject> followers = new HashMap<>();
    private final Map<String, String> failures = new HashMap<>();
    private final Map<String, Long> stalledMillis = new HashMap<>();

    HealthCheckTest() {
        for (int i = 1; i <= 5; i++) {
            String id = "n" + i;
            members.add(new Member(id, true, false, "d" + i, "host:" + i));
            statuses.put(id, new HashMap<>(Map.of("id", id, "leader", "n1", "term", "7", "dataDirectoryId", "d" + i)));
            progress(id, 0, 10);
        }
        followers.remove("n1");
        status("n1").putAll(Map.of("role", "leader", "lastLogIndex", "" + LAST_INDEX));
    }

    private Map<String, Object> status(String id) {
        return Objects.requireNonNull(statuses.get(id));
    }

    private void progress(String id, long lag, long sinceContactMillis) {
        followers.put(
                id, new JsonObject(Map.of("id", id, "lag", "" + lag, "sinceContactMillis", "" + sinceContactMillis)));
    }

    private void stop(String id) {
        statuses.remove(id);
        failures.put(id, "it is not connected");
    }

    /** Returns the verdict, the tolerance and the findings. */
    private ClusterHealth health() {
        Map<String, Report> reports = new HashMap<>();
        statuses.forEach((id, status) -> {
            Map<String, Object> fields = new HashMap<>(status);
            fields.putIfAbsent("reachable", List.copyOf(statuses.keySet()));
            reports.put(
                    id,
                    new Report(new JsonObject(fields), id.equals("n1") ? List.copyOf(followers.values()) : List.of()));
        });
        return HealthCheck.of(
                new Observations("n2", members, reports, failures, stalledMillis, List.of()),
                Instant.parse("2030-01-10T00:00:00Z"));
    }

    private String check() {
        ClusterHealth health = health();
        return health.verdict().label() + " " + health.currentFailureTolerance() + " "
                + health.findings().stream()
                        .map(finding -> finding.name() + " " + finding.where())
                        .toList();
    }

    @Test
    void stoppedVoterLowersFailureToleranceBeforeTheLeaderNoticesIt() {
        assertThat(check()).isEqualTo("healthy 2 []");
        stop("n5");
        assertThat(check()).isEqualTo("unknown 1 [not-checked n5]");
        progress("n5", 0, 3_010);
        assertThat(check()).isEqualTo("degraded 1 [member-down n5]");
    }

    @Test
    void deadMemberStaysReportedAsDownAfterAnElection() {
        stop("n5");
        progress("n5", LAST_INDEX, 10);
        assertThat(check()).isEqualTo("degraded 1 [member-down n5]");
    }

    @Test
    void laggingPartitionedAndWipedVotersDoNotCountTowardsFailureTolerance() {
        progress("n3", 10_001, 10);
        assertThat(check()).isEqualTo("degraded 1 [member-behind n3]");
        progress("n3", 0, 9_000);
        assertThat(check()).isEqualTo("degraded 1 [member-cut-off n3]");
        status("n4").put("dataDirectoryId", "new");
        assertThat(check()).isEqualTo("degraded 0 [member-cut-off n3, member-behind n4]");
    }

    @Test
    void voterWithoutAKnownLeaderDoesNotCountTowardsFailureTolerance() {
        status("n3").remove("leader");
        assertThat(check()).isEqualTo("unknown 1 [not-checked n3]");
    }

    @Test
    void learnersDoNotAffectTheTolerance() {
        members.set(4, new Member("n5", false, true, "d5", "host:5"));
        assertThat(check()).isEqualTo("degraded 1 [member-behind n5]");
        members.set(4, new Member("n5", false, false, "d5", "host:5"));
        assertThat(check()).isEqualTo("healthy 1 []");
        stop("n5");
        progress("n5", 0, 9_000);
        assertThat(check()).isEqualTo("degraded 1 [member-down n5]");
    }

    @Test
    void failureToleranceIsZeroIfTheLeaderDoesNotRespond() {
        stop("n1");
        assertThat(check()).isEqualTo("unknown 0 [not-checked n1, not-checked the cluster]");
        statuses.values().forEach(status -> status.remove("leader"));
        assertThat(check()).isEqualTo("unavailable 0 [member-down n1, no-leader the cluster]");
    }

    @Test
    void onlyAServerThatKnowsALeaderAdvisesRemovingAMember() {
        stop("n5");
        progress("n5", 0, 9_000);
        assertThat(health().findings()).anyMatch(finding -> finding.mend().contains("member remove n5"));

        List.of("n1", "n3", "n4").forEach(this::stop);
        status("n2").remove("leader");
        assertThat(health().findings())
                .hasSize(5)
                .noneMatch(finding -> finding.mend().contains("member remove"));
        assertThat(health().findings().get(4).mend()).containsSubsequence("Restart the servers", "balsa recover");
    }

    @Test
    void leaderThatHasLostItsMajorityDoesNotAdviseRemovingAMember() {
        for (String id : List.of("n4", "n5")) {
            stop(id);
            progress(id, 0, 9_000);
        }
        assertThat(health().findings()).allMatch(finding -> finding.mend().contains("member remove"));
        status("n3").put("dataDirectoryId", "new");
        assertThat(health().findings())
                .hasSize(3)
                .noneMatch(finding -> finding.mend().contains("member remove"));
    }

    @Test
    void settingsAreComparedOnlyBetweenTheServersThatReportThem() {
        status("n1").put("sharedSettings", new JsonObject(Map.of("quota-mb", "4096", "etcd-port", "on")));
        status("n2").put("sharedSettings", new JsonObject(Map.of("quota-mb", "4096")));
        assertThat(check()).isEqualTo("healthy 2 []");
        status("n4").put("sharedSettings", new JsonObject(Map.of("quota-mb", "4096", "etcd-port", "off")));
        assertThat(check()).isEqualTo("healthy 2 [settings-differ --etcd-port]");
        assertThat(health().findings().get(0).what()).endsWith(": n1 on, n4 off");
    }

    @Test
    void healthIsUnknownWhenTheRespondingLeaderIsSupersededByAnUnreachableOneInALaterTerm() {
        stop("n5");
        status("n4").putAll(Map.of("leader", "n5", "term", "8"));
        assertThat(check()).startsWith("unknown 0 ");
    }

    @Test
    void serverThatIsNotAMemberDoesNotReportAHealthyCluster() {
        followers.remove("n2");
        assertThat(check()).isEqualTo("unknown 0 [not-checked n2]");
        members.clear();
        assertThat(check()).isEqualTo("unavailable 0 [no-leader n2]");
    }

    @Test
    void expiringCertificateCausesAWarningAndAnExpiredOneDegradesHealth() {
        status("n3").put("certificateExpiresAt", "2030-01-18T00:00:00Z");
        assertThat(check()).isEqualTo("healthy 2 []");
        status("n3").put("certificateExpiresAt", "2030-01-12T00:00:00Z");
        assertThat(check()).isEqualTo("healthy 2 [certificate-expires n3]");
        status("n3").put("certificateExpiresAt", "2030-01-09T00:00:00Z");
        assertThat(check()).isEqualTo("degraded 2 [certificate-expired n3]");
    }

    @Test
    void leaseClockThatIsHeldForLongerThanAfterARestartCausesAWarning() {
        status("n1").put("leaseHoldMillis", "5000");
        assertThat(check()).isEqualTo("healthy 2 []");
        status("n1").put("leaseHoldMillis", "6000");
        assertThat(check()).isEqualTo("healthy 2 [lease-clock-held n1]");
    }

    @Test
    void clusterHealthIsDegradedWhenAServerIsOutOfStorageSpace() {
        status("n3").put("writable", "false");
        assertThat(check()).isEqualTo("degraded 2 [out-of-room n3]");
    }

    private void delay(String id, long flushMillis, long pauseMillis) {
        status(id)
                .putAll(Map.of(
                        "flushMillis",
                        "" + flushMillis,
                        "pauseMillis",
                        "" + pauseMillis,
                        "sustainedDelayMillis",
                        "" + Math.max(flushMillis, pauseMillis)));
    }

    @Test
    void slowServerIsNamedWithItsCauseAndCountsOnlyWhileItCanHelpCommit() {
        statuses.keySet().forEach(id -> delay(id, 2, 0));
        delay("n1", 52, 0);
        delay("n3", 10, 80);
        assertThat(check()).isEqualTo("degraded 2 [member-slow n1, member-slow n3]");
        assertThat(health().findings())
                .extracting(Finding::what)
                .containsExactly("its disk takes 52 ms per log flush", "its process keeps pausing for 80 ms");
        delay("n3", 900, 0);
        assertThat(check()).startsWith("degraded 1 ");
    }

    @Test
    void equallySlowDisksAreReportedOnlyIfTheyAreVerySlow() {
        statuses.keySet().forEach(id -> delay(id, 40, 0));
        assertThat(check()).isEqualTo("healthy 2 []");
        statuses.keySet().forEach(id -> delay(id, 150, 0));
        assertThat(health().findings())
                .hasSize(5)
                .noneMatch(finding -> finding.mend().contains("transfer"));
    }

    @Test
    void serverThatAnotherMemberReachesOrThatSaysItIsStuckIsNotDown() {
        stop("n5");
        progress("n5", 0, 9_000);
        status("n3").put("reachable", List.of("n1", "n2", "n4", "n5"));
        assertThat(check()).isEqualTo("degraded 1 [member-cut-off n5]");
        stalledMillis.put("n5", 9_000L);
        assertThat(check()).isEqualTo("degraded 1 [member-stuck n5]");
    }

    @Test
    void stuckServerBlamesOnlyItself() {
        List.of("n1", "n3", "n4", "n5").forEach(this::stop);
        status("n2").remove("leader");
        status("n2").put("stalledMillis", "2000");
        assertThat(check()).isEqualTo("unavailable 0 [member-stuck n2]");
    }

    @Test
    void followerThatAloneHasLostTheLeaderIsCutOff() {
        stop("n1");
        status("n2").remove("leader");
        status("n2").put("leaderContactMillis", "9000");
        assertThat(check()).contains("member-cut-off n2").doesNotContain("member-down");
    }

    @Test
    void serverThatRespondedToTheClientIsNotDown() {
        stop("n5");
        progress("n5", 0, 9_000);
        ClusterHealth corrected = DirectResponses.correct(health(), new JsonObject(Map.of("id", "n5")));
        assertThat(corrected.stateOf("n5")).isEqualTo(ClusterHealth.MemberState.CUT_OFF);
        assertThat(corrected.summary()).startsWith("n5 is cut off.");
        assertThat(corrected.findings()).extracting(Finding::name).containsExactly("member-cut-off");
    }

    @Test
    void serverWithoutSpaceForASnapshotIsEmptiedOnlyIfAllOtherVotersAreUp() {
        status("n3").putAll(Map.of("snapshotMissingBytes", "100", "fileBytes", "200", "revision", "5"));
        assertThat(check()).isEqualTo("degraded 1 [no-room-for-snapshot n3]");
        assertThat(health().findings().get(0).mend()).contains("empty its data directory");
        stop("n5");
        assertThat(health().findings().get(0).mend()).contains("Enlarge").doesNotContain("empty");
    }

    @Test
    void voterThatHasLostEntriesDoesNotCount() {
        followers.put("n3", new JsonObject(Map.of("id", "n3", "lostEntries", "true")));
        assertThat(check()).isEqualTo("degraded 1 [log-lost n3]");
    }

    @Test
    void voterWithoutCurrentDataDoesNotCountHoweverFewEntriesItLacks() {
        status("n3").put("data", "behind");
        assertThat(check()).isEqualTo("degraded 1 [member-behind n3]");
        status("n3").putAll(Map.of("data", "missing", "writable", "false"));
        assertThat(check()).isEqualTo("degraded 1 [data-missing n3]");
    }

    @Test
    void adviceDoesNotAssumeThatAnUnresponsiveServerIsStopped() {
        statuses.remove("n5");
        failures.put("n5", "timed out after 500 ms");
        progress("n5", 0, 9_000);
        assertThat(health().findings().get(0).mend()).contains("hung").doesNotContain("Start the server");
    }

    @Test
    void brokenLinksBetweenFollowersLowerTheToleranceAndAreNamed() {
        status("n2").put("reachable", List.of("n1", "n4", "n5"));
        assertThat(check()).isEqualTo("degraded 1 [link-down n2]");
        assertThat(health().findings().get(0).what()).contains("cannot reach n3,");
        status("n4").put("reachable", List.of("n1", "n2", "n3"));
        assertThat(check()).isEqualTo("degraded 1 [link-down n2, link-down n4]");
        status("n2").put("reachable", List.of("n1"));
        assertThat(check()).isEqualTo("degraded 0 [link-down n2, link-down n4]");
        status("n4").remove("reachable");
        assertThat(check()).isEqualTo("degraded 1 [link-down n2]");
    }

    @Test
    void observerNamesItsOwnBrokenLinkOnlyWhileTheLeaderHearsTheOtherEnd() {
        stop("n3");
        for (String id : List.of("n1", "n4", "n5")) {
            status(id).put("reachable", List.of("n1", "n2", "n3", "n4", "n5"));
        }
        status("n2").put("reachable", List.of("n1", "n4", "n5"));
        assertThat(check()).isEqualTo("degraded 1 [not-checked n3, link-down n2]");
        progress("n3", 0, 2_000);
        assertThat(check()).isEqualTo("unknown 1 [not-checked n3]");
    }

    private void place(String field, String... names) {
        for (int i = 0; i < names.length; i++) {
            status("n" + (i + 1)).put(field, names[i]);
        }
    }

    @Test
    void nodeWithAMajorityIsReportedWithoutChangingTheVerdictOrTheTolerance() {
        place("nodeName", "x", "x", "y", "y", "z");
        assertThat(check()).isEqualTo("healthy 2 []");
        place("nodeName", "x", "x", "y", "y", "y");
        assertThat(check()).isEqualTo("healthy 2 [shared-node node y]");
        assertThat(health().summary()).endsWith("2 voter failures. The loss of node y would stop it.");
        assertThat(health().findings().get(0).what()).endsWith("n3, n4, n5");
    }

    @Test
    void nodeWithTwoOfFiveVotersIsReportedWhileAnotherVoterIsDown() {
        place("nodeName", "x", "x", "y", "z", "w");
        stop("n5");
        progress("n5", 0, 3_010);
        assertThat(check()).isEqualTo("degraded 1 [member-down n5, shared-node node x]");
    }

    @Test
    void laggingVoterCannotMakeUpForASharedNode() {
        place("nodeName", "x", "x", "y", "z", "w");
        progress("n5", 20_000, 10);
        assertThat(check()).isEqualTo("degraded 1 [member-behind n5, shared-node node x]");
    }

    @Test
    void nodeWithOneVoterIsNotSharedEvenWithoutTolerance() {
        place("nodeName", "v", "w", "x", "y", "z");
        List.of("n4", "n5").forEach(id -> progress(id, 20_000, 10));
        assertThat(check()).isEqualTo("degraded 0 [member-behind n4, member-behind n5]");
    }

    @Test
    void serversWithoutALocationAndLearnersShareNoNode() {
        place("nodeName", "x", "x", "", "");
        assertThat(check()).isEqualTo("healthy 2 []");
        place("nodeName", "x", "y", "z", "x", "x");
        members.replaceAll(member -> new Member(
                member.id(), member.id().compareTo("n4") < 0, false, member.directoryId(), member.raftAddress()));
        assertThat(check()).isEqualTo("healthy 1 []");
    }

    @Test
    void zoneWithAMajorityIsReportedOnlyIfThereAreSeveralZones() {
        place("zone", "a", "a", "a", "a", "a");
        assertThat(check()).isEqualTo("healthy 2 []");
        place("zone", "a", "a", "b", "b", "c");
        assertThat(check()).isEqualTo("healthy 2 []");
        place("zone", "a", "a", "a", "b", "c");
        assertThat(check()).isEqualTo("healthy 2 [shared-zone zone a]");
    }

    @Test
    void twoVotersAreReportedUnlessAThirdIsJoining() {
        members.subList(2, 5).clear();
        List.of("n4", "n5").forEach(followers::remove);
        members.add(new Member("n3", false, true, "d3", "host:3"));
        assertThat(check()).isEqualTo("degraded 0 [member-behind n3]");
        members.remove(2);
        followers.remove("n3");
        assertThat(check()).isEqualTo("healthy 0 [two-voters the cluster]");
    }

    @Test
    void clusterOfTheHelmChartGetsTheChartsRemedies() {
        stop("n5");
        progress("n5", 0, 3_010);
        status("n2").put("raftAddress", "store-1.other-servers.prod.svc:9081");
        assertThat(health().findings().get(0).mend()).contains("balsa member remove n5");
        status("n2").put("raftAddress", "my-store-1.my-store-servers.prod.svc:9081");
        assertThat(health().findings().get(0).mend())
                .contains("the pod my-store-4", "Replace a lost node")
                .doesNotContain("member remove");
        place("nodeName", "x", "x");
        assertThat(health().findings().get(1).mend())
                .contains("With Helm", "separateNodes=required", "separateNodes=none", "With Kustomize");
        assertThat(new HelmRelease("my-store").withoutMajority()).contains("partitioned", "quarantined");
    }
}
