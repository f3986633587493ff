package io.balsa.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.LockWait;
import io.balsa.node.Observer;
import io.balsa.node.Timeouts;
import io.balsa.node.VoterRecorder;
import io.balsa.node.WriteResult;
import io.balsa.raft.Envelope;
import io.balsa.raft.NodeId;
import io.balsa.raft.Transition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Three servers that sleep must do everything in the same millisecond as three that run at every tick. */
final class TickerTest {
    private static final class Cluster {
        final List<String> events = new ArrayList<>();
        final List<Server> servers;
        final boolean sleeps;
        long millis;
        int timerTurns;

        final class Server {
            final NodeId id;
            final RaftLoop loop;
            final Ticker ticker;
            List<Input> inbox = new ArrayList<>();
            boolean hasMoreWork;
            boolean isIsolated;
            boolean isPaused;

            Server(int index) {
                NodeId[] voters = IntStream.range(index, index + 3)
                        .mapToObj(i -> new NodeId(i % 3 + 1))
                        .toArray(NodeId[]::new);
                id = voters[0];
                ticker = new Ticker(3L * index, Timeouts.TICK_MILLIS);
                Observer observer = new Observer() {
                    @Override
                    public void transition(Transition transition) {
                        record(id + " " + transition);
                    }
                };
                loop = TestLoop.of(
                        new KvStateMachine(new MemoryState()),
                        new MemoryLog(),
                        VoterRecorder.NONE,
                        sent -> sent.forEach(this::send),
                        observer,
                        () -> millis * 1_000_000,
                        voters);
            }

            private void send(Envelope envelope) {
                record(envelope.toString());
                Server receiver = servers.get(envelope.to().value() - 1);
                if (!isIsolated && !receiver.isIsolated) {
                    receiver.inbox.add(node -> node.receive(List.of(envelope)));
                }
            }

            /** Runs a turn as its timer would, before any input of the same millisecond. */
            void wakeUp() {
                if (!isPaused && millis >= ticker.wakeUp()) {
                    timerTurns++;
                    turn(new ArrayList<>());
                }
            }

            boolean takeInputs() {
                if (isPaused || (inbox.isEmpty() && !hasMoreWork)) {
                    return false;
                }
                List<Input> inputs = inbox;
                inbox = new ArrayList<>();
                turn(inputs);
                return true;
            }

            private void turn(List<Input> inputs) {
                ticker.addTicks(inputs, millis, 1);
                hasMoreWork = loop.turn(inputs);
                ticker.sleep(sleeps && !hasMoreWork ? loop.idleTicks() : 0);
            }
        }

        Cluster(boolean sleeps) {
            this.sleeps = sleeps;
            servers = IntStream.range(0, 3).mapToObj(Server::new).toList();
            pass(2_000);
        }

        void record(String event) {
            events.add(millis + " ms: " + event);
        }

        void pass(int duration) {
            for (int i = 0; i < duration; i++) {
                millis++;
                servers.forEach(Server::wakeUp);
                boolean isBusy = true;
                while (isBusy) {
                    isBusy = false;
                    for (Server server : servers) {
                        isBusy |= server.takeInputs();
                    }
                }
            }
        }

        Server leader() {
            return servers.stream()
                    .filter(server -> server.loop.status().isLeader())
                    .findFirst()
                    .orElseThrow();
        }

        List<Server> followers() {
            Server leader = leader();
            return servers.stream().filter(server -> server != leader).toList();
        }

        Outcome write(Command command) {
            List<WriteResult> results = new ArrayList<>();
            leader().inbox.add(loop -> loop.write(CommandCodec.encode(command), 100, results::add));
            pass(1);
            return ((WriteResult.Applied) results.getFirst()).outcome();
        }
    }

    /** Runs the scenario with and without sleep, starting at several offsets from the heartbeats. */
    private static void assertSameEvents(String expected, Consumer<Cluster> scenario) {
        for (int offset = 0; offset < Timeouts.LAN.heartbeatMillis(); offset += 7) {
            Cluster ticking = new Cluster(false);
            Cluster sleeping = new Cluster(true);
            for (Cluster cluster : List.of(ticking, sleeping)) {
                cluster.pass(offset);
                cluster.events.clear();
                scenario.accept(cluster);
            }
            assertThat(ticking.events).anyMatch(event -> event.contains(expected));
            assertThat(sleeping.events).isEqualTo(ticking.events);
        }
    }

    @Test
    void idleClusterWakesUpOnlyToSendHeartbeats() {
        Cluster cluster = new Cluster(true);
        cluster.timerTurns = 0;
        cluster.pass(100 * Timeouts.LAN.heartbeatMillis());
        assertThat(cluster.timerTurns).isEqualTo(100);
    }

    @Test
    void sleepDelaysNoHeartbeatElectionOrStepDown() {
        assertSameEvents(Transition.Trigger.NO_MAJORITY_CONTACT.toString(), cluster -> {
            cluster.pass(200);
            cluster.leader().isIsolated = true;
            cluster.pass(1_000);
        });
    }

    @Test
    void sleepDelaysNoElectionAfterAClosedConnection() {
        assertSameEvents(Transition.Trigger.CONNECTION_CLOSED.toString(), cluster -> {
            Cluster.Server leader = cluster.leader();
            leader.isIsolated = true;
            cluster.followers().forEach(server -> server.inbox.add(loop -> loop.connectionClosed(leader.id)));
            cluster.pass(500);
        });
    }

    @Test
    void sleepDelaysNoLeaseExpiryOrEndOfAWait() {
        assertSameEvents("the wait ends", cluster -> {
            Command acquire = new LeaseCommand.Acquire(Key.of("job"), 2_525, 10_000, ByteBuffer.allocate(1));
            cluster.write(acquire);
            for (int ticks : new int[] {33, 1_000}) {
                long lease = ((Outcome.Waiting) cluster.write(acquire)).lease();
                cluster.leader()
                        .inbox
                        .add(loop -> loop.awaitLock(
                                lease, LockWait.CLIENT_RENEWED, ticks, _ -> cluster.record("the wait ends")));
            }
            cluster.pass(3_000);
        });
    }

    @Test
    void pauseDuringASleepStartsNoElection() {
        assertSameEvents("AppendEntriesReply", cluster -> {
            Cluster.Server follower = cluster.followers().getFirst();
            follower.isPaused = true;
            cluster.pass(2_000);
            follower.isPaused = false;
            cluster.pass(100);
        });
    }
}
