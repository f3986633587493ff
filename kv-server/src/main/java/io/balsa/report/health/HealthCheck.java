package io.balsa.report.health;

import io.balsa.base.json.JsonObject;
import io.balsa.report.health.ClusterHealth.MemberState;
import io.balsa.report.health.ClusterHealth.Verdict;
import io.balsa.report.health.Observations.Member;
import io.balsa.report.health.Observations.Report;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Computes a cluster's health. A member is up only if it responds and the leader confirms that it replicates the log.
 * Either test alone would mislead: a wiped or partitioned server still responds, and a server that has just died was
 * still in recent contact with the leader.
 */
public final class HealthCheck {
    /**
     * A follower without leader contact for longer is considered partitioned. Spans several heartbeats in any preset.
     */
    private static final long CONTACT_MILLIS_MAX = 3_000;

    /** A follower that lags by more entries is reported as behind, as in the alert BalsaServerBehind. */
    private static final long LAG_MAX = 10_000;

    /** A member that has stopped responding stays in the other servers' {@code reachable} lists for up to this long. */
    private static final long REACHABLE_MILLIS_MAX = 4_000;

    /** A follower that hangs exceeds this time without leader contact before any server gives up its connection. */
    private static final long LIVE_MILLIS_MAX = 1_000;

    static final String DOWN = "member-down";
    static final String CUT_OFF = "member-cut-off";
    public static final String TWO_VOTERS = "two-voters";

    private static final String NOT_CAUGHT_UP = "the server has not yet applied the committed entries";
    private static final String CLUSTER = "the cluster";
    private static final String RETRY =
            "Check again in a few seconds. If this persists, check the network between the servers.";

    private final Observations observations;
    private final @Nullable Report leader;
    private final boolean isLeaderMissing;
    private final Map<String, JsonObject> followers = new HashMap<>();
    private final Map<String, MemberState> states = new LinkedHashMap<>();
    private final List<Finding> findings = new ArrayList<>();

    private HealthCheck(Observations observations) {
        this.observations = observations;
        // A deposed leader may not know it yet, so only the latest term with a leader counts.
        String leaderId = observations.reports().values().stream()
                .map(Report::status)
                .filter(status -> status.has("leader"))
                .max(Comparator.comparingLong(status -> status.number("term", 0)))
                .map(status -> status.text("leader"))
                .orElse("");
        Report named = observations.reports().get(leaderId);
        leader = named != null && named.status().text("role").equals("leader") ? named : null;
        isLeaderMissing = !leaderId.isEmpty() && named == null;
        if (leader != null) {
            leader.followers().forEach(follower -> followers.put(follower.text("id"), follower));
        }
    }

    public static ClusterHealth of(Observations observations, Instant now) {
        return new HealthCheck(observations).run(now);
    }

    private ClusterHealth run(Instant now) {
        String observer = observations.observer();
        observations.duplicates().stream()
                .map(HealthCheck::duplicate)
                .distinct()
                .forEach(findings::add);
        if (observations.members().isEmpty()) {
            return withoutMembers(observer);
        }
        Report own = observations.reports().get(observer);
        if (own != null && own.status().has("claimedBy")) {
            findings.add(claimed(observer, observerAddress(), own.status().text("claimedBy")));
            return result(Verdict.UNAVAILABLE, 0, "Another cluster lists " + observer + " as a member.");
        }
        if (stalledMillis(observer) > 0) {
            return withStuckObserver(observer);
        }
        if (leader != null && !hasMembersOf(leader)) {
            findings.add(new Finding(
                    Finding.NOT_CHECKED,
                    observer,
                    "its member list differs from the leader's",
                    "Query the leader, " + leader.status().text("id") + ". If " + observer + " was removed, stop it."));
            return result(Verdict.UNKNOWN, 0, observer + " has an outdated member list.");
        }
        for (Member member : observations.members()) {
            Report report = observations.reports().get(member.id());
            MemberState state = stateOf(member, report);
            states.put(member.id(), state);
            if (report != null) {
                findings.addAll(ServerChecks.of(report.status(), now));
                ServerChecks.quarantine(report.status(), leader != null && state.isServing())
                        .ifPresent(findings::add);
            }
        }
        ServerChecks.authentication(observations.reports().values()).ifPresent(findings::add);
        ServerChecks.openRaftPorts(observations.reports().values()).ifPresent(findings::add);
        findings.addAll(SharedSettings.differences(observations.reports().values()));
        return verdict();
    }

