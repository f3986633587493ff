package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.Consistency;
import io.balsa.node.ReadResult;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteResult;
import io.balsa.node.loop.Input;
import io.balsa.raft.LogEntry;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client that makes one call at a time and records it for the linearizability check. It distinguishes rejected writes
 * from those with an unknown outcome, and retries only writes that have an idempotency key or a write ID.
 */
final class SimulatedClient {
    private static final int ATTEMPTS_MAX = 12;

    /** The state of a call across its attempts. */
    private static final class Call {
        final @Nullable Command command;
        final @Nullable ByteBuffer bytes;
        final @Nullable Query query;
        final Consistency consistency;
        final String text;
        final long committedBefore;
        final long revisionBefore;

        /** The call's ID in the history, or -1 if it is not recorded. */
        final int historyId;

        int attempts;

        /** Whether an attempt may have been applied, or may still be. */
        boolean uncertain;

        Call(
                Simulation simulation,
                @Nullable Command command,
                @Nullable Query query,
                Consistency consistency,
                String text,
                int historyId) {
            this.command = command;
            this.bytes = command == null ? null : simulation.encode(command);
            this.query = query;
            this.consistency = consistency;
            this.text = text;
            this.committedBefore = simulation.committed.lastIndex();
            this.revisionBefore = simulation.committed.revision();
            this.historyId = historyId;
        }

        boolean isIdempotent() {
            return command instanceof Command.Idempotent || command instanceof Command.Sequenced;
        }
    }

    private final Simulation simulation;
    private final int number;
    private final SplittableRandom random;
    private final SimulatedSessions sessions;
    private final Map<Key, Long> modRevisions = new TreeMap<>();
    private @Nullable NodeId leader;
    private @Nullable Call current;
    private int calls;
    private boolean stopped;

    SimulatedClient(Simulation simulation, int number, SplittableRandom random) {
        this.simulation = simulation;
        this.number = number;
        this.random = random;
        this.sessions = new SimulatedSessions(simulation, number);
    }

    void start() {
        simulation.scheduler.in(random.nextLong(simulation.faults.thinkMaxMicros), this::next);
    }

    /** Stops the client after its current call. */
    void stop() {
        stopped = true;
    }

    boolean idle() {
        return current == null;
    }

    private void next() {
        if (stopped) {
            return;
        }
        if (simulation.clientsPaused()) {
            start();
            return;
        }
        Call call = random.nextDouble() < simulation.faults.readShare ? read() : write();
        current = call;
        calls++;
        if (call.consistency != Consistency.STALE) {
            simulation.count(call.command == null ? "read begun" : "write begun");
        }
        attempt(call);
    }

    private Call read() {
        int kind = random.nextInt(10);
        if (kind == 0) {
            String prefix = switch (random.nextInt(8)) {
                case 0 -> Simulation.RANGE_KEYS;
                case 1, 2 -> Ledger.ACCOUNTS;
                case 3 -> Ledger.QUEUE;
                default -> Simulation.KEYS;
            };
            Query page = Ledger.page(prefix);
            boolean recorded = prefix.equals(Simulation.KEYS);
            int id = recorded ? simulation.history.invoke(number, page) : -1;
            return new Call(simulation, null, page, strongConsistency(), "page " + prefix, id);
        }
        Key key = simulation.randomKey(random);
        Query get = new Query.Get(key);
        if (kind < 3) {
            return new Call(simulation, null, get, Consistency.STALE, "stale get " + key, -1);
        }
        int id = simulation.history.invoke(number, get);
        return new Call(simulation, null, get, strongConsistency(), "get " + key, id);
    }

    private Consistency strongConsistency() {
        boolean byLease = simulation.faults.leaseReads && random.nextDouble() < simulation.faults.leaseReadShare;
        return byLease ? Consistency.LEASE : Consistency.LINEARIZABLE;
    }

