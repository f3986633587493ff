package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.machine.StateHash;
import io.balsa.node.NodeStatus;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Checks liveness after the faults stop: a leader is elected, requests succeed, replicas converge and the cluster
 * becomes idle.
 */
final class Recovery {
    /** Longer than the six seconds after which a broken snapshot transfer is abandoned. */
    private static final int NO_PROGRESS_SECONDS_MAX = 15;

    /** A follower may need several rounds, because clients write between them. */
    private static final int REPLICATION_ROUNDS_MAX = 3;

    /** Enough to replicate the longest log at one entry per round trip. */
    private static final int REPLICATION_STEPS_MAX = 600;

    private static final long REPLICATION_STEP_MICROS = 100_000;

    /**
     * The time to detect a divergence, in election timeouts. A hash comparison can take ten, and may have to wait for
     * the previous one.
     */
    private static final int DIVERGED_ELECTIONS_MAX = 40;

    private static final long STEP_MICROS = 50_000;

    private final Simulation simulation;

    Recovery(Simulation simulation) {
        this.simulation = simulation;
    }

    void run() {
        // The leader may be about to step down, and messages in flight may cause one more election.
        simulation.scheduler.runUntil(simulation.scheduler.nowMicros()
                + simulation.faults.stragglerMicros()
                + 3_000L * simulation.faults.timeouts.electionMillisMax());
        awaitLeader();
        awaitDivergenceDetection();
        NodeId leader = agreedLeader();
        long term = status(simulation.server(leader)).term();
        Map<String, Long> before = simulation.counts();
        awaitService(before);
        for (int rounds = 0; !isServed(before) && rounds < REPLICATION_ROUNDS_MAX; rounds++) {
            simulation.count("recovery waited for replication");
            awaitReplication();
            awaitService(before);
        }
        checkProgress(before, "write");
        checkProgress(before, "read");

        simulation.clients().forEach(SimulatedClient::stop);
        if (!awaitIdleClients()) {
            // With a small replication window, the leader's backlog can take longer than several attempts of a call.
            awaitReplication();
            require(awaitIdleClients(), "Progress", "a client's call is still pending");
        }
        if (!simulation.blackBox) {
            awaitLeaseExpiry();
            awaitHistoryRemoval();
            catchUp();
            await(
                    NO_PROGRESS_SECONDS_MAX * Simulation.SECOND,
                    () -> simulation.members().stream()
                            .noneMatch(server -> running(server).snapshots.openCount() > 0));
            catchUp(); // A learner may have been promoted meanwhile.
            checkConvergence();
        } else {
            simulation.scheduler.runUntil(
                    simulation.scheduler.nowMicros() + 3 * Simulation.SECOND); // Let followers catch up.
        }

        long messagesBefore = simulation.messages();
        simulation.scheduler.runUntil(simulation.scheduler.nowMicros() + Simulation.SECOND);
        long heartbeats = Simulation.SECOND / (simulation.faults.timeouts.heartbeatMillis() * 1_000L) + 2;
        require(
                simulation.messages() - messagesBefore
                        <= 3 * heartbeats * (simulation.members().size() - 1) + nonMemberMessagesMax(heartbeats),
                "MessagesDoNotMultiply",
                "an idle cluster of %d sends %d messages a second",
                simulation.members().size(),
                simulation.messages() - messagesBefore);
        checkStableLeader(leader, term);
    }

    /** A leader may hand over only if its removal, which was requested during the faults, has committed since. */
    private void checkStableLeader(NodeId leader, long term) {
        require(
                agreedLeader().equals(leader)
                        ? status(simulation.server(leader)).term() == term
                        : !simulation.committed.membership().contains(leader),
                "StableLeader",
                "%s led term %d, and no fault has happened since; now %s leads term %d",
                leader,
                term,
                agreedLeader(),
                status(simulation.server(agreedLeader())).term());
    }

    /**
     * Waits for the abandoned leases to expire. In a lock's queue they expire one after another, so each may need a
     * full TTL. After an outage, the leader first gives their clients five seconds to reconnect.
     */
    private void awaitLeaseExpiry() {
        long slowestMicros = LeaseHolder.TTL_MILLIS_MAX * 1_000 * (100 + simulation.faults.clockDriftPercent) / 100;
        await(
                LockContender.WAIT_MILLIS_MAX * 1_000
                        + simulation.committed.leases() * slowestMicros
                        + 5 * Simulation.SECOND * (100 + simulation.faults.clockDriftPercent) / 100
                        + 2 * Simulation.SECOND,
                () -> simulation.committed.leases() == 0);
        require(simulation.committed.leases() == 0, "LeasesExpire", "an abandoned lease did not expire");
    }