    /** Describes a server that has formed its own cluster by accident, while {@code claimant} lists it as a member. */
    public static Finding claimed(String server, String raftAddress, String claimant) {
        return new Finding(
                "second-cluster",
                server,
                "the server rejects requests, because it formed its own cluster for lack of --peers or --join, and "
                        + claimant + " lists it as a member of another",
                "To rejoin that cluster, stop the server, move the contents of its data directory elsewhere, and start it"
                        + " with --join. To keep it separate, with its data, restart it with --peers " + server + "="
                        + raftAddress);
    }

    private ClusterHealth withoutMembers(String observer) {
        Optional<Finding> quarantine = Optional.ofNullable(
                        observations.reports().get(observer))
                .flatMap(own -> ServerChecks.quarantine(own.status(), false));
        if (quarantine.isPresent()) {
            findings.add(quarantine.get());
            findings.add(new Finding(
                    "no-leader", observer, "the server has no leader to resynchronize from", withoutMajority()));
            return result(Verdict.UNAVAILABLE, 0, observer + " has quarantined its store.");
        }
        findings.add(new Finding(
                "no-leader",
                observer,
                "the server is waiting for the other servers",
                release()
                        .map(HelmRelease::withoutMajority)
                        .orElse(
                                "Start all servers listed in --peers. If this server was started with --join, set BALSA_ENDPOINTS to the cluster's URLs and run: balsa member add "
                                        + observer + "=" + observerAddress())));
        return result(Verdict.UNAVAILABLE, 0, observer + " is not a member of a cluster yet.");
    }

    /** A stuck server cannot query the others, so it blames only itself. */
    private ClusterHealth withStuckObserver(String observer) {
        findings.add(DelayChecks.stuck(observer, stalledMillis(observer)));
        states.put(observer, MemberState.STUCK);
        return result(
                Verdict.UNAVAILABLE,
                0,
                observer + " is stuck."
                        + (observations.members().size() == 1
                                ? ""
                                : " Query another server for the state of the cluster."));
    }

    private long stalledMillis(String server) {
        Report report = observations.reports().get(server);
        return report == null
                ? observations.stalledMillis().getOrDefault(server, 0L)
                : report.status().number("stalledMillis", 0);
    }

    private MemberState stateOf(Member member, @Nullable Report report) {
        if (stalledMillis(member.id()) > 0) {
            findings.add(DelayChecks.stuck(member.id(), stalledMillis(member.id())));
            return MemberState.STUCK;
        }
        if (followers.getOrDefault(member.id(), JsonObject.EMPTY).isTrue("lostEntries")) {
            findings.add(new Finding(
                    "log-lost",
                    member.id(),
                    "the server lacks log entries that it has acknowledged, because its disk was damaged or rolled back",
                    "It is repaired within seconds. If this persists,"
                            + " stop it, empty its data directory, and start it with --join, and without --peers."));
            return MemberState.BEHIND;
        }
        if (report == null) {
            return withoutReport(member);
        }
        MemberState state = withReport(member, report.status());
        Optional<Finding> slow = DelayChecks.slow(report.status(), voterStatuses());
        slow.ifPresent(findings::add);
        return state == MemberState.UP && slow.isPresent() ? MemberState.SLOW : state;
    }

    /** Returns the observer's Raft address, or a placeholder if its report is missing. */
    private String observerAddress() {
        Report own = observations.reports().get(observations.observer());
        return own != null ? own.status().text("raftAddress") : "HOST:PORT";
    }