    private Call write() {
        Command command = command();
        if (!(command instanceof Command.DeleteRange) && random.nextDouble() < simulation.faults.idempotentShare) {
            command = new Command.Idempotent(new IdempotencyKey("c" + number + "-" + calls), command);
        }
        Command plain = command instanceof Command.Idempotent idempotent ? idempotent.command() : command;
        boolean recorded = plain instanceof Command.Delete
                || (plain instanceof Command.Put put && put.key().toString().startsWith(Simulation.KEYS));
        int id = recorded ? simulation.history.invoke(number, command) : -1;
        String text = plain instanceof Command.Put put
                ? "put " + put.key() + " if " + put.precondition()
                : plain instanceof Command.Delete delete
                        ? "delete " + delete.key() + " if " + delete.precondition()
                        : plain.toString();
        return new Call(simulation, sessions.maybeSequenced(command), null, Consistency.LINEARIZABLE, text, id);
    }

    private Command command() {
        int kind = random.nextInt(20);
        if (kind == 0) {
            byte[] prefix = Simulation.RANGE_KEYS.getBytes(StandardCharsets.UTF_8);
            return new Command.DeleteRange(KeyRange.ofPrefix(prefix), random.nextInt(1, 4));
        }
        if (kind < 3) {
            Key key = Key.of(Simulation.RANGE_KEYS + random.nextInt(4));
            return new Command.Put(simulation.registerKey(key), uniqueValue(), Precondition.NONE, false);
        }
        if (kind < 6) {
            return simulation.ledger.command(random, uniqueValue());
        }
        Key key = simulation.randomKey(random);
        if (kind < 9) {
            return new Command.Delete(key, precondition(key), random.nextBoolean());
        }
        return new Command.Put(key, uniqueValue(), precondition(key), random.nextBoolean());
    }

    private Precondition precondition(Key key) {
        return switch (random.nextInt(6)) {
            case 0 -> Precondition.ABSENT;
            case 1 -> Precondition.PRESENT;
            case 2, 3 -> {
                long modRevision = modRevisions.getOrDefault(key, 0L);
                yield modRevision > 0 ? new Precondition.ModRevision(modRevision) : Precondition.NONE;
            }
            default -> Precondition.NONE;
        };
    }

    private ByteBuffer uniqueValue() {
        byte[] name = (number + "." + calls).getBytes(StandardCharsets.UTF_8);
        byte[] value = new byte[Math.max(name.length, random.nextInt(simulation.faults.valueBytesMax))];
        System.arraycopy(name, 0, value, 0, name.length);
        return ByteBuffer.wrap(value).asReadOnlyBuffer();
    }

    private void attempt(Call call) {
        int attempt = ++call.attempts;
        NodeId knownLeader = leader;
        SimulatedServer server = knownLeader != null && random.nextInt(5) > 0
                ? simulation.server(knownLeader)
                : simulation.randomEndpoint(random);
        simulation.trace.add(() -> "client " + number + " sends to " + server.id + ": " + call.text);
        if (!simulation.dropsClientMessage(random)) {
            simulation.scheduler.in(random.nextLong(50, 2_000), () -> arrive(call, attempt, server));
        } else {
            call.uncertain = true; // The client cannot know that the request was lost.
        }
        if (call.command instanceof Command.Sequenced && !simulation.healed() && random.nextInt(4) == 0) {
            repeatLater(call, server);
        }
        simulation.scheduler.in(simulation.clientTimeoutMicros(), () -> {
            if (call == current && call.attempts == attempt) {
                // During the faults, keep the old leader after a timeout, so that deposed leaders get requests.
                leader = simulation.healed() ? null : leader;
                unknown(call);
            }
        });
    }

    /** Delivers another copy of the request, as a proxy may, and drops its response. */
    private void repeatLater(Call call, SimulatedServer server) {
        call.uncertain = true;
        simulation.scheduler.in(random.nextLong(random.nextBoolean() ? 5_000 : 3_000_000), () -> {
            if (!simulation.healed()) {
                arrive(call, 0, server);
            }
        });
    }