    /** Waits until the operator has disabled history and the leader has removed all of it. */
    private void awaitHistoryRemoval() {
        BooleanSupplier isGone = () -> !simulation.committed.history().enabled()
                && simulation.members().stream()
                        .noneMatch(server -> server.isLeader()
                                && status(server).state().history().bytes() > 0);
        await(REPLICATION_STEPS_MAX * REPLICATION_STEP_MICROS, isGone);
        require(isGone.getAsBoolean(), "HistoryIsBounded", "history remains after it was turned off");
    }

    private boolean awaitIdleClients() {
        BooleanSupplier areIdle = () -> simulation.clients().stream().allMatch(SimulatedClient::idle);
        await(Simulation.SECOND + 2 * simulation.clientTimeoutMicros(), areIdle);
        return areIdle.getAsBoolean();
    }

    private void awaitLeader() {
        long electionsMicros = electionsUntilLeader() * simulation.faults.timeouts.electionMillisMax() * 1_000L;
        await(electionsMicros, this::hasAgreedLeader);
        if (!hasAgreedLeader() && isRemovalPending()) {
            // A server that is being removed gets no heartbeats, and committing its removal may need a voter that lags
            // far behind.
            await(REPLICATION_STEPS_MAX * REPLICATION_STEP_MICROS, () -> !isRemovalPending());
            await(electionsMicros, this::hasAgreedLeader); // A removed leader hands over only now.
        }
    }

    private boolean isRemovalPending() {
        return simulation.members().stream()
                .filter(server -> server.process() != null && server.isLeader())
                .anyMatch(leader -> simulation.members().stream()
                        .anyMatch(member -> !status(leader).membership().contains(member.id)));
    }

    /**
     * Returns the number of election timeouts to wait. Allows ten times more if every remaining vote is needed, because
     * most elections then end in a split vote.
     */
    private long electionsUntilLeader() {
        Membership membership = simulation.committed.membership();
        long present = membership.members().stream()
                .filter(member -> member.role() == Member.Role.VOTER
                        && member.directoryId().equals(simulation.server(member.id()).directoryId))
                .count();
        return simulation.faults.electionsUntilLeader * (present <= membership.majority() ? 10 : 1);
    }

    /** Advances the simulation until the condition holds or {@code microsMax} has passed. */
    private void await(long microsMax, BooleanSupplier condition) {
        long until = simulation.scheduler.nowMicros() + microsMax;
        while (!condition.getAsBoolean() && simulation.scheduler.nowMicros() < until) {
            simulation.scheduler.runUntil(Math.min(until, simulation.scheduler.nowMicros() + STEP_MICROS));
        }
    }

    /** Returns whether all members are running and follow the same leader, which is not being removed. */
    private boolean hasAgreedLeader() {
        return simulation.members().stream().allMatch(server -> server.process() != null)
                && simulation.members().stream()
                        .anyMatch(server -> server.isLeader()
                                && running(server).raft.membership().isVoter(server.id))
                && simulation.members().stream()
                                .map(server ->
                                        Optional.ofNullable(status(server).leader()))
                                .distinct()
                                .count()
                        == 1;
    }

    /**
     * Waits until every diverged server is detected and replaced, which may change the leader. Only applied state can
     * be compared, and with tiny messages and windows a follower never catches up under load. After a first timeout,
     * clients therefore pause while any server lags, and the wait continues while that lag shrinks.
     */
    private void awaitDivergenceDetection() {
        long electionMicros = simulation.faults.timeouts.electionMillisMax() * 1_000L;
        long timeoutMicros = DIVERGED_ELECTIONS_MAX * electionMicros + simulation.clientTimeoutMicros();
        long until = simulation.scheduler.nowMicros() + timeoutMicros;
        long alarms = simulation.counts().getOrDefault("divergence detected", 0L);
        boolean extended = false;
        long lag = Long.MAX_VALUE;
        boolean needsRestart =
                simulation.members().stream().anyMatch(server -> server.process() == null); // Just quarantined.
        while (simulation.members().stream().anyMatch(SimulatedServer::isSuspect)) {
            needsRestart = true;
            simulation.members().stream().filter(this::hasReconverged).forEach(SimulatedServer::markReconverged);
            List<SimulatedServer> diverged = simulation.members().stream()
                    .filter(SimulatedServer::isSuspect)
                    .toList();
            simulation.setClientsPaused(
                    extended && simulation.members().stream().anyMatch(this::isBehind));
            if (simulation.scheduler.nowMicros() >= until && maxApplyLag() < lag) {
                simulation.count("divergence detection waited for a slow member");
                extended = true;
                lag = maxApplyLag();
                until += 2 * timeoutMicros + lag * REPLICATION_STEP_MICROS; // Adds time to catch up.
            } else if (simulation.scheduler.nowMicros() >= until) {
                // An earlier alarm counts, because it is not repeated while a membership change cannot commit.
                boolean hasAlarm = simulation.counts().getOrDefault("divergence detected", 0L) > alarms
                        || diverged.stream().allMatch(simulation.divergences::isDisputed);
                require(
                        lacksCorrectMajority() && (hasAlarm || isLeaderDiverged()),
                        "DivergenceIsDetected",
                        "%d us after healing, the divergence of %s is still undetected",
                        timeoutMicros,
                        diverged.stream().map(server -> server.id).toList());
                diverged.forEach(simulation.divergences::replaceManually);
                until += timeoutMicros;
            }
            simulation.scheduler.runUntil(simulation.scheduler.nowMicros() + electionMicros);
        }
        simulation.setClientsPaused(false);
        if (needsRestart) {
            simulation.scheduler.runUntil(simulation.scheduler.nowMicros() + Simulation.SECOND);
            awaitLeader();
        }
    }

