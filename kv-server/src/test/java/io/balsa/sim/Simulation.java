package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.unless;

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

/** One seed's world: its servers, clients, network and adversary, from the first event to the verdict. */
public final class Simulation {
    /** Where a run ended well. */
    public record Result(long seed, long hash, long virtualMicros, Map<String, Long> counts) {}

    /** Keys whose operations the history records. */
    static final String KEYS = "k/";

    /** Keys that are also deleted by range, which only the committed log can judge. */
    static final String RANGE_KEYS = "r/";

    static final long SECOND = 1_000_000;
    static final long FAULTS_MICROS = 14 * SECOND;

    /** Each write that nobody knows the outcome of doubles what a check may have to look at. */
    private static final int UNCERTAIN_WRITES_MAX = 5;

    final Scheduler scheduler = new Scheduler();
    final Fingerprint fingerprint = new Fingerprint();
    final Trace trace;
    final Faults faults;
    final TurnBudget budget;
    final SimulatedNetwork network;
    final CommittedLog committed;
    final Checks checks;
    final Divergences divergences;
    final LogLosses logLosses;
    final Ledger ledger;

    /** Only what clients and operators see is judged; {@link #checks} look away. */
    final boolean blind;

    final History history;
    final Answers answers = new Answers();

    final WallClocks wallClocks;

    /** Null: history is never turned on. */
    final @Nullable HistoryClients historyClients;

    /** The size of the largest command so far. One command may exceed a limit on bytes. */
    int payloadBytesMax;

    final long seed;
    private final Set<Feature> features;
    private final SplittableRandom random;
    private final Membership first;
    private final Map<String, SimulatedDisk> disks = new TreeMap<>();
    private final List<SimulatedServer> servers = new ArrayList<>();
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<WatchingClient> watching;
    private final List<SimulatedTenant> tenants;
    private final Candidates candidates;
    /** Null: everybody may do everything. */
    private final @Nullable SimulatedOffice office;

    private final Set<Key> knownKeys = new HashSet<>();
    private final int[] generations;
    private final int[] uncertainWrites;
    private final Set<ByteBuffer> neverApplied = new HashSet<>();
    private final Set<ByteBuffer> committedCommands = new HashSet<>();
    private final Map<String, Long> counts = new TreeMap<>();

    /** By index, those that some leader has proposed: they may be on their way to any server. */
    private final TreeMap<Long, Set<Membership>> proposed = new TreeMap<>();

    private long messages;
    private boolean healed;
    private boolean resting;

    private Simulation(long seed, Set<Feature> features, boolean traced, boolean blind) {
        this.seed = seed;
        this.features = features;
        this.blind = blind;
        random = new SplittableRandom(seed);
        faults = new Faults(random.split());
        payloadBytesMax = faults.valueBytesMax;
        budget = allows(Feature.SMALL_TURN_BUDGETS) ? Faults.turnBudget(seed) : TurnBudget.DEFAULT;
        trace = new Trace(scheduler, traced);
        trace.add(() -> "seed " + seed + ": " + faults);
        network = new SimulatedNetwork(scheduler, random.split(), faults, this::deliver);
        committed = new CommittedLog(faults.idempotencyRecordsMax, knownKeys);
        checks = blind ? new Checks() {} : new Invariants(this);
        wallClocks = new WallClocks(scheduler, seed, allows(Feature.WALL_CLOCKS));
        ledger = new Ledger(knownKeys);
        divergences = new Divergences(this, new SplittableRandom(37 * seed));
        logLosses = new LogLosses(this);
        history = new History(() -> scheduler.nowMicros() / 1_000);
        generations = new int[faults.keys];
        uncertainWrites = new int[faults.keys];
        first = first(faults.servers);
        committed.begin(first);
        for (int number = 1; number <= faults.servers + faults.spares; number++) {
            SimulatedServer server = new SimulatedServer(this, new NodeId(number), random.split());
            servers.add(server);
            disks.put(server.directoryId, server.disk);
            checkpointLater(server);
        }
        for (int number = 1; number <= faults.clients; number++) {
            clients.add(new SimulatedClient(this, number, random.split()));
        }
        watching = WatchingClient.of(this, seed);
        tenants = SimulatedTenant.of(this, seed);
        candidates = new Candidates(this, seed);
        office = SimulatedOffice.of(this, seed);
        historyClients = HistoryClients.of(this, seed);
    }

