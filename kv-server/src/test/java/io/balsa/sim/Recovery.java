package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.unless;

import io.balsa.kv.machine.StateHash;
import io.balsa.node.NodeStatus;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** What must come back once all faults are over: a leader soon, progress, then equal servers and silence. */
final class Recovery {
    /** A transfer that a fault has broken is given up within six seconds. */
    private static final int STANDSTILL_SECONDS_MAX = 15;

    /** Who is filled once may lack what was written meanwhile. */
    private static final int FILLS_MAX = 3;

    /** One entry a round trip, for the longest logs. */
    private static final int FILL_STEPS_MAX = 600;

    private static final long FILL_STEP_MICROS = 100_000;

    /** A question waits for ten of them, and the one before it may just have been asked. */
    private static final int DIVERGED_ELECTIONS_MAX = 40;

    private static final long STEP_MICROS = 50_000;

    private final Simulation world;

    Recovery(Simulation world) {
        this.world = world;
    }

    void run() {
        // A leader may be about to give up, and what is still on its way may call one more election.
        world.scheduler.runUntil(world.scheduler.nowMicros()
                + world.faults.stragglerMicros()
                + 3_000L * world.faults.timeouts.electionMillisMax());
        awaitLeader();
        divergedAreFound();
        NodeId leader = agreedLeader();
        long term = status(world.server(leader)).term();
        Map<String, Long> before = world.counts();
        awaitService(before);
        for (int fills = 0; !isServed(before) && fills < FILLS_MAX; fills++) {
            world.count("somebody was still filled");
            fill();
            awaitService(before);
        }
        progress(before, "write");
        progress(before, "read");

        world.clients().forEach(SimulatedClient::stop);
        await(
                Simulation.SECOND + 2 * world.clientTimeoutMicros(),
                () -> world.clients().stream().allMatch(SimulatedClient::idle));
        for (SimulatedClient client : world.clients()) {
            unless(client.idle(), "Progress", "a client still waits");
        }
        if (!world.blind) {
            leasesEnd();
            historyEnds();
            catchUp();
            await(
                    STANDSTILL_SECONDS_MAX * Simulation.SECOND,
                    () -> world.members().stream()
                            .noneMatch(server -> running(server).snapshots.open() > 0));
            catchUp(); // A learner may have been promoted meanwhile.
            equalServers();
        } else {
            world.scheduler.runUntil(world.scheduler.nowMicros() + 3 * Simulation.SECOND); // Some may still catch up.
        }

        long messagesBefore = world.messages();
        world.scheduler.runUntil(world.scheduler.nowMicros() + Simulation.SECOND);
        long heartbeats = Simulation.SECOND / (world.faults.timeouts.heartbeatMillis() * 1_000L) + 2;
        unless(
                world.messages() - messagesBefore
                        <= 3 * heartbeats * (world.members().size() - 1) + strangers(heartbeats),
                "MessagesDoNotMultiply",
                "an idle cluster of %d sends %d messages a second",
                world.members().size(),
                world.messages() - messagesBefore);
        unless(
                agreedLeader().equals(leader) && status(world.server(leader)).term() == term,
                "StableLeader",
                "%s led term %d, and no fault has happened since; now %s leads term %d",
                leader,
                term,
                agreedLeader(),
                status(world.server(agreedLeader())).term());
    }

    /** Nobody keeps them alive any more. In the queue of a lock each may get a ttl of its own, behind that of all others. */
    private void leasesEnd() {
        long slowestMicros = SimulatedTenant.TTL_MILLIS_MAX * 1_000 * (100 + world.faults.clockDriftPercent) / 100;
        await(
                SimulatedCandidate.WAIT_MILLIS_MAX * 1_000
                        + world.committed.leases() * slowestMicros
                        + 2 * Simulation.SECOND,
                () -> world.committed.leases() == 0);
        unless(world.committed.leases() == 0, "LeasesEnd", "a lease lives on that nobody keeps alive");
    }