    private Optional<HelmRelease> release() {
        return HelmRelease.of(observerAddress());
    }

    private static Finding duplicate(Observations.Duplicate duplicate) {
        return new Finding(
                "duplicate-server",
                duplicate.id(),
                "the process at " + duplicate.rejected() + " is rejected, because it has the same ID"
                        + (duplicate.isCopy() ? " and a copy of the same data directory" : "") + " as the server at "
                        + duplicate.accepted(),
                duplicate.isCopy()
                        ? "Stop the rejected process, and do not start it with that directory again. To clone a"
                                + " cluster, use 'balsa backup FILE' and 'balsa restore FILE --data-dir DIR --raft HOST:PORT'."
                        : "Stop the rejected process. A new server needs a new --id.");
    }

    private boolean hasMembersOf(Report leading) {
        return observations.members().stream()
                .map(Member::id)
                .filter(id -> !id.equals(leading.status().text("id")))
                .collect(Collectors.toSet())
                .equals(followers.keySet());
    }

    private MemberState withoutReport(Member member) {
        String failure = observations.failures().get(member.id());
        String what = failure == null ? "the server was not queried" : "no response (" + failure + ")";
        JsonObject progress = followers.get(member.id());
        if (progress == null && (isLeaderMissing || failure == null)) {
            return unknown(member, what);
        }
        if (progress != null && hasAcknowledged(progress) && sinceContactMillis(progress) <= CONTACT_MILLIS_MAX) {
            return unknown(member, what + ", but the leader has heard from it recently");
        }
        if (observations.reports().values().stream()
                .anyMatch(report -> report.status().contains("reachable", member.id()))) {
            return progress != null && sinceContactMillis(progress) > REACHABLE_MILLIS_MAX
                    ? cutOff(member, lastContact(progress))
                    : unknown(member, what + ", but another server has heard from it recently");
        }
        findings.add(new Finding(
                DOWN,
                member.id(),
                progress == null ? what : what + "; " + lastContact(progress),
                "Check the server's process and network connection: it may be stopped, hung or unreachable."
                        + (canCommit() ? " If it is permanently lost, run: balsa member remove " + member.id() : "")));
        return MemberState.DOWN;
    }

    /**
     * Returns whether a membership change could commit. A leader is not enough, because one that has lost its majority
     * steps down only after an election timeout.
     */
    private boolean canCommit() {
        List<Member> voters = voters();
        return leader != null
                && voters.stream().filter(this::respondsWithItsData).count() > voters.size() / 2;
    }

    /** Returns whether all other voters have their data, and are a majority without this member. */
    private boolean isDispensable(Member member) {
        List<Member> others =
                voters().stream().filter(voter -> !voter.equals(member)).toList();
        return leader != null
                && others.size() > voters().size() / 2
                && others.stream().allMatch(this::respondsWithItsData);
    }

    private boolean respondsWithItsData(Member member) {
        Report report = observations.reports().get(member.id());
        return report != null && !hasNewDirectory(member, report.status());
    }

    private static boolean hasNewDirectory(Member member, JsonObject status) {
        return status.has("dataDirectoryId") && !status.text("dataDirectoryId").equals(member.directoryId());
    }

    private List<Member> voters() {
        return observations.members().stream().filter(Member::isVoter).toList();
    }

    private List<JsonObject> voterStatuses() {
        return voters().stream()
                .map(voter -> observations.reports().get(voter.id()))
                .filter(Objects::nonNull)
                .map(Report::status)
                .toList();
    }

