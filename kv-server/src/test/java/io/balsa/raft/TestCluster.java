package io.balsa.raft;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of {@link Raft} instances in which the test controls every tick and message delivery. After each input, a
 * server processes all resulting work, as its loop would.
 */
final class TestCluster {
    static final RaftConfig CONFIG = RaftConfig.ofTicks(10, 20, 3);

    /** Adapts the election timeout to the observed heartbeats, like the production default. */
    static final RaftConfig ADAPTIVE_TIMEOUTS = RaftConfig.ofTicks(15, 50, 100, 5);

    static final long TICK_NANOS = 10_000_000;

    /** Enables read leases that are granted for the minimum election timeout. */
    static final RaftConfig WITH_LEASES = CONFIG.with(new ReadLeaseConfig(10 * TICK_NANOS, 0, 20));

    static final class Server {
        final NodeId id;
        TestLog disk;
        String directoryId = "";
        final List<LogEntry> applied = new ArrayList<>();
        final List<Ready.ReadState> reads = new ArrayList<>();
        final List<Transition> transitions = new ArrayList<>();
        /** The number of chunks read so far for each outgoing snapshot. */
        final TreeMap<SnapshotTransferId, Integer> reading = new TreeMap<>();

        long appliedIndex;
        long clockNanos;

        /** Added to the state hash. A non-zero value simulates divergence. */
        long hashError;

        Raft raft;
        boolean down;

        Server(NodeId id, TestLog disk, Raft raft) {
            this.id = id;
            this.disk = disk;
            this.raft = raft;
        }
    }

    /** Gives server 1 the shortest election timeout, and each further server one more tick. */
    record StaggeredTimeouts(int id) implements RandomGenerator {
        @Override
        public long nextLong() {
            return id;
        }

        @Override
        public int nextInt(int bound) {
            return Math.min(id - 1, bound - 1);
        }

        @Override
        public int nextInt(int origin, int bound) {
            return origin + nextInt(bound - origin);
        }
    }

    /** Receives the servers' events. */
    interface Watcher {
        default void sent(Envelope envelope) {}

        default void became(NodeId server, Transition transition) {}

        default void applied(NodeId server, LogEntry entry) {}

        default void installed(NodeId server, EntryId lastIncluded) {}

        default void confirmed(NodeId server, Ready.ReadState read) {}
    }

    private static final Watcher NO_WATCHER = new Watcher() {};

    private final Membership membership;
    private final RaftConfig config;
    private final Watcher watcher;
    private final TreeMap<Integer, Server> servers = new TreeMap<>();
    private final TreeMap<Integer, RandomGenerator> randoms = new TreeMap<>();
    private final List<Envelope> inFlight = new ArrayList<>();
    private final boolean[][] cut;
    private long nextReadId = 1;

    TestCluster(int size) {
        this(size, CONFIG);
    }

    TestCluster(int size, RaftConfig config) {
        this(size, config, NO_WATCHER, StaggeredTimeouts::new);
    }

    /** @param random creates each server's generator for election timeouts */
    TestCluster(int size, RaftConfig config, Watcher watcher, IntFunction<RandomGenerator> random) {
        this(size, size, config, watcher, random);
    }

