package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Key;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.linearizability.History;
import io.balsa.linearizability.LinearizabilityChecker;
import io.balsa.node.TurnBudget;
import io.balsa.raft.Envelope;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.raft.Transition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one seed: creates the servers, clients and network, injects faults, heals the cluster and runs the final checks.
 */
public final class Simulation {
    /** The summary of a run that passed. */
    public record Result(long seed, long hash, long virtualMicros, Map<String, Long> counts) {}

    /** The prefix of the keys that are checked for linearizability. */
    static final String KEYS = "k/";

    /** The prefix of the keys that range deletes affect. They are checked only against the committed log. */
    static final String RANGE_KEYS = "r/";

    static final long SECOND = 1_000_000;
    static final long FAULTS_MICROS = 14 * SECOND;

    /**
     * Limited per key, because each write with an unknown outcome can double the linearizability checker's search
     * space.
     */
    private static final int UNCERTAIN_WRITES_MAX = 5;

    final Scheduler scheduler = new Scheduler();
    final Fingerprint fingerprint = new Fingerprint();
    final Trace trace;
    final FaultProfile faults;
    final TurnBudget budget;
    final SimulatedNetwork network;
    final CommittedLog committed;
    final Checks checks;
    final Divergences divergences;
    final LogLosses logLosses;
    final Backlogs backlogs;
    final Ledger ledger;

    /** Whether {@link #checks} are disabled, so that only behavior visible to clients and operators is checked. */
    final boolean blackBox;

    final History history;
    final ResponseTracker responses = new ResponseTracker();

    final WallClocks wallClocks;

    /** Null if this run never enables history. */
    final @Nullable HistoryClients historyClients;

    /** The size of the largest command so far. One command may exceed a limit on bytes. */
    int payloadBytesMax;

    final long seed;
    private final Set<Feature> features;
    private final SplittableRandom random;
    private final Membership initialMembership;
    private final Map<String, SimulatedDisk> disks = new TreeMap<>();
    private final List<SimulatedServer> servers = new ArrayList<>();
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<WatchingClient> watchClients;
    private final List<LeaseHolder> leaseHolders;
    private final LockWorkload lockWorkload;
    private final PermitWorkload permitWorkload;
    /** Null if this run never enables authentication. */
    private final @Nullable AccessWorkload accessWorkload;

    private final Set<Key> knownKeys = new HashSet<>();
    private final int[] generations;
    private final int[] uncertainWrites;
    private final Set<ByteBuffer> neverApplied = new HashSet<>();
    private final Set<ByteBuffer> committedCommands = new HashSet<>();
    private final Map<String, Long> counts = new TreeMap<>();

    /** Proposed memberships by log index. They may still be in flight to any server. */
    private final TreeMap<Long, Set<Membership>> proposed = new TreeMap<>();

    private long messages;
    private boolean healed;
    private boolean clientsPaused;

    private Simulation(long seed, Set<Feature> features, boolean traced, boolean blackBox) {
        this.seed = seed;
        this.features = features;
        this.blackBox = blackBox;
        random = new SplittableRandom(seed);
        faults = new FaultProfile(random.split());
        payloadBytesMax = faults.valueBytesMax;
        budget = allows(Feature.SMALL_TURN_BUDGETS) ? FaultProfile.turnBudget(seed) : TurnBudget.DEFAULT;
        trace = new Trace(scheduler, traced);
        trace.add(() -> "seed " + seed + ": " + faults);
        network = new SimulatedNetwork(scheduler, random.split(), faults, this::deliver);
        committed = new CommittedLog(faults.idempotencyRecordsMax, knownKeys);
        checks = blackBox ? new Checks() {} : new Invariants(this);
        wallClocks = new WallClocks(scheduler, seed, allows(Feature.WALL_CLOCKS));
        ledger = new Ledger(knownKeys);
        divergences = new Divergences(this, new SplittableRandom(37 * seed));
        logLosses = new LogLosses(this);
        backlogs = new Backlogs(this);
        history = new History(() -> scheduler.nowMicros() / 1_000);
        generations = new int[faults.keys];
        uncertainWrites = new int[faults.keys];
        initialMembership = initialMembership(faults.servers);
        committed.setInitialMembership(initialMembership);
        for (int number = 1; number <= faults.servers + faults.spares; number++) {
            SimulatedServer server = new SimulatedServer(this, new NodeId(number), random.split());
            servers.add(server);
            disks.put(server.directoryId, server.disk);
            checkpointLater(server);
        }
        for (int number = 1; number <= faults.clients; number++) {
            clients.add(new SimulatedClient(this, number, random.split()));
        }
        watchClients = WatchingClient.of(this, seed);
        leaseHolders = LeaseHolder.of(this, seed);
        lockWorkload = new LockWorkload(this, seed);
        permitWorkload = new PermitWorkload(this, seed);
        accessWorkload = AccessWorkload.of(this, seed);
        historyClients = HistoryClients.of(this, seed);
    }