    private void arrive(Call call, int attempt, SimulatedServer server) {
        SimulatedServer.Incarnation process = server.process();
        if (process == null) {
            respond(call, attempt, () -> notApplied(call, null)); // Connection refused.
            return;
        }
        int timeoutTicks = (int) Math.max(1, simulation.clientTimeoutMicros() / 10_000 - random.nextInt(3));
        ResponseTracker.Expected response = simulation.responses.expect(server, process, call.text);
        ByteBuffer bytes = call.bytes;
        Query query = call.query;
        Input input;
        if (bytes != null) {
            Consumer<WriteResult> reply = result -> {
                response.markResponded();
                onWriteResult(call, attempt, server, process, bytes, result);
            };
            input = call.command instanceof Command.Idempotent
                    ? loop -> loop.write(bytes, call.revisionBefore, timeoutTicks, reply)
                    : loop -> loop.write(bytes, timeoutTicks, reply);
        } else if (query != null) {
            input = loop -> loop.read(query, call.consistency, timeoutTicks, result -> {
                response.markResponded();
                onReadResult(call, attempt, server, process, query, result);
            });
        } else {
            throw new AssertionError("neither a write nor a read");
        }
        if (!server.receive(input)) {
            response.markResponded();
            respond(call, attempt, () -> notApplied(call, null)); // The inbox is full.
        }
    }

    /** Checks a write's result and sends it to the client. Runs during the server's turn. */
    private void onWriteResult(
            Call call,
            int attempt,
            SimulatedServer server,
            SimulatedServer.Incarnation process,
            ByteBuffer bytes,
            WriteResult result) {
        simulation.checks.observe(server, process);
        switch (result) {
            case WriteResult.Applied _
            when server.diverged() ->
                respond(call, attempt, () -> unknown(call)); // A diverged server may report a wrong outcome.
            case WriteResult.Applied applied -> {
                checkApplied(call, bytes, applied);
                respond(call, attempt, () -> ok(call, applied));
            }
            case WriteResult.NotApplied notApplied -> {
                if (!call.isIdempotent()
                        && (call.command instanceof Command.Put || call.command instanceof Command.Append)) {
                    simulation.recordNotApplied(bytes);
                }
                simulation.count(notApplied.reason().name());
                respond(call, attempt, () -> notApplied(call, notApplied.leader()));
            }
            case WriteResult.Unknown unknown -> {
                simulation.count(unknown.reason().name());
                respond(call, attempt, () -> {
                    leader = unknown.leader();
                    if (unknown.reason() == Uncertainty.KEY_FORGOTTEN) {
                        giveUp(call);
                    } else {
                        unknown(call);
                    }
                });
            }
        }
    }

    private void checkApplied(Call call, ByteBuffer bytes, WriteResult.Applied applied) {
        if (simulation.blackBox || applied.index() == 0) {
            return; // Index 0 marks the stored result of an earlier attempt; the linearizability check covers it.
        }
        simulation.committed.checkApplied(new LogEntry(applied.index(), applied.term(), bytes), applied.outcome());
        require(
                applied.index() > call.committedBefore,
                "WritesFollowRealTime",
                "a write is at entry %d, though %d were committed before it began",
                applied.index(),
                call.committedBefore);
    }

    private void onReadResult(
            Call call,
            int attempt,
            SimulatedServer server,
            SimulatedServer.Incarnation process,
            Query query,
            ReadResult result) {
        simulation.checks.observe(server, process);
        switch (result) {
            case ReadResult.Served _
            when server.diverged() ->
                respond(call, attempt, () -> notApplied(call, null)); // Ignore reads from a diverged server.
            case ReadResult.Served served -> {
                QueryResult found = served.result();
                if (served.consistency() == Consistency.LEASE) {
                    simulation.count("lease read");
                }
                checkRead(call, server, process, query, found);
                respond(call, attempt, () -> ok(call, found, served.leader()));
            }
            case ReadResult.Refused refused -> {
                simulation.count("READ_" + refused.reason().name());
                respond(call, attempt, () -> notApplied(call, refused.leader()));
            }
        }
    }

