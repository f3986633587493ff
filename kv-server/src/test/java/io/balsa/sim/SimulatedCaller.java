package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.Command;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.Consistency;
import io.balsa.node.LockWait;
import io.balsa.node.ReadResult;
import io.balsa.node.WriteResult;
import io.balsa.node.loop.Input;
import io.balsa.raft.LogEntry;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request at a time to the last known leader. Each request runs exactly one callback: {@code onResult}, or
 * {@code onFailure} if it is rejected, times out or is served by a diverged server.
 */
final class SimulatedCaller {
    private final Simulation simulation;
    private final String name;
    private final SplittableRandom random;
    private int requests;
    private @Nullable NodeId leader;

    SimulatedCaller(Simulation simulation, String name, SplittableRandom random) {
        this.simulation = simulation;
        this.name = name;
        this.random = random;
    }

    /** Sends a command without retrying. */
    void write(Command command, Consumer<Outcome> onResult, Runnable onFailure) {
        ByteBuffer bytes = simulation.encode(command);
        int timeoutTicks = (int) Math.max(1, simulation.clientTimeoutMicros() / 10_000);
        send(
                command,
                0,
                onFailure,
                (server, reply) -> loop -> loop.write(bytes, timeoutTicks, result -> {
                    boolean isValid = result instanceof WriteResult.Applied && !server.diverged();
                    if (isValid && !simulation.blackBox) {
                        WriteResult.Applied applied = (WriteResult.Applied) result;
                        simulation.committed.checkApplied(
                                new LogEntry(applied.index(), applied.term(), bytes), applied.outcome());
                    }
                    reply.accept(() -> {
                        if (isValid) {
                            onResult.accept(((WriteResult.Applied) result).outcome());
                        } else {
                            leader = result instanceof WriteResult.NotApplied refused ? refused.leader() : null;
                            onFailure.run();
                        }
                    });
                }));
    }

    /** Sends a linearizable read without retrying. */
    void read(Query query, Consumer<QueryResult> onResult, Runnable onFailure) {
        int timeoutTicks = (int) Math.max(1, simulation.clientTimeoutMicros() / 10_000);
        long committedBefore = simulation.committed.revision();
        send(
                query,
                0,
                onFailure,
                (server, reply) -> loop -> loop.read(query, Consistency.LINEARIZABLE, timeoutTicks, result -> {
                    boolean isValid = result instanceof ReadResult.Served && !server.diverged();
                    reply.accept(() -> {
                        if (isValid) {
                            checkArrivalRevision((ReadResult.Served) result, committedBefore);
                            onResult.accept(((ReadResult.Served) result).result());
                        } else {
                            leader = result instanceof ReadResult.Refused refused ? refused.leader() : null;
                            onFailure.run();
                        }
                    });
                }));
    }

    private void checkArrivalRevision(ReadResult.Served served, long committedBefore) {
        long revision = served.result().revision();
        // A stale result is left to the linearizability checker.
        require(
                Math.min(committedBefore, revision) <= served.arrivalRevision() && served.arrivalRevision() <= revision,
                "ReadsFollowTheLog",
                "a read after revision %s got %s",
                committedBefore,
                served);
        if (served.arrivalRevision() < revision) {
            simulation.count("read overtaken by a write");
        }
    }

    /** Waits up to {@code millis} for a lock, and reports the state of the lease's queue entry. */
    void awaitLock(long lease, int millis, Consumer<QueryResult.QueueEntry> onResult, Runnable onFailure) {
        awaitLock(
                lease, lease % 2 == 0 ? LockWait.SERVER_RENEWED : LockWait.CLIENT_RENEWED, millis, onResult, onFailure);
    }

    void awaitLock(
            long lease, LockWait kind, int millis, Consumer<QueryResult.QueueEntry> onResult, Runnable onFailure) {
        send(
                "waits for " + lease,
                millis * 1_000L,
                onFailure,
                (server, reply) -> loop -> loop.awaitLock(lease, kind, Math.max(1, millis / 10), result -> {
                    boolean isValid = result instanceof ReadResult.Served && !server.diverged();
                    reply.accept(() -> {
                        if (isValid) {
                            onResult.accept((QueryResult.QueueEntry) ((ReadResult.Served) result).result());
                        } else {
                            leader = result instanceof ReadResult.Refused refused ? refused.leader() : null;
                            onFailure.run();
                        }
                    });
                }));
    }

    /**
     * @param request creates the server's input, which responds by passing the client's continuation to the given
     *     consumer
     */
    private void send(
            Object description,
            long extraTimeoutMicros,
            Runnable onFailure,
            BiFunction<SimulatedServer, Consumer<Runnable>, Input> request) {
        int number = ++requests;
        NodeId knownLeader = leader;
        SimulatedServer server =
                knownLeader != null ? simulation.server(knownLeader) : simulation.randomEndpoint(random);
        simulation.trace.add(() -> name + " sends to " + server.id + ": " + description);
        if (!simulation.dropsClientMessage(random)) {
            simulation.scheduler.in(random.nextLong(50, 2_000), () -> arrive(number, server, request));
        }
        simulation.scheduler.in(
                simulation.clientTimeoutMicros() + extraTimeoutMicros,
                () -> complete(number, () -> {
                    leader = null;
                    onFailure.run();
                }));
    }

    private void arrive(
            int number, SimulatedServer server, BiFunction<SimulatedServer, Consumer<Runnable>, Input> request) {
        SimulatedServer.Incarnation process = server.process();
        if (process == null) {
            return;
        }
        ResponseTracker.Expected response = simulation.responses.expect(server, process, name + "'s request " + number);
        Input input = request.apply(server, next -> {
            response.markResponded();
            simulation.scheduler.in(random.nextLong(50, 2_000), () -> complete(number, next));
        });
        if (!server.receive(input)) {
            response.markResponded();
        }
    }

    private void complete(int number, Runnable next) {
        if (number == requests) {
            requests++;
            next.run();
        }
    }
}