    private static Membership initialMembership(int voters) {
        return new Membership(
                0,
                "simulated",
                IntStream.rangeClosed(1, voters)
                        .mapToObj(NodeId::new)
                        .map(id -> new Member(id, Member.Role.VOTER, SimulatedServer.directoryId(id, 0), "host" + id))
                        .toList());
    }

    /** Runs one seed; throws {@link SimulationFailure} when a property does not hold. */
    static Result run(long seed, Set<Feature> features) {
        return new Simulation(seed, features, false, false).run();
    }

    /**
     * Runs a seed without the internal invariants. Planted bugs use this to show that the client-side checks detect
     * errors on their own.
     */
    static Result runBlackBox(long seed, Set<Feature> features) {
        return new Simulation(seed, features, false, true).run();
    }

    /** Runs a seed with tracing, and returns its last events followed by any failure. */
    static List<String> trace(long seed, Set<Feature> features) {
        Simulation simulation = new Simulation(seed, features, true, false);
        List<String> lines = new ArrayList<>();
        try {
            simulation.run();
            lines.addAll(simulation.trace.lines());
        } catch (SimulationFailure failure) {
            lines.addAll(simulation.trace.lines());
            simulation.servers.forEach(server -> lines.add(Trace.describe(server)));
            lines.add(failure.getMessage());
        }
        return lines;
    }

    private Result run() {
        try {
            startAll();
            clients.forEach(SimulatedClient::start);
            watchClients.forEach(WatchingClient::start);
            leaseHolders.forEach(LeaseHolder::start);
            lockWorkload.start();
            permitWorkload.start();
            if (accessWorkload != null) {
                accessWorkload.start();
            }
            if (historyClients != null) {
                historyClients.start();
            }
            new FaultInjector(this, random.split()).start();
            divergences.start();
            backlogs.start();
            Handovers handovers = new Handovers(this);
            handovers.start();
            scheduler.runUntil(FAULTS_MICROS);
            heal();
            new Recovery(this).run();
            watchClients.forEach(WatchingClient::settle);
            scheduler.runUntil(scheduler.nowMicros() + SECOND);
            watchClients.forEach(WatchingClient::checkCaughtUp);
            handovers.checkPlacement();
            logLosses.checkRepair();
            runFinalChecks();
        } catch (SimulationFailure failure) {
            throw failure;
        } catch (AssertionError broken) {
            throw failure("Check", broken);
        } catch (RuntimeException unexpected) {
            throw failure("NoException", unexpected);
        }
        for (SimulatedDisk disk : disks.values()) {
            count("entries read from disk", disk.entriesRead());
            count("entries replaced", disk.entriesReplaced());
            count("entries compacted", disk.entriesCompacted());
        }
        count("entries committed", committed.lastIndex());
        count("messages", messages);
        count("events", scheduler.scheduled());
        fingerprint.add(committed.lastIndex());
        return new Result(seed, fingerprint.value(), scheduler.nowMicros(), counts);
    }

    private static SimulationFailure failure(String property, Throwable cause) {
        SimulationFailure failure = new SimulationFailure(property, cause.toString());
        failure.initCause(cause);
        return failure;
    }

    private void heal() {
        trace.add(() -> "all faults stop");
        healed = true;
        network.healPermanently();
        startAll();
        servers.forEach(SimulatedServer::recover);
    }

    private void runFinalChecks() {
        for (SimulatedServer server : servers) {
            SimulatedServer.Incarnation process = Recovery.running(server);
            process.loop.stop();
            if (!server.diverged()) {
                Ledger.check(process.machine);
            }
        }
        responses.checkAllResponded();
        LinearizabilityChecker.Verdict verdict = LinearizabilityChecker.check(history);
        if (verdict instanceof LinearizabilityChecker.Verdict.Violation violation) {
            throw new SimulationFailure("Linearizability", violation.explanation());
        }
        if (verdict instanceof LinearizabilityChecker.Verdict.TooHard tooHard) {
            count("histories too hard to check");
            trace.add(tooHard::toString);
        }
    }

    boolean allows(Feature feature) {
        return features.contains(feature);
    }

    List<SimulatedClient> clients() {
        return clients;
    }