    private void checkRead(
            Call call, SimulatedServer server, SimulatedServer.Incarnation process, Query query, QueryResult found) {
        if (found instanceof QueryResult.Page page) {
            Ledger.check(page);
        }
        if (simulation.blackBox) {
            return;
        }
        simulation.committed.checkRead(found, query);
        require(
                call.consistency == Consistency.STALE || found.revision() >= call.revisionBefore,
                "ReadsAreFresh",
                "%s serves revision %d, though %d was committed before the read began",
                server.id,
                found.revision(),
                call.revisionBefore);
        require(
                found.revision() == process.machine.revision(),
                "ReadsAreFresh",
                "%s serves revision %d, but its state is at %d",
                server.id,
                found.revision(),
                process.machine.revision());
    }

    /** Delivers a response after a network delay, unless it is lost or the client has abandoned the attempt. */
    private void respond(Call call, int attempt, Runnable receive) {
        if (simulation.dropsClientMessage(random)) {
            return;
        }
        simulation.scheduler.in(random.nextLong(50, 2_000), () -> {
            if (call == current && call.attempts == attempt) {
                receive.run();
            }
        });
    }

    private void ok(Call call, WriteResult.Applied applied) {
        Outcome outcome = applied.outcome();
        if (outcome instanceof Outcome.Forgotten) {
            giveUp(call);
            return;
        }
        if (call.historyId >= 0) {
            simulation.history.ok(call.historyId, outcome);
        }
        Command plain = call.command == null ? null : call.command.unwrapped();
        if (plain instanceof Command.Put put && outcome instanceof Outcome.Written written) {
            modRevisions.put(put.key(), written.modRevision());
        }
        simulation.count(call.isIdempotent() && call.attempts > 1 ? "retried write" : "write");
        simulation.fingerprint.add(applied.index());
        simulation.fingerprint.add(outcome.revision());
        simulation.trace.add(() -> "client " + number + " receives " + outcome);
        done();
    }

    private void ok(Call call, QueryResult result, @Nullable NodeId leaderHint) {
        if (call.historyId >= 0) {
            simulation.history.ok(call.historyId, result);
        }
        leader = leaderHint;
        if (result instanceof QueryResult.One one && call.query instanceof Query.Get get) {
            KeyValue keyValue = one.keyValue();
            modRevisions.put(get.key(), keyValue == null ? 0 : keyValue.modRevision());
        }
        simulation.count(call.consistency == Consistency.STALE ? "stale read" : "read");
        simulation.fingerprint.add(result.revision());
        simulation.trace.add(() -> "client " + number + " reads " + result);
        done();
    }

    private void notApplied(Call call, @Nullable NodeId leaderHint) {
        leader = leaderHint;
        if (call.uncertain && call.isIdempotent()) {
            retryOrGiveUp(call);
            return;
        }
        if (call.historyId >= 0) {
            simulation.history.fail(call.historyId);
        }
        done();
    }

    private void unknown(Call call) {
        call.uncertain = true;
        if (call.isIdempotent()) {
            retryOrGiveUp(call);
        } else {
            giveUp(call);
        }
    }

    private void retryOrGiveUp(Call call) {
        if (call.attempts < ATTEMPTS_MAX) {
            simulation.count("retry");
            int attempt = call.attempts;
            simulation.scheduler.in(random.nextLong(1_000, 50_000), () -> {
                if (call == current && call.attempts == attempt) {
                    attempt(call);
                }
            });
        } else {
            giveUp(call);
        }
    }

    private void giveUp(Call call) {
        if (call.historyId >= 0) {
            simulation.history.info(call.historyId);
        }
        Command plain = call.command == null ? null : call.command.unwrapped();
        if (plain instanceof Command.Put put) {
            simulation.recordUncertainWrite(put.key());
        } else if (plain instanceof Command.Delete delete) {
            simulation.recordUncertainWrite(delete.key());
        }
        simulation.count("unknown");
        done();
    }

    private void done() {
        current = null;
        simulation.scheduler.in(random.nextLong(simulation.faults.thinkMaxMicros), this::next);
    }
}