    private MemberState withReport(Member member, JsonObject status) {
        if (ServerChecks.isDataMissing(status)) {
            return MemberState.BEHIND;
        }
        if (status.number("snapshotMissingBytes", 0) > 0) {
            findings.add(ServerChecks.noSpaceForSnapshot(status, isDispensable(member)));
            return MemberState.BEHIND;
        }
        if (hasNewDirectory(member, status)) {
            return behind(member, "the server has a new data directory, and cannot vote until it has caught up");
        }
        JsonObject progress = followers.get(member.id());
        if (progress == null && isBehind(status)) {
            return behind(member, NOT_CAUGHT_UP);
        }
        if (progress == null) {
            // The member is the leader, or no leader has reported.
            long silentMillis = status.number("leaderContactMillis", 0);
            return isLeaderMissing && !status.has("leader") && silentMillis > CONTACT_MILLIS_MAX
                    ? cutOff(member, "it has not heard from the leader for " + silentMillis / 1_000 + " s")
                    : MemberState.UP;
        }
        if (sinceContactMillis(progress) > CONTACT_MILLIS_MAX) {
            return cutOff(member, lastContact(progress));
        }
        if (member.isJoining()) {
            return behind(member, "the server is joining, and cannot vote until it has caught up");
        }
        long lag = progress.number("lag", 0);
        if (lag > LAG_MAX) {
            return behind(member, "the server is " + lag + " entries behind the leader");
        }
        if (isBehind(status)) {
            return behind(member, NOT_CAUGHT_UP);
        }
        return hasAcknowledged(progress) && status.has("leader")
                ? MemberState.UP
                : unknown(member, "the server is running, but is not yet replicating the leader's log");
    }

    private static boolean isBehind(JsonObject status) {
        return status.has("leader") && status.text("data").equals("behind");
    }

    /**
     * Returns whether a follower has acknowledged any entry to this leader. Its time since the last contact is not
     * enough, because a new leader starts that timer at its election.
     */
    private boolean hasAcknowledged(JsonObject progress) {
        return leader != null && progress.number("lag", 0) < leader.status().number("lastLogIndex", Long.MAX_VALUE);
    }

    private static long sinceContactMillis(JsonObject progress) {
        return progress.number("sinceContactMillis", 0);
    }

    private String lastContact(JsonObject progress) {
        return "the leader has not heard from it "
                + (hasAcknowledged(progress) ? "for " + sinceContactMillis(progress) / 1_000 + " s" : "in this term");
    }

    private MemberState unknown(Member member, String what) {
        findings.add(new Finding(Finding.NOT_CHECKED, member.id(), what, RETRY));
        return MemberState.UNKNOWN;
    }

    private MemberState cutOff(Member member, String why) {
        findings.add(new Finding(
                CUT_OFF,
                member.id(),
                "the server is running, but " + why,
                "Check the network between " + member.raftAddress()
                        + " and the leader. See the logs of both servers for the error."));
        return MemberState.CUT_OFF;
    }

    private boolean canHelpCommit(Member voter) {
        Report report = observations.reports().get(voter.id());
        return report != null
                && states.getOrDefault(voter.id(), MemberState.UNKNOWN).isServing()
                && DelayChecks.canHelpCommit(report.status());
    }

    private MemberState behind(Member member, String what) {
        findings.add(new Finding(
                "member-behind",
                member.id(),
                what,
                "If the server has just started, wait for it to catch up. Otherwise, check its disk and network."));
        return MemberState.BEHIND;
    }