    /** Returns the number of committed entries that the slowest member has not applied. */
    private long maxApplyLag() {
        return simulation.members().stream()
                .map(SimulatedServer::process)
                .mapToLong(
                        process -> process == null ? 0 : simulation.committed.lastIndex() - process.state.lastApplied())
                .max()
                .orElse(0);
    }

    private boolean isBehind(SimulatedServer server) {
        SimulatedServer.Incarnation process = server.process();
        return process != null && process.state.lastApplied() < simulation.committed.lastIndex();
    }

    /**
     * Returns whether later writes overwrote the corruption before it was detected, so that the state equals that of a
     * correct server at the same index.
     */
    private boolean hasReconverged(SimulatedServer server) {
        SimulatedServer.Incarnation process = server.process();
        return process != null
                && server.isSuspect()
                && !process.state.isLossPending()
                && simulation.members().stream()
                        .filter(other -> !other.isSuspect() && other.process() != null)
                        .map(Recovery::running)
                        .anyMatch(other -> other.state.lastApplied() == process.state.lastApplied()
                                && other.machine.stateHash() == process.machine.stateHash()
                                && StateHash.of(other.state) == StateHash.of(process.state));
    }

    /**
     * Returns whether too few correct voters can report a hash to form a majority, so that an operator must decide.
     * This happens with two voters, or if a voter needs a snapshot, which a leader with a disputed state does not send.
     */
    private boolean lacksCorrectMajority() {
        return simulation.members().stream()
                .map(SimulatedServer::process)
                .filter(process -> process != null && process.raft.isLeader())
                .anyMatch(leader -> {
                    List<NodeId> voters = leader.raft.membership().voters();
                    long correctVoters = voters.stream()
                            .filter(voter -> !simulation.server(voter).isSuspect()
                                    && leader.raft.replication().matchIndexOf(voter)
                                            >= leader.raft.lastCompacted().index())
                            .count();
                    return correctVoters <= voters.size() / 2;
                });
    }

    /**
     * A diverged leader sends no snapshots in the simulation. If its followers need one, nothing is committed or
     * compared.
     */
    private boolean isLeaderDiverged() {
        return simulation.members().stream().anyMatch(server -> server.isLeader() && server.isSuspect());
    }

    private void awaitService(Map<String, Long> before) {
        await(2 * Simulation.SECOND + simulation.clientTimeoutMicros(), () -> isServed(before));
    }

    private boolean isServed(Map<String, Long> before) {
        return hasSucceeded(before, "write") && hasSucceeded(before, "read");
    }

    private boolean hasSucceeded(Map<String, Long> before, String kind) {
        return countSince(before, kind) + countSince(before, "retried " + kind) > 0;
    }

    /**
     * Pauses the clients until no log grows anymore. With tiny messages and windows, lagging servers can block commits
     * and linearizable reads for a long time. A snapshot transfer counts as progress while it gets further than any
     * before it to that server.
     */
    private void awaitReplication() {
        simulation.setClientsPaused(true);
        long before = -1;
        Map<NodeId, SnapshotProgress> snapshots = new HashMap<>();
        for (int steps = 0; steps < REPLICATION_STEPS_MAX && lastIndexSum() > before; steps++) {
            before = lastIndexSum();
            for (int seconds = 0; seconds < NO_PROGRESS_SECONDS_MAX && lastIndexSum() <= before; seconds++) {
                simulation.scheduler.runUntil(simulation.scheduler.nowMicros() + Simulation.SECOND);
                if (anySnapshotAdvances(snapshots)) {
                    seconds = 0;
                }
            }
        }
        simulation.setClientsPaused(false);
    }

    private long lastIndexSum() {
        return simulation.members().stream()
                .mapToLong(server -> status(server).log().lastIndex())
                .sum();
    }

    /** Checks that a call of this kind succeeded if at least two were started. A single one may still be in flight. */
    private void checkProgress(Map<String, Long> before, String kind) {
        long begun = countSince(before, kind + " begun");
        require(
                hasSucceeded(before, kind) || begun < 2,
                "Progress",
                "after everything has healed, none of %d calls to %s succeeds",
                begun,
                kind);
    }