    /** Its operator has turned it off, and the leader must remove every block. */
    private void historyEnds() {
        BooleanSupplier isGone = () -> !world.committed.history().enabled()
                && world.members().stream()
                        .noneMatch(server -> server.isLeader()
                                && status(server).state().history().bytes() > 0);
        await(FILL_STEPS_MAX * FILL_STEP_MICROS, isGone);
        unless(isGone.getAsBoolean(), "HistoryIsBounded", "history remains after it was turned off");
    }

    private void awaitLeader() {
        await(electionsUntilLeader() * world.faults.timeouts.electionMillisMax() * 1_000L, this::isLed);
        if (!isLed()) {
            // A server that is being removed hears from no leader, and the removal may need a voter that is far behind.
            await(FILL_STEPS_MAX * FILL_STEP_MICROS, () -> !isRemovalPending());
        }
    }

    private boolean isRemovalPending() {
        return world.members().stream()
                .filter(server -> server.life() != null && server.isLeader())
                .anyMatch(leader -> world.members().stream()
                        .anyMatch(member -> !status(leader).membership().contains(member.id)));
    }

    /** Where no vote may be missing, two that ask at once take it from each other, and most elections are nobody's. */
    private long electionsUntilLeader() {
        Membership membership = world.committed.membership();
        long present = membership.members().stream()
                .filter(member -> member.role() == Member.Role.VOTER
                        && member.directoryId().equals(world.server(member.id()).directoryId))
                .count();
        return world.faults.electionsUntilLeader * (present <= membership.majority() ? 10 : 1);
    }

    /** Runs on until that is so, but no longer than {@code microsMax}. */
    private void await(long microsMax, BooleanSupplier isSo) {
        long until = world.scheduler.nowMicros() + microsMax;
        while (!isSo.getAsBoolean() && world.scheduler.nowMicros() < until) {
            world.scheduler.runUntil(Math.min(until, world.scheduler.nowMicros() + STEP_MICROS));
        }
    }

    /** All members follow the same leader, which stays one of them: one that is being removed hands over. */
    private boolean isLed() {
        return world.members().stream().allMatch(server -> server.life() != null)
                && world.members().stream()
                        .anyMatch(server -> server.isLeader()
                                && running(server).raft.membership().isVoter(server.id))
                && world.members().stream()
                                .map(server ->
                                        Optional.ofNullable(status(server).leader()))
                                .distinct()
                                .count()
                        == 1;
    }

    /**
     * With the next write at the latest, once there is a leader and nobody is waited for any more; then another one may lead.
     * What a server has yet to apply cannot be compared, and with the smallest messages and windows it never catches up while
     * there are writes: then the clients rest until all have.
     */
    private void divergedAreFound() {
        long electionMicros = world.faults.timeouts.electionMillisMax() * 1_000L;
        long patienceMicros = DIVERGED_ELECTIONS_MAX * electionMicros + world.clientTimeoutMicros();
        long until = world.scheduler.nowMicros() + patienceMicros;
        long alarms = world.counts().getOrDefault("difference found", 0L);
        boolean patient = false;
        boolean any =
                world.members().stream().anyMatch(server -> server.life() == null); // Found just now; it starts soon.
        while (world.members().stream().anyMatch(SimulatedServer::isSuspect)) {
            any = true;
            world.members().stream().filter(this::isRightAgain).forEach(SimulatedServer::setRight);
            List<SimulatedServer> wrong =
                    world.members().stream().filter(SimulatedServer::isSuspect).toList();
            world.rest(patient && world.members().stream().anyMatch(this::isBehind));
            if (world.scheduler.nowMicros() >= until && !patient) {
                patient = true;
                until += 2 * patienceMicros + entriesBehind() * FILL_STEP_MICROS; // Nobody is compared before.
            } else if (world.scheduler.nowMicros() >= until) {
                // An earlier alarm counts, because it is not repeated while a membership change cannot commit.
                boolean hasAlarm = world.counts().getOrDefault("difference found", 0L) > alarms
                        || wrong.stream().allMatch(world.divergences::isDisputed);
                unless(
                        nobodyCanJudge() && (hasAlarm || theWrongOneLeads()),
                        "DivergedAreFound",
                        "%d us after everything has healed, nobody has found that the state of %s is wrong",
                        patienceMicros,
                        wrong.stream().map(server -> server.id).toList());
                wrong.forEach(world.divergences::decide);
                until += patienceMicros;
            }
            world.scheduler.runUntil(world.scheduler.nowMicros() + electionMicros);
        }
        world.rest(false);
        if (any) {
            world.scheduler.runUntil(world.scheduler.nowMicros() + Simulation.SECOND);
            awaitLeader();
        }
    }