    /** @param voters the number of initial members; the other servers wait to be added */
    TestCluster(int voters, int size, RaftConfig config, Watcher watcher, IntFunction<RandomGenerator> random) {
        this.config = config;
        this.watcher = watcher;
        List<NodeId> ids = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            ids.add(new NodeId(id));
            randoms.put(id, random.apply(id));
        }
        membership = Membership.of(ids.subList(0, voters));
        cut = new boolean[size + 1][size + 1];
        for (NodeId id : ids) {
            servers.put(id.value(), start(id));
            pause(id.value(), 0);
        }
    }

    private Server start(NodeId id) {
        TestLog disk = new TestLog();
        return new Server(id, disk, newRaft(id, "", disk, 0));
    }

    private Raft newRaft(NodeId id, String directoryId, TestLog disk, long formerGrantNanos) {
        RandomGenerator random = randoms.get(id.value());
        if (random == null) {
            throw new AssertionError("no server " + id);
        }
        // A wiped server starts without a membership, like a new one.
        Membership first = membership.containsDisk(id, directoryId) ? membership : Membership.NONE;
        ReadLeaseConfig readLeases = config.readLeases();
        return new Raft(
                id,
                directoryId,
                first,
                config.with(new ReadLeaseConfig(
                        readLeases.leaseGrantNanos(), formerGrantNanos, readLeases.clockDriftPercent())),
                random,
                disk.hardState(),
                disk,
                disk.lastCompacted().index());
    }

    Server server(int id) {
        Server server = servers.get(id);
        if (server == null) {
            throw new AssertionError("no server " + id);
        }
        return server;
    }

    Raft raft(int id) {
        return server(id).raft;
    }

    List<Server> servers() {
        return List.copyOf(servers.values());
    }

    /** Sets a server's initial term, and a log with one entry for each of the {@code terms}. */
    void setHistory(int id, long currentTerm, long... terms) {
        Server server = server(id);
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 0; i < terms.length; i++) {
            entries.add(new LogEntry(i + 1, terms[i], command("t" + terms[i])));
        }
        server.disk.write(new HardState(currentTerm, null), entries);
        server.raft = newRaft(server.id, server.directoryId, server.disk, 0);
    }

    static ByteBuffer command(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)).asReadOnlyBuffer();
    }

    static List<Long> terms(TestLog log) {
        return log.entries().stream().map(LogEntry::term).toList();
    }

    /** Bootstraps a server with a membership of all servers. */
    void form(int id) {
        raft(id).initializeMembership(Membership.of(
                List.copyOf(servers().stream().map(server -> server.id).toList())));
        turn(id);
    }

    void tick(int id, int times) {
        for (int i = 0; i < times; i++) {
            pause(id, 1);
            server(id).raft.tick();
            turn(id);
        }
    }

    /** Advances a server's clock without ticking it. */
    void pause(int id, int ticks) {
        Server server = server(id);
        server.clockNanos += ticks * TICK_NANOS;
        server.raft.readLeases().advanceClock(server.clockNanos);
    }

    Proposal propose(int id, String command) {
        Proposal proposal = raft(id).propose(command(command));
        turn(id);
        return proposal;
    }

    /** Changes the membership as if the voters had just acknowledged its heartbeat round. */
    Proposal change(int id, MembershipChange change, long expectedRevision) {
        return resume(id, new Proposal.Unconfirmed(change, expectedRevision, raft(id).currentTerm(), 0));
    }

    /** Requests a change, which may then wait for its heartbeat round. */
    Proposal request(int id, MembershipChange change) {
        Proposal proposal = raft(id).changeMembership(change, MembershipChange.ANY_REVISION);
        turn(id);
        return proposal;
    }

    Proposal resume(int id, Proposal.Unconfirmed request) {
        Proposal proposal = raft(id).resumeChange(request);
        turn(id);
        return proposal;
    }

    /** Creates a member for {@link MembershipChange.Add}, with an empty directory ID and address. */
    static Member learner(int id, Member.Role role) {
        return new Member(new NodeId(id), role, "", "");
    }

    /** Requests a read index, and returns the request's ID. */
    long readIndex(int id) {
        long read = nextReadId++;
        raft(id).readIndex(read);
        turn(id);
        return read;
    }

    /** Delivers a message that the test has constructed. */
    void step(int from, int to, Message message) {
        raft(to).step(new Envelope(new NodeId(from), new NodeId(to), message));
        turn(to);
    }

    /** Stops a server. {@link #restart} keeps only what is on its disk. */
    void crash(int id) {
        server(id).down = true;
    }

    void restart(int id) {
        Server server = server(id);
        server.down = false;
        server.applied.clear();
        server.reading.clear();
        server.appliedIndex = server.disk.lastCompacted().index();
        server.raft = newRaft(
                server.id, server.directoryId, server.disk, config.readLeases().leaseGrantNanos());
        pause(id, 0);
        turn(id);
    }

    /** Restarts a server with an empty disk. */
    void wipe(int id, String directoryId) {
        server(id).disk = new TestLog();
        server(id).directoryId = directoryId;
        restart(id);
    }

    /** Processes the server's {@link Ready} batches until it has no more work. */
    void turn(int id) {
        Server server = server(id);
        boolean worked;
        do {
            Ready ready = server.raft.takeReady(1 << 20);
            send(ready.messages());
            install(server, ready.snapshot());
            server.applied.addAll(ready.committed());
            server.reads.addAll(ready.reads());
            server.transitions.addAll(ready.transitions());
            server.disk.write(ready.hardState(), ready.entries());
            send(ready.messagesAfterWrite());
            server.raft.written();
            server.appliedIndex += ready.committed().size();
            ready.committed()
                    .forEach(entry -> server.raft.digests().applied(entry.index(), hash(server, entry.index())));
            ready.snapshotTasks().forEach(task -> runSnapshotTask(server, task));
            worked = !ready.snapshotTasks().isEmpty(); // Task results can create more work.
            ready.transitions().forEach(transition -> watcher.became(server.id, transition));
            ready.committed().forEach(entry -> watcher.applied(server.id, entry));
            ready.reads().forEach(read -> watcher.confirmed(server.id, read));
        } while (worked || server.raft.hasReady(true));
    }

    /** Returns the fake state hash at a log index. */
    private static long hash(Server server, long index) {
        return 31 * index + server.hashError;
    }

    // The snapshot at index 7 is the text "all up to 7", sent in chunks of four bytes.

    /** Compacts a server's log up to and including this index. */
    void compact(int id, long index) {
        server(id).disk.compactThrough(index);
    }

    private void install(Server server, Ready.@Nullable Snapshot snapshot) {
        if (snapshot != null) {
            server.disk.reset(snapshot.lastIncluded());
            server.appliedIndex = snapshot.lastIncluded().index();
            server.hashError = 0;
            server.raft.digests().replaced(server.appliedIndex, hash(server, server.appliedIndex));
            watcher.installed(server.id, snapshot.lastIncluded());
        }
    }

    private static void runSnapshotTask(Server server, SnapshotTask task) {
        switch (task) {
            case SnapshotTask.Read read -> {
                int chunk = server.reading.merge(read.transfer(), 1, Integer::sum) - 1;
                byte[] all = ("all up to " + server.appliedIndex).getBytes(StandardCharsets.UTF_8);
                int end = Math.min(all.length, 4 * chunk + 4);
                ByteBuffer data = ByteBuffer.wrap(Arrays.copyOfRange(all, 4 * chunk, end));
                server.raft
                        .snapshotResults()
                        .read(new SnapshotChunk(
                                read.transfer(), server.appliedIndex, 4L * chunk, data, end == all.length));
            }
            case SnapshotTask.EndRead end -> server.reading.remove(end.transfer());
            case SnapshotTask.Store store -> {
                Message.InstallSnapshot chunk = store.chunk();
                server.raft
                        .snapshotResults()
                        .stored(
                                chunk.transferId(),
                                chunk.offset() + chunk.data().remaining(),
                                chunk.done());
            }
        }
    }

    private void send(List<Envelope> envelopes) {
        for (Envelope envelope : envelopes) {
            watcher.sent(envelope);
            if (!cut[envelope.from().value()][envelope.to().value()]) {
                inFlight.add(envelope);
            }
        }
    }

    List<Envelope> inFlight() {
        return List.copyOf(inFlight);
    }

    void cut(int from, int to) {
        cut[from][to] = true;
    }

    void isolate(int id) {
        for (int other : servers.keySet()) {
            cut(id, other);
            cut(other, id);
        }
    }

    void heal() {
        for (boolean[] links : cut) {
            Arrays.fill(links, false);
        }
    }

    void drop(Predicate<Envelope> filter) {
        inFlight.removeIf(filter);
    }

    /** Removes and returns the matching messages in flight, so that the test can deliver them later. */
    List<Envelope> take(Predicate<Envelope> filter) {
        List<Envelope> taken = inFlight.stream().filter(filter).toList();
        inFlight.removeAll(taken);
        return taken;
    }

    void deliver(List<Envelope> envelopes) {
        for (Envelope envelope : envelopes) {
            int to = envelope.to().value();
            if (!server(to).down) {
                raft(to).step(envelope);
                turn(to);
            }
        }
    }

    /** Delivers the matching messages in flight. The messages that they cause stay in flight. */
    void deliver(Predicate<Envelope> filter) {
        deliver(take(filter));
    }

    /** Delivers messages until none is in flight. */
    void settle() {
        for (int round = 0; !inFlight.isEmpty(); round++) {
            if (round > 10_000) {
                throw new AssertionError("the messages do not settle: " + inFlight);
            }
            deliver(envelope -> true);
        }
    }

    /** Makes a server time out and win the election. */
    void elect(int id) {
        tick(id, config.electionTicksMax());
        settle();
        if (!raft(id).isLeader()) {
            throw new AssertionError("n" + id + " did not win");
        }
    }

    /** Runs {@code times} rounds, each of which ticks all running servers and delivers all messages. */
    void run(int times) {
        for (int i = 0; i < times; i++) {
            for (Server server : servers.values()) {
                if (!server.down) {
                    tick(server.id.value(), 1);
                }
            }
            settle();
        }
    }

    /** Returns the running servers in the leader role, ordered by ID. */
    List<Integer> leaders() {
        return servers.values().stream()
                .filter(server -> !server.down && server.raft.isLeader())
                .map(server -> server.id.value())
                .toList();
    }
}