    private ClusterHealth verdict() {
        List<Member> voters = voters();
        List<String> working =
                voters.stream().filter(this::canHelpCommit).map(Member::id).toList();
        int up = working.size();
        int majority = voters.size() / 2 + 1;
        if (isLeaderMissing) {
            findings.add(new Finding(
                    Finding.NOT_CHECKED,
                    CLUSTER,
                    "replication progress is available only from the leader",
                    "Query the leader, or check again in a few seconds."));
            return result(Verdict.UNKNOWN, 0, "The leader could not be checked.");
        }
        if (leader == null) {
            findings.add(new Finding(
                    "no-leader",
                    CLUSTER,
                    "writes are unavailable because there is no leader",
                    up >= majority
                            ? "An election usually takes less than a second. Run 'balsa"
                                    + " elections' to see why elections are failing."
                            : withoutMajority()));
            return result(
                    Verdict.UNAVAILABLE,
                    0,
                    "There is no leader. Voters up: " + up + " of " + voters.size() + "; needed: " + majority + ".");
        }
        if (ServerChecks.isDataMissing(leader.status())) {
            return result(Verdict.UNAVAILABLE, 0, "The leader's data files are missing.");
        }
        FollowerLinks links =
                new FollowerLinks(observations.reports(), leader.status().text("id"));
        List<Finding> brokenLinks = links.findings(voters.stream()
                .map(Member::id)
                .filter(id -> working.contains(id) || respondsToLeaderButNotToObserver(id))
                .toList());
        findings.addAll(brokenLinks);
        int tolerance = Math.max(0, links.reliableVotes(working) - majority);
        Optional<Finding> shared = sharedLocation(working, majority);
        shared.ifPresent(findings::add);
        twoVoters().ifPresent(findings::add);
        boolean isDegraded = !brokenLinks.isEmpty()
                || findings.stream().anyMatch(ServerChecks::degradesService)
                || states.values().stream().anyMatch(state -> state != MemberState.UP && state != MemberState.UNKNOWN);
        Verdict otherwise = states.containsValue(MemberState.UNKNOWN) ? Verdict.UNKNOWN : Verdict.HEALTHY;
        return result(
                isDegraded ? Verdict.DEGRADED : otherwise,
                tolerance,
                (brokenLinks.isEmpty() ? "" : "A link between followers is down. ")
                        + summary(tolerance)
                        + shared.map(finding -> " The loss of " + finding.where() + " would stop it.")
                                .orElse(""));
    }

    private Optional<Finding> sharedLocation(List<String> working, int majority) {
        List<JsonObject> statuses = voterStatuses().stream()
                .filter(status -> working.contains(status.text("id")))
                .toList();
        return new SharedLocations(statuses, majority).finding();
    }

    private Optional<Finding> twoVoters() {
        if (voters().size() != 2 || observations.members().stream().anyMatch(Member::isJoining)) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                TWO_VOTERS,
                CLUSTER,
                "it tolerates no failure, because a majority needs both of its voters",
                "Add a third server."));
    }

    private boolean respondsToLeaderButNotToObserver(String id) {
        return leader != null
                && observations.failures().containsKey(id)
                && leader.status().contains("reachable", id)
                && sinceContactMillis(followers.getOrDefault(id, JsonObject.EMPTY)) <= LIVE_MILLIS_MAX;
    }

    private String withoutMajority() {
        return release().map(HelmRelease::withoutMajority).orElseGet(this::restartOrRecover);
    }

    private String restartOrRecover() {
        return "Restart the servers that are down. If they are running, " + observations.observer()
                + " is partitioned from them, or is rejected as a copy: query another server."
                + " Only if a majority has permanently lost or quarantined its data, follow \"Recover from the loss of a majority\" in docs/operating/runbooks."
                + " It begins with this dry run on each stopped survivor, here for " + observations.observer()
                + ": balsa recover --data-dir DIR --raft " + observerAddress();
    }

    private String summary(int tolerance) {
        String notUp = states.entrySet().stream()
                .filter(member -> member.getValue() != MemberState.UP)
                .map(member -> member.getKey()
                        + (member.getValue() == MemberState.UNKNOWN
                                ? " could not be checked"
                                : " is " + member.getValue().label().replace('-', ' ')))
                .collect(Collectors.joining(", "));
        if (notUp.isEmpty()) {
            return (states.size() == 1 ? "The only server is up. " : "All " + states.size() + " servers are up. ")
                    + toleranceText(tolerance, "voter");
        }
        return notUp + ". " + toleranceText(tolerance, "more voter");
    }

    private static String toleranceText(int tolerance, String what) {
        return "The cluster can tolerate " + (tolerance == 0 ? "no" : tolerance) + " " + what
                + (tolerance == 1 ? " failure." : " failures.");
    }

    private ClusterHealth result(Verdict verdict, int tolerance, String summary) {
        release().ifPresent(release -> findings.replaceAll(release::adapt));
        return new ClusterHealth(verdict, tolerance, summary, states, findings);
    }
}