    /** Returns the number of messages that all servers have sent. */
    long messages() {
        return messages;
    }

    Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }

    /** Returns the voters and learners of the committed membership. */
    List<SimulatedServer> members() {
        return committed.membership().members().stream()
                .map(member -> server(member.id()))
                .toList();
    }

    /** Returns a separate generator, so that snapshots do not affect other random choices. */
    SplittableRandom snapshotRandom(NodeId server) {
        return new SplittableRandom(31 * seed + server.value());
    }

    /** Returns a separate generator, so that watches do not affect other random choices. */
    SplittableRandom watchRandom(NodeId server) {
        return new SplittableRandom(43 * seed + server.value());
    }

    boolean healed() {
        return healed;
    }

    /** Stops or resumes new client calls, so that lagging servers can catch up. */
    void setClientsPaused(boolean paused) {
        clientsPaused = paused;
    }

    boolean clientsPaused() {
        return clientsPaused;
    }

    List<SimulatedServer> servers() {
        return servers;
    }

    SimulatedServer server(NodeId id) {
        return servers.get(id.value() - 1);
    }

    /** Picks a server for a client's request. After healing, picks only current members. */
    SimulatedServer randomEndpoint(SplittableRandom generator) {
        List<SimulatedServer> known = healed ? members() : servers;
        return known.get(generator.nextInt(known.size()));
    }

    /** Returns the disk of a current or wiped data directory. */
    SimulatedDisk disk(String directoryId) {
        return Objects.requireNonNull(disks.get(directoryId), directoryId);
    }

    /** Wipes a server if the cluster can tolerate it, and returns whether it did. */
    boolean wipe(SimulatedServer server) {
        if (!toleratesLossOf(server)) {
            return false;
        }
        replaceDisks(server);
        return true;
    }

    /** Wipes a server without checking that a quorum remains. */
    void replaceDisks(SimulatedServer server) {
        server.wipe();
        disks.put(server.directoryId, server.disk);
    }

    /**
     * Returns whether a majority of voters would keep their disks if this server were wiped. This must hold in every
     * membership that a server may be using, including pending changes and promotions, or the cluster could not
     * recover. A diverged server counts as wiped.
     */
    boolean toleratesLossOf(SimulatedServer wiped) {
        List<Membership> inUse = new ArrayList<>(List.of(committed.membership()));
        proposed.headMap(committed.lastIndex(), true).clear();
        proposed.values().forEach(inUse::addAll);
        for (SimulatedServer server : servers) {
            for (long index :
                    server.disk.membershipsAfter(committed.membership().revision() - 1)) {
                inUse.add(server.disk.entry(index).membership());
            }
            SimulatedServer.Incarnation process = server.process();
            if (process != null) {
                Membership current = process.raft.membership();
                inUse.add(current);
                for (NodeId removed : process.requestedRemovals) {
                    inUse.add(new Membership(
                            0,
                            "",
                            current.members().stream()
                                    .filter(member -> !member.id().equals(removed))
                                    .toList()));
                }
            }
        }
        return inUse.stream()
                .allMatch(membership -> !membership.contains(wiped.id) || keepsQuorumWithout(membership, wiped));
    }

    private boolean keepsQuorumWithout(Membership membership, SimulatedServer wiped) {
        Predicate<Member> stays = member -> !member.id().equals(wiped.id) && isIntact(member);
        long intact = membership.members().stream()
                .filter(Member::isVoter)
                .filter(stays)
                .count();
        // In the worst case, every wiped learner is promoted before the leader notices the wipe.
        long gone = membership.members().stream()
                .filter(member -> !member.isVoter())
                .filter(stays.negate())
                .count();
        return intact > (membership.voters().size() + gone) / 2;
    }

    private boolean isIntact(Member member) {
        SimulatedServer server = server(member.id());
        return member.directoryId().equals(server.directoryId) && !server.isSuspect();
    }

    /** Returns whether no member has been wiped since it was added, or is about to be quarantined. */
    boolean isIntact(Membership membership) {
        return membership.members().stream().allMatch(this::isIntact);
    }

    void startAll() {
        for (SimulatedServer server : servers) {
            if (server.process() == null) {
                server.start(initialMembership);
            }
        }
    }

    void transition(SimulatedServer server, Transition transition) {
        trace.add(() -> server.id + " becomes " + transition.role() + " of " + transition.leader() + " in term "
                + transition.term() + ": " + transition.trigger());
        fingerprint.add(server.id.value());
        fingerprint.add(transition.term());
        fingerprint.add(transition.role());
        if (transition.role().equals("leader")) {
            count("leader elected");
        }
        checks.transition(server, transition);
    }

    void sent(SimulatedServer server, List<Envelope> envelopes) {
        messages += envelopes.size();
        for (Envelope envelope : envelopes) {
            if (envelope.message() instanceof Message.AppendEntries request) {
                request.entries().stream()
                        .filter(entry ->
                                entry.kind() == LogEntry.Kind.MEMBERSHIP && entry.index() > committed.lastIndex())
                        .forEach(entry -> proposed.computeIfAbsent(entry.index(), index -> new HashSet<>())
                                .add(entry.membership()));
            }
        }
        checks.sent(server, envelopes);
    }

    private void deliver(Envelope envelope) {
        checks.received(server(envelope.to()), envelope);
        server(envelope.to()).receive(loop -> loop.receive(List.of(envelope)));
    }

    /** Reports the crashed server's closed connections to most peers, if this seed enables that. */
    void crashed(SimulatedServer ended) {
        count("crash");
        if (!faults.crashesAreNoticed) {
            return;
        }
        for (SimulatedServer server : servers) {
            if (random.nextInt(4) > 0) {
                scheduler.in(
                        random.nextLong(100, 5_000),
                        () -> server.receive(loop -> {
                            if (!server.id.equals(ended.id)) {
                                loop.connectionClosed(ended.id);
                            }
                        }));
            }
        }
    }

    private void checkpointLater(SimulatedServer server) {
        scheduler.in(random.nextLong(faults.checkpointMaxMicros), () -> {
            server.checkpoint();
            checkpointLater(server);
        });
    }

    /** Records an entry when the first server commits it. */
    void recordCommit(LogEntry entry, long inTerm) {
        require(
                !neverApplied.contains(entry.command()),
                "NotAppliedIsNeverApplied",
                "%s is committed, but was reported as not applied",
                entry.id());
        ledger.committed(entry, committed.revision() + 1);
        committed.append(entry, inTerm);
        leaseHolders.forEach(LeaseHolder::checkNoEarlyExpiry);
        committedCommands.add(entry.command());
        fingerprint.add(entry.index());
        fingerprint.add(entry.term());
        fingerprint.add(entry.command());
    }

    /** Adds a credential with all permissions if this run uses authentication and the command has none. */
    Command authenticated(Command command) {
        return accessWorkload == null || command instanceof Command.Authenticated
                ? command
                : new Command.Authenticated(caller(), command);
    }

    Credential caller() {
        return accessWorkload == null ? Credential.ANONYMOUS : Credential.SERVER;
    }

    /** Records that a command was reported as not applied. Its bytes must be unique. */
    void recordNotApplied(ByteBuffer command) {
        require(
                !committedCommands.contains(command),
                "NotAppliedIsNeverApplied",
                "a committed write was reported as not applied");
        neverApplied.add(command);
    }

    boolean dropsClientMessage(SplittableRandom generator) {
        return !healed && generator.nextDouble() < faults.clientMessageLoss;
    }

    /** Returns the client timeout, which is at least one second after healing. */
    long clientTimeoutMicros() {
        return healed ? Math.max(SECOND, faults.clientTimeoutMicros) : faults.clientTimeoutMicros;
    }

    long diskMicrosMax() {
        return healed ? faults.healedDiskMaxMicros : faults.diskMaxMicros;
    }

    /** Returns a client's command as it is proposed, and records its size. */
    ByteBuffer encode(Command command) {
        ByteBuffer bytes = CommandCodec.encode(authenticated(command));
        payloadBytesMax = Math.max(payloadBytesMax, bytes.remaining());
        return bytes;
    }

    Key randomKey(SplittableRandom generator) {
        int key = generator.nextInt(faults.keys);
        return registerKey(padded(KEYS + key + "." + generations[key], key));
    }

    /** Returns the key with this name, lengthened if this seed uses long keys and {@code number} is odd. */
    Key padded(String name, int number) {
        if (!allows(Feature.LONG_KEYS) || seed % 3 != 0 || number % 2 == 0) {
            return Key.of(name);
        }
        count("long key");
        int length = seed % 9 == 0 ? Key.BYTES_MAX : Key.SHORT_BYTES_MAX + 1;
        return Key.of(name + "_".repeat(length - name.length()));
    }

    Key registerKey(Key key) {
        knownKeys.add(key);
        return key;
    }

    /** Counts a write with an unknown outcome, and retires its key after {@link #UNCERTAIN_WRITES_MAX} of them. */
    void recordUncertainWrite(Key key) {
        for (int i = 0; i < faults.keys; i++) {
            if (key.equals(padded(KEYS + i + "." + generations[i], i))
                    && ++uncertainWrites[i] >= UNCERTAIN_WRITES_MAX) {
                uncertainWrites[i] = 0;
                generations[i]++;
            }
        }
    }

    void count(String event) {
        count(event, 1);
    }

    private void count(String event, long times) {
        counts.merge(event, times, Long::sum);
    }
}