    private long countSince(Map<String, Long> before, String what) {
        return simulation.counts().getOrDefault(what, 0L) - before.getOrDefault(what, 0L);
    }

    /**
     * Waits until all members have applied the complete log. This may be slow, so it fails only if neither the slowest
     * member nor a snapshot transfer makes progress. The log can still grow, when a learner is promoted.
     */
    void catchUp() {
        long least = -1;
        long applied = leastApplied();
        Map<NodeId, SnapshotProgress> snapshots = new HashMap<>();
        int noProgressSeconds = 0;
        while (applied < lastLogIndex()) {
            noProgressSeconds = anySnapshotAdvances(snapshots) || applied > least ? 0 : noProgressSeconds + 1;
            require(
                    noProgressSeconds <= NO_PROGRESS_SECONDS_MAX,
                    "EqualServers",
                    "%d entries are committed, but a server is stuck at %d",
                    simulation.committed.lastIndex(),
                    applied);
            least = applied;
            simulation.scheduler.runUntil(simulation.scheduler.nowMicros() + Simulation.SECOND);
            applied = leastApplied();
        }
    }

    private boolean anySnapshotAdvances(Map<NodeId, SnapshotProgress> snapshots) {
        boolean advances = false;
        for (SimulatedServer server : simulation.members()) {
            advances |= snapshots
                    .computeIfAbsent(server.id, id -> new SnapshotProgress())
                    .advancesTo(server.receivedSnapshotBytes());
        }
        return advances;
    }

    /** How much of a snapshot one server has received. */
    private static final class SnapshotProgress {
        private long mostArrived;
        private boolean mayRestart = true;

        boolean advancesTo(long arrived) {
            if (arrived < mostArrived && mayRestart) {
                mayRestart = false; // The clients' last writes may have compacted the log past a snapshot in transit.
                mostArrived = 0;
            }
            boolean advances = arrived > mostArrived;
            mostArrived = Math.max(mostArrived, arrived);
            return advances;
        }
    }

    private long lastLogIndex() {
        return simulation.members().stream()
                .mapToLong(server -> status(server).log().lastIndex())
                .max()
                .orElseThrow();
    }

    private long leastApplied() {
        return simulation.members().stream()
                .mapToLong(server -> status(server).state().appliedIndex())
                .min()
                .orElseThrow();
    }

    /** Returns the allowance for the vote requests that removed servers keep sending, and for the responses. */
    private long nonMemberMessagesMax(long heartbeats) {
        return 2
                * heartbeats
                * simulation.servers().size()
                * (simulation.servers().size() - simulation.members().size());
    }

    private NodeId agreedLeader() {
        NodeId leader = status(simulation.members().get(0)).leader();
        for (SimulatedServer server : simulation.members()) {
            NodeStatus status = status(server);
            require(
                    leader != null && leader.equals(status.leader()),
                    "LeaderAfterHealing",
                    "%d election timeouts after everything has healed, %s follows %s and %s follows %s",
                    electionsUntilLeader(),
                    simulation.members().get(0).id,
                    leader,
                    server.id,
                    status.leader());
        }
        if (leader == null || !simulation.server(leader).isLeader()) {
            throw new SimulationFailure("LeaderAfterHealing", leader + " has followers but is not the leader");
        }
        return leader;
    }

    private void checkConvergence() {
        NodeStatus one = status(simulation.members().get(0));
        for (SimulatedServer server : simulation.members()) {
            NodeStatus status = status(server);
            require(
                    status.state().appliedIndex() == simulation.committed.lastIndex()
                            && status.log().lastIndex() == one.log().lastIndex()
                            && status.state().appliedIndex() == status.log().lastIndex(),
                    "EqualServers",
                    "%d entries are committed; %s",
                    simulation.committed.lastIndex(),
                    status);
            require(
                    status.pending().writes() == 0 && status.pending().reads() == 0,
                    "ExactlyOneResponse",
                    "requests are still pending: %s",
                    status);
            SimulatedServer.Incarnation process = running(server);
            require(
                    process.snapshots.openCount() == 0,
                    "NoOpenSnapshot",
                    "%s has leaked %d open snapshots",
                    server.id,
                    process.snapshots.openCount());
            simulation.committed.checkStateHash(server, process, status.state().appliedIndex());
            simulation.checks.journal(server, status, process.journal.elections());
        }
    }

    static SimulatedServer.Incarnation running(SimulatedServer server) {
        SimulatedServer.Incarnation process = server.process();
        if (process == null) {
            throw new SimulationFailure("Progress", server.id + " is down after everything has healed");
        }
        return process;
    }

    private static NodeStatus status(SimulatedServer server) {
        return running(server).loop.status();
    }
}