    /** How many the last one lacks. */
    private long entriesBehind() {
        return world.members().stream()
                .map(SimulatedServer::life)
                .mapToLong(life -> life == null ? 0 : world.committed.lastIndex() - life.state.lastApplied())
                .max()
                .orElse(0);
    }

    private boolean isBehind(SimulatedServer server) {
        SimulatedServer.Life life = server.life();
        return life != null && life.state.lastApplied() < world.committed.lastIndex();
    }

    /** All that was wrong has been written anew before anyone compared it: its state is that of another that has applied as much. */
    private boolean isRightAgain(SimulatedServer server) {
        SimulatedServer.Life life = server.life();
        return life != null
                && server.isSuspect()
                && !life.state.loses()
                && world.members().stream()
                        .filter(other -> !other.isSuspect() && other.life() != null)
                        .map(Recovery::running)
                        .anyMatch(other -> other.state.lastApplied() == life.state.lastApplied()
                                && other.machine.stateHash() == life.machine.stateHash()
                                && StateHash.of(other.state) == StateHash.of(life.state));
    }

    /**
     * Voters whose state is right and that can say so are no majority: there are only two, or somebody lacks what the leader's
     * log no longer has, and a leader whose state is in doubt fills nobody. There is an alarm, and a person has to decide.
     */
    private boolean nobodyCanJudge() {
        return world.members().stream()
                .map(SimulatedServer::life)
                .filter(life -> life != null && life.raft.isLeader())
                .anyMatch(leader -> {
                    List<NodeId> voters = leader.raft.membership().voters();
                    long judges = voters.stream()
                            .filter(voter -> !world.server(voter).isSuspect()
                                    && leader.raft.replication().matchIndexOf(voter)
                                            >= leader.raft.lastCompacted().index())
                            .count();
                    return judges <= voters.size() / 2;
                });
    }

    /** This simulation has it fill nobody, so where its followers lack entries nothing is committed, and nothing compared. */
    private boolean theWrongOneLeads() {
        return world.members().stream().anyMatch(server -> server.isLeader() && server.isSuspect());
    }

    private void awaitService(Map<String, Long> before) {
        await(2 * Simulation.SECOND + world.clientTimeoutMicros(), () -> isServed(before));
    }

    private boolean isServed(Map<String, Long> before) {
        return isDone(before, "write") && isDone(before, "read");
    }

    private boolean isDone(Map<String, Long> before, String kind) {
        return since(before, kind) + since(before, "retried " + kind) > 0;
    }

    /**
     * Nothing is committed without a majority, and nobody serves a fresh read who lacks what is. With the smallest messages and
     * windows that may take its time, so the clients rest until no log grows any more; a snapshot shows nothing before its end.
     */
    private void fill() {
        world.rest(true);
        long before = -1;
        for (int steps = 0; steps < FILL_STEPS_MAX && logged() > before; steps++) {
            before = logged();
            for (int seconds = 0; seconds < STANDSTILL_SECONDS_MAX && logged() <= before; seconds++) {
                world.scheduler.runUntil(world.scheduler.nowMicros() + Simulation.SECOND);
            }
        }
        world.rest(false);
    }

    private long logged() {
        return world.members().stream()
                .mapToLong(server -> status(server).log().lastIndex())
                .sum();
    }

