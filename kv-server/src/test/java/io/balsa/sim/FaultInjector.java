package io.balsa.sim;

import io.balsa.node.ChangeResult;
import io.balsa.raft.Member;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Injects process, network and disk faults and membership changes, chosen at random from {@link FaultProfile#actions}.
 */
final class FaultInjector {
    private final Simulation simulation;
    private final SplittableRandom random;

    FaultInjector(Simulation simulation, SplittableRandom random) {
        this.simulation = simulation;
        this.random = random;
    }

    void start() {
        simulation.scheduler.in(random.nextLong(simulation.faults.actionIntervalMaxMicros), this::injectFault);
    }

    private void injectFault() {
        if (simulation.healed()) {
            return;
        }
        List<FaultProfile.Action> actions = simulation.faults.actions;
        FaultProfile.Action action = actions.get(random.nextInt(actions.size()));
        if (simulation.blackBox && action.changesMembership()) {
            start(); // A black-box run does not track the committed membership.
            return;
        }
        simulation.trace.add(() -> "fault: " + action);
        simulation.count(action.name());
        switch (action) {
            case SPLIT -> split();
            case ISOLATE_LEADER -> isolate(leaderOrRandomServer());
            case CUT_ONE_WAY -> simulation.network.cut(randomServer().id, randomServer().id);
            case CUT_SOME_LINKS -> cutSomeLinks();
            case HEAL -> simulation.network.heal();
            case CRASH -> randomServer().crash("killed");
            case CRASH_LEADER -> leaderOrRandomServer().crash("killed");
            case CRASH_ALL -> crashAll();
            case RESTART -> simulation.startAll();
            case PAUSE -> pause(randomServer());
            case PAUSE_LEADER -> pause(leaderOrRandomServer());
            case ISOLATE_AND_PAUSE_LEADER -> isolateAndPause(leaderOrRandomServer());
            case SLOW_DISK -> slowDisk(random.nextBoolean() ? randomServer() : leaderOrRandomServer());
            case FILL_STATE -> fillState(randomServer());
            case REPORT_CLOSED_CONNECTIONS -> reportClosedConnections();
            case TRANSFER -> transfer();
            case WIPE -> wipe(randomServer());
            case ADD_SERVER -> addServer();
            case REMOVE_SERVER -> change(this::removal);
            case REMOVE_LEADER -> change(raft -> new MembershipChange.Remove(raft.self()));
            case PROMOTE -> change(this::promotion);
            case DISCONNECT_LEADER -> disconnect(leaderOrRandomServer());
        }
        start();
    }

    private SimulatedServer randomServer() {
        return simulation.servers().get(random.nextInt(simulation.servers().size()));
    }

    /** Returns a server in the leader role, which may be a deposed leader, or a random server if there is none. */
    private SimulatedServer leaderOrRandomServer() {
        List<SimulatedServer> leaders =
                simulation.servers().stream().filter(SimulatedServer::isLeader).toList();
        return leaders.isEmpty() ? randomServer() : leaders.get(random.nextInt(leaders.size()));
    }

    private void split() {
        simulation.network.heal();
        boolean[] side = new boolean[simulation.servers().size()];
        for (int i = 0; i < side.length; i++) {
            side[i] = random.nextBoolean();
            for (int j = 0; j < i; j++) {
                if (side[i] != side[j]) {
                    simulation.network.cutBothWays(
                            simulation.servers().get(i).id, simulation.servers().get(j).id);
                }
            }
        }
    }

    private void isolate(SimulatedServer server) {
        boolean canReceive = random.nextInt(3) == 0;
        boolean canSend = !canReceive && random.nextInt(3) == 0;
        for (SimulatedServer other : simulation.servers()) {
            if (!canSend) {
                simulation.network.cut(server.id, other.id);
            }
            if (!canReceive) {
                simulation.network.cut(other.id, server.id);
            }
        }
    }

    private void cutSomeLinks() {
        simulation.network.heal();
        boolean bothWays = random.nextBoolean();
        for (SimulatedServer from : simulation.servers()) {
            for (SimulatedServer to : simulation.servers()) {
                if (random.nextInt(3) == 0) {
                    if (bothWays) {
                        simulation.network.cutBothWays(from.id, to.id);
                    } else {
                        simulation.network.cut(from.id, to.id);
                    }
                }
            }
        }
    }

    private void crashAll() {
        simulation.servers().forEach(server -> server.crash("power cut"));
        simulation.scheduler.in(random.nextLong(200_000), simulation::startAll);
    }

    private void pause(SimulatedServer server) {
        server.pauseUntil(simulation.scheduler.nowMicros() + random.nextLong(simulation.faults.pauseMaxMicros));
    }

    /**
     * Isolates a server and pauses it for long enough to elect another leader. It resumes with client requests waiting,
     * unaware that it was deposed.
     */
    private void isolateAndPause(SimulatedServer server) {
        isolate(server);
        long electionMicros = simulation.faults.timeouts.electionMillisMax() * 1_000L;
        server.pauseUntil(simulation.scheduler.nowMicros() + random.nextLong(electionMicros, 4 * electionMicros));
    }

    /** Partitions a server and reports its connections as closed, so that its peers start an election early. */
    private void disconnect(SimulatedServer server) {
        simulation.network.heal();
        simulation.servers().forEach(other -> simulation.network.cutBothWays(server.id, other.id));
        for (SimulatedServer other : simulation.servers()) {
            if (!other.id.equals(server.id)) {
                simulation.scheduler.in(
                        random.nextLong(100, 5_000), () -> other.receive(loop -> loop.connectionClosed(server.id)));
            }
        }
    }

    private void slowDisk(SimulatedServer server) {
        long until = simulation.scheduler.nowMicros() + random.nextLong(2_000_000);
        server.slowDisk(random.nextLong(1_000, 300_000), until);
    }

    private void fillState(SimulatedServer server) {
        SimulatedServer.Incarnation process = server.process();
        if (process != null) {
            process.state.setFull(true);
            simulation.scheduler.in(random.nextLong(1_000_000), () -> process.state.setFull(false));
        }
    }

    /** Reports a closed connection to the leader on some servers, even if the leader is healthy. */
    private void reportClosedConnections() {
        NodeId peer = leaderOrRandomServer().id;
        for (SimulatedServer server : simulation.servers()) {
            if (random.nextBoolean() && !server.id.equals(peer)) {
                server.receive(loop -> loop.connectionClosed(peer));
            }
        }
    }

    private void wipe(SimulatedServer server) {
        if (simulation.wipe(server)) {
            simulation.count("disk wiped");
            simulation.scheduler.in(random.nextLong(500_000), simulation::startAll);
        }
    }

    /** Adds a non-member with an empty disk, as the runbook requires. */
    private void addServer() {
        SimulatedServer.Incarnation leader = leaderOrRandomServer().process();
        if (leader == null) {
            return;
        }
        List<SimulatedServer> nonMembers = simulation.servers().stream()
                .filter(server -> !leader.raft.membership().contains(server.id))
                .toList();
        if (nonMembers.isEmpty()) {
            return;
        }
        SimulatedServer added = nonMembers.get(random.nextInt(nonMembers.size()));
        if (added.disk.last().index() > 0 && !simulation.wipe(added)) {
            return;
        }
        Member.Role role = random.nextInt(4) == 0 ? Member.Role.LEARNER : Member.Role.JOINING;
        Member member = new Member(added.id, role, added.directoryId, "host" + added.id);
        simulation.startAll();
        change(raft -> new MembershipChange.Add(member));
    }

    private @Nullable MembershipChange removal(Raft raft) {
        List<Member> members = raft.membership().members();
        return members.isEmpty()
                ? null
                : new MembershipChange.Remove(
                        members.get(random.nextInt(members.size())).id());
    }

    private @Nullable MembershipChange promotion(Raft raft) {
        return raft.membership().members().stream()
                .filter(member -> !member.isVoter())
                .findFirst()
                .map(member -> new MembershipChange.Promote(member.id()))
                .orElse(null);
    }

    private void change(Function<Raft, @Nullable MembershipChange> chosen) {
        SimulatedServer leader = leaderOrRandomServer();
        SimulatedServer.Incarnation process = leader.process();
        MembershipChange change = process == null ? null : chosen.apply(process.raft);
        if (process == null || change == null) {
            return;
        }
        long revision = random.nextBoolean()
                ? MembershipChange.ANY_REVISION
                : process.raft.membership().revision();
        leader.receive(loop -> {
            // A member that was just wiped, or is about to be quarantined, may still look healthy. A removal or
            // promotion at that point could cost the cluster its quorum permanently.
            if (change instanceof MembershipChange.Add || simulation.isIntact(process.raft.membership())) {
                NodeId removed = change instanceof MembershipChange.Remove remove ? remove.server() : null;
                if (removed != null) {
                    process.requestedRemovals.add(removed);
                }
                loop.change(change, revision, 200, result -> {
                    if (removed != null) {
                        process.requestedRemovals.remove(removed);
                    }
                    recordChange(change, result);
                });
                simulation.checks.observe(
                        leader, process); // It may commit under the new membership and revert it in one turn.
            }
        });
    }

    private void recordChange(MembershipChange change, ChangeResult result) {
        simulation.trace.add(() -> "the operator requested " + change + ": " + result);
        simulation.count(
                result instanceof ChangeResult.Rejected rejected
                        ? "change rejected: " + rejected.proposal().reason()
                        : "change: " + result.getClass().getSimpleName());
    }

    private void transfer() {
        @Nullable NodeId target = random.nextBoolean() ? null : randomServer().id;
        leaderOrRandomServer().receive(loop -> {
            if (loop.transferLeadership(target)) {
                simulation.count("transfer begun");
            }
        });
    }
}