    private static Membership first(int voters) {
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
     * The same world, judged only by what its clients saw and by whether it recovers: to show that the judgement of
     * histories is no idle one.
     */
    static Result runBlind(long seed, Set<Feature> features) {
        return new Simulation(seed, features, false, true).run();
    }

    /** Runs it once more and returns the last events, and what failed. */
    static List<String> trace(long seed, Set<Feature> features) {
        Simulation simulation = new Simulation(seed, features, true, false);
        List<String> lines = new ArrayList<>();
        try {
            simulation.run();
            lines.addAll(simulation.trace.lines());
        } catch (SimulationFailure failure) {
            lines.addAll(simulation.trace.lines());
            simulation.servers.forEach(server -> lines.add(Trace.standing(server)));
            lines.add(failure.getMessage());
        }
        return lines;
    }

    private Result run() {
        try {
            startAll();
            clients.forEach(SimulatedClient::start);
            watching.forEach(WatchingClient::start);
            tenants.forEach(SimulatedTenant::start);
            candidates.start();
            if (office != null) {
                office.start();
            }
            if (historyClients != null) {
                historyClients.start();
            }
            new Adversary(this, random.split()).start();
            divergences.start();
            Handovers handovers = new Handovers(this);
            handovers.start();
            scheduler.runUntil(FAULTS_MICROS);
            heal();
            new Recovery(this).run();
            watching.forEach(WatchingClient::stay);
            scheduler.runUntil(scheduler.nowMicros() + SECOND);
            watching.forEach(WatchingClient::judge);
            handovers.checkPlacement();
            logLosses.checkRepair();
            judge();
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
            count("entries cut", disk.entriesCut());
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
        trace.add(() -> "everything heals");
        healed = true;
        network.healForGood();
        startAll();
        servers.forEach(SimulatedServer::recover);
    }

    private void judge() {
        for (SimulatedServer server : servers) {
            SimulatedServer.Life life = Recovery.running(server);
            life.loop.stop();
            if (!server.diverged()) {
                Ledger.check(life.machine);
            }
        }
        answers.checkAllGiven();
        LinearizabilityChecker.Verdict verdict = LinearizabilityChecker.check(history);
        if (verdict instanceof LinearizabilityChecker.Verdict.Violation violation) {
            throw new SimulationFailure("Linearizability", violation.explanation());
        }
        if (verdict instanceof LinearizabilityChecker.Verdict.TooHard tooHard) {
            count("histories too hard to check");
            trace.add(tooHard::toString);
        }
    }

    // What the parts of the world ask of it.

    boolean allows(Feature feature) {
        return features.contains(feature);
    }

    List<SimulatedClient> clients() {
        return clients;
    }

    /** Sent by now, by all servers. */
    long messages() {
        return messages;
    }

    /** How often each thing has happened by now. */
    Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }

    /** Voters and learners, as committed. */
    List<SimulatedServer> members() {
        return committed.membership().members().stream()
                .map(member -> server(member.id()))
                .toList();
    }

    /** Apart from all others: snapshots change nothing where there are none. */
    SplittableRandom snapshotRandom(NodeId server) {
        return new SplittableRandom(31 * seed + server.value());
    }

    /** Apart from all others as well. */
    SplittableRandom watchRandom(NodeId server) {
        return new SplittableRandom(43 * seed + server.value());
    }

    boolean healed() {
        return healed;
    }

    /** Clients begin nothing new for a while, so that whoever is behind can catch up. */
    void rest(boolean rest) {
        resting = rest;
    }

    boolean resting() {
        return resting;
    }

    List<SimulatedServer> servers() {
        return servers;
    }

    SimulatedServer server(NodeId id) {
        return servers.get(id.value() - 1);
    }

    /** Somewhere a client may ask: at last it has been told who belongs to the cluster. */
    SimulatedServer asked(SplittableRandom chance) {
        List<SimulatedServer> known = healed ? members() : servers;
        return known.get(chance.nextInt(known.size()));
    }

    /** Of a data directory that a server has, or had before it was wiped. */
    SimulatedDisk disk(String directoryId) {
        return Objects.requireNonNull(disks.get(directoryId), directoryId);
    }

    /** Empties a server's disks, unless that would be more than a minority's; false then. */
    boolean wipe(SimulatedServer server) {
        if (!isMinority(server)) {
            return false;
        }
        replaceDisks(server);
        return true;
    }

    /** Whatever that costs. */
    void replaceDisks(SimulatedServer server) {
        server.wipe();
        disks.put(server.directoryId, server.disk);
    }

    /**
     * Of every membership that any server may go by, also once the promotions are through that may be under way, a
     * majority of the voters still has the disk that it is known by. A disk whose state is wrong counts as wiped: it soon
     * will be. More than that no cluster bears: a change that has begun needs the voters that it names.
     */
    boolean isMinority(SimulatedServer wiped) {
        List<Membership> inUse = new ArrayList<>(List.of(committed.membership()));
        proposed.headMap(committed.lastIndex(), true).clear();
        proposed.values().forEach(inUse::addAll);
        for (SimulatedServer server : servers) {
            for (long index :
                    server.disk.membershipsBehind(committed.membership().revision() - 1)) {
                inUse.add(server.disk.entry(index).membership());
            }
            SimulatedServer.Life life = server.life();
            if (life != null) {
                inUse.add(life.raft.membership());
            }
        }
        return inUse.stream().allMatch(membership -> !membership.contains(wiped.id) || bears(membership, wiped));
    }

    private boolean bears(Membership membership, SimulatedServer wiped) {
        Predicate<Member> stays = member -> !member.id().equals(wiped.id) && isIntact(member);
        long intact = membership.members().stream()
                .filter(Member::isVoter)
                .filter(stays)
                .count();
        // At worst all those are promoted that are gone, before their silence is noticed.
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

    /** No member's disk was wiped since the membership took it in, or is about to be. */
    boolean isIntact(Membership membership) {
        return membership.members().stream().allMatch(this::isIntact);
    }

    void startAll() {
        for (SimulatedServer server : servers) {
            if (server.life() == null) {
                server.start(first);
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

    /** The others' connections to it close, and mostly they notice. */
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

    /** An entry that nobody has committed before. */
    void committed(LogEntry entry, long inTerm) {
        unless(
                !neverApplied.contains(entry.command()),
                "NotAppliedIsNeverApplied",
                "%s was refused as not applied",
                entry.id());
        ledger.committed(entry, committed.revision() + 1);
        committed.extend(entry, inTerm);
        tenants.forEach(SimulatedTenant::judge);
        committedCommands.add(entry.command());
        fingerprint.add(entry.index());
        fingerprint.add(entry.term());
        fingerprint.add(entry.command());
    }

    /** What a client asks for, as one who may do everything, where that has to be said. */
    Command signed(Command command) {
        return office == null || command instanceof Command.Authenticated
                ? command
                : new Command.Authenticated(caller(), command);
    }

    Credential caller() {
        return office == null ? Credential.ANONYMOUS : Credential.SERVER;
    }

    /** A client was told so of this command, which is like no other. */
    void neverApplied(ByteBuffer command) {
        unless(
                !committedCommands.contains(command),
                "NotAppliedIsNeverApplied",
                "a write that is committed was refused as not applied");
        neverApplied.add(command);
    }

    boolean answerIsLost(SplittableRandom chance) {
        return !healed && chance.nextDouble() < faults.answerLoss;
    }

    /** Clients are in a hurry only while it makes things worse. */
    long clientTimeoutMicros() {
        return healed ? Math.max(SECOND, faults.clientTimeoutMicros) : faults.clientTimeoutMicros;
    }

    long diskMicrosMax() {
        return healed ? faults.calmDiskMaxMicros : faults.diskMaxMicros;
    }

    /** Returns a client's command as it is proposed, and records its size. */
    ByteBuffer encode(Command command) {
        ByteBuffer bytes = CommandCodec.encode(signed(command));
        payloadBytesMax = Math.max(payloadBytesMax, bytes.remaining());
        return bytes;
    }

    /** One of the keys in use. */
    Key key(SplittableRandom chance) {
        int key = chance.nextInt(faults.keys);
        return known(padded(KEYS + key + "." + generations[key], key));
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

    Key known(Key key) {
        knownKeys.add(key);
        return key;
    }

    /** Nobody will ever know whether a write of this key took effect: after some of them, another key is used. */
    void uncertain(Key key) {
        for (int i = 0; i < faults.keys; i++) {
            if (key.equals(padded(KEYS + i + "." + generations[i], i))
                    && ++uncertainWrites[i] >= UNCERTAIN_WRITES_MAX) {
                uncertainWrites[i] = 0;
                generations[i]++;
            }
        }
    }

    void count(String what) {
        count(what, 1);
    }

    private void count(String what, long times) {
        counts.merge(what, times, Long::sum);
    }
}