    /** One call may be on its way; of two, one must have succeeded. */
    private void progress(Map<String, Long> before, String kind) {
        long begun = since(before, kind + " begun");
        unless(
                isDone(before, kind) || begun < 2,
                "Progress",
                "after everything has healed, none of %d calls to %s succeeds",
                begun,
                kind);
    }

    private long since(Map<String, Long> before, String what) {
        return world.counts().getOrDefault(what, 0L) - before.getOrDefault(what, 0L);
    }

    /**
     * Tiny windows and messages make it slow, but the last one must come further, or more of a snapshot must arrive than ever
     * before. A learner that has caught up at last is promoted, which is one more entry.
     */
    void catchUp() {
        long least = -1;
        long applied = leastApplied();
        long mostArrived = 0;
        int standstillSeconds = 0;
        while (applied < lastLogIndex()) {
            long arrived = world.members().stream()
                    .mapToLong(SimulatedServer::arrivedBytes)
                    .max()
                    .orElseThrow();
            standstillSeconds = applied > least || arrived > mostArrived ? 0 : standstillSeconds + 1;
            mostArrived = Math.max(mostArrived, arrived);
            unless(
                    standstillSeconds <= STANDSTILL_SECONDS_MAX,
                    "EqualServers",
                    "%d entries are committed, and %d is where it ends",
                    world.committed.lastIndex(),
                    applied);
            least = applied;
            world.scheduler.runUntil(world.scheduler.nowMicros() + Simulation.SECOND);
            applied = leastApplied();
        }
    }

    private long lastLogIndex() {
        return world.members().stream()
                .mapToLong(server -> status(server).log().lastIndex())
                .max()
                .orElseThrow();
    }

    private long leastApplied() {
        return world.members().stream()
                .mapToLong(server -> status(server).state().appliedIndex())
                .min()
                .orElseThrow();
    }

    /** What servers that were removed may send, which ask for votes for ever, and what they are answered. */
    private long strangers(long heartbeats) {
        return 2
                * heartbeats
                * world.servers().size()
                * (world.servers().size() - world.members().size());
    }

    private NodeId agreedLeader() {
        NodeId leader = status(world.members().get(0)).leader();
        for (SimulatedServer server : world.members()) {
            NodeStatus status = status(server);
            unless(
                    leader != null && leader.equals(status.leader()),
                    "LeaderAfterHealing",
                    "%d election timeouts after everything has healed, %s follows %s and %s follows %s",
                    electionsUntilLeader(),
                    world.members().get(0).id,
                    leader,
                    server.id,
                    status.leader());
        }
        if (leader == null || !world.server(leader).isLeader()) {
            throw new SimulationFailure("LeaderAfterHealing", leader + " is followed and does not lead");
        }
        return leader;
    }

    private void equalServers() {
        NodeStatus one = status(world.members().get(0));
        for (SimulatedServer server : world.members()) {
            NodeStatus status = status(server);
            unless(
                    status.state().appliedIndex() == world.committed.lastIndex()
                            && status.log().lastIndex() == one.log().lastIndex()
                            && status.state().appliedIndex() == status.log().lastIndex(),
                    "EqualServers",
                    "%d entries are committed; %s",
                    world.committed.lastIndex(),
                    status);
            unless(
                    status.pending().writes() == 0 && status.pending().reads() == 0,
                    "AnsweredOnce",
                    "requests still wait: %s",
                    status);
            SimulatedServer.Life life = running(server);
            unless(
                    life.snapshots.open() == 0,
                    "NoOpenSnapshot",
                    "%s holds %d snapshots open that nobody needs",
                    server.id,
                    life.snapshots.open());
            world.committed.checkStateHash(server, life, status.state().appliedIndex());
            world.checks.journal(server, status, life.journal.elections());
        }
    }

    static SimulatedServer.Life running(SimulatedServer server) {
        SimulatedServer.Life life = server.life();
        if (life == null) {
            throw new SimulationFailure("Progress", server.id + " is down after everything has healed");
        }
        return life;
    }

    private static NodeStatus status(SimulatedServer server) {
        return running(server).loop.status();
    }
}
