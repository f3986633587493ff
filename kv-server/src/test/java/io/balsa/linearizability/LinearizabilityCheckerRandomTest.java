package io.balsa.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Histories of clients that use one atomic store at once, drawn at random: accepted as they are, and rejected with one
 * fault planted in the store.
 */
@Tag("extended")
class LinearizabilityCheckerRandomTest {
    private enum Fault {
        NONE,
        STALE_READ,
        STALE_VALUE_UNDER_A_FRESH_REVISION,
        LOST_UPDATE,
        APPLIED_TWICE,
        APPLIED_ALTHOUGH_FAILED
    }

    @Test
    @Randomized
    void historiesOfAnAtomicStoreAreAccepted() {
        long seed = RandomInputs.seed();
        System.out.println("LinearizabilityCheckerRandomTest.accepted: -Dbalsa.seed=" + seed);
        for (int round = 0; round < 60; round++) {
            Random random = new Random(seed + round);
            int keys = 1 + random.nextInt(10);
            World world = new World(random, 1 + random.nextInt(12), keys, random.nextInt(20), Fault.NONE);
            world.run(10 + random.nextInt(60 * keys));
            assertThat(LinearizabilityChecker.check(world.history))
                    .as("round %d", round)
                    .isInstanceOf(LinearizabilityChecker.Verdict.Linearizable.class);
        }
    }

    @Test
    @Randomized
    void historyWithASingleInjectedFaultIsRejected() {
        long seed = RandomInputs.seed();
        System.out.println("LinearizabilityCheckerRandomTest.rejected: -Dbalsa.seed=" + seed);
        for (Fault fault : Fault.values()) {
            int planted = 0;
            // Not every world has the chance to err; few of twenty have it for the rarest fault.
            for (int round = 0; fault != Fault.NONE && planted <= 5 && round < 400; round++) {
                World world = new World(new Random(seed + round), 6, 3, 5, fault);
                world.run(120);
                if (world.planted) {
                    planted++;
                    assertThat(LinearizabilityChecker.check(world.history))
                            .as("%s, round %d", fault, round)
                            .isInstanceOf(LinearizabilityChecker.Verdict.Violation.class);
                }
            }
            assertThat(fault == Fault.NONE || planted > 5)
                    .as("%s was planted %d times", fault, planted)
                    .isTrue();
        }
    }

    /**
     * Counted in configurations, which no machine changes; two million of them take some seconds. The two fixed seeds once
     * were too hard: many writes with unknown outcomes, and the search tried each order of those that nobody saw.
     */
    @Test
    @Randomized
    void thousandOperationsAreCheckedWithinTheSearchBudget() {
        long seed = RandomInputs.seed();
        System.out.println("LinearizabilityCheckerRandomTest.moments: -Dbalsa.seed=" + seed);
        for (long each : new long[] {316_760, 1_401_663, seed}) {
            for (int unknownPercent : new int[] {5, 20}) {
                World world = new World(new Random(each), 20, 10, unknownPercent, Fault.NONE);
                world.run(1_000);
                LinearizabilityChecker.Verdict verdict = LinearizabilityChecker.check(world.history);
                System.out.println("seed " + each + ", " + unknownPercent + " % unknown: " + verdict);
                assertThat(verdict)
                        .isInstanceOfSatisfying(
                                LinearizabilityChecker.Verdict.Linearizable.class,
                                linearizable -> assertThat(linearizable.configurations())
                                        .isLessThan(LinearizabilityChecker.CONFIGURATIONS_MAX / 2));
            }
        }
    }

    /** What the search leaves out, it may leave out: small histories, some of them damaged, and every order tried. */
    @Test
    @Randomized
    void checkerVerdictMatchesABruteForceSearchOfAllOperationOrders() {
        long seed = RandomInputs.seed();
        System.out.println("LinearizabilityCheckerRandomTest.everyOrder: -Dbalsa.seed=" + seed);
        int explained = 0;
        int rounds = 20_000;
        for (int round = 0; round < rounds; round++) {
            Random random = new Random(seed + round);
            World world = new World(random, 1 + random.nextInt(6), 1, 20 + random.nextInt(50), Fault.NONE);
            world.distinctValues = random.nextBoolean() ? 2 : Integer.MAX_VALUE;
            world.run(4 + random.nextInt(6));
            List<Operation> operations = new ArrayList<>(world.history.operations());
            int damaged = random.nextInt(operations.size());
            if (random.nextBoolean()) {
                operations.remove(damaged);
            } else {
                operations.set(damaged, WrongRevisions.in(operations.get(damaged), random));
            }
            boolean some = BruteForceChecker.isLinearizable(operations);
            assertThat(LinearizabilityChecker.check(operations, LinearizabilityChecker.CONFIGURATIONS_MAX))
                    .as("round %d: %s", round, operations)
                    .isInstanceOf(
                            some
                                    ? LinearizabilityChecker.Verdict.Linearizable.class
                                    : LinearizabilityChecker.Verdict.Violation.class);
            explained += some ? 1 : 0;
        }
        System.out.println(explained + " of " + rounds + " were explained");
        assertThat(explained).isBetween(rounds / 10, rounds * 9 / 10);
    }

    /** Clients with at most one call each in flight, around a store that does one thing at a time. */
    private static final class World {
        private final Random random;
        private final int keys;
        private final int unknownPercent;
        private final Fault fault;
        private final History history = new History(() -> 0);
        private final List<@Nullable Flight> clients = new ArrayList<>();
        private final List<Flight> adrift = new ArrayList<>();
        private @Nullable MemoryState past;
        private final MemoryState state;
        private final KvStateMachine machine;
        private final Map<Key, Long> puts = new HashMap<>(); // The revision of each key's last acknowledged put.
        private long acknowledged;
        private boolean planted;
        private int values;
        private int distinctValues = Integer.MAX_VALUE;
        private int invoked;

        World(Random random, int clients, int keys, int unknownPercent, Fault fault) {
            this.random = random;
            this.keys = keys;
            this.unknownPercent = unknownPercent;
            this.fault = fault;
            this.state = new MemoryState();
            this.machine = new KvStateMachine(state);
            for (int i = 0; i < clients; i++) {
                this.clients.add(null);
            }
        }

        void run(int operations) {
            while (invoked < operations) {
                step(random.nextInt(clients.size()));
                if (!adrift.isEmpty() && random.nextInt(10) == 0) {
                    Flight late = adrift.remove(random.nextInt(adrift.size()));
                    if (random.nextBoolean()) {
                        late.takeEffect();
                    }
                }
            }
            for (int client = 0; client < clients.size(); client++) {
                while (clients.get(client) != null) {
                    step(client);
                }
            }
            for (int key = 0; key < keys; key++) {
                Query query = new Query.Get(Key.of("k" + key));
                history.ok(history.invoke(99, query), machine.query(query));
            }
        }

        private void step(int client) {
            Flight flight = clients.get(client);
            if (flight == null) {
                invoked++;
                clients.set(client, random.nextInt(3) == 0 ? read(client) : write(client));
            } else if (flight.effective || random.nextInt(100) < unknownPercent) {
                flight.complete();
                clients.set(client, null);
            } else {
                flight.takeEffect();
            }
        }

        private Flight read(int client) {
            Query query = random.nextInt(5) == 0
                    ? new Query.Page(
                            new KeyRange(new byte[0], null), null, 1 + random.nextInt(5), 1_000, false, false, null, 0)
                    : new Query.Get(key());
            return new Flight(history.invoke(client, query), null, query);
        }

        private Flight write(int client) {
            Precondition precondition = switch (random.nextInt(6)) {
                case 0 -> Precondition.ABSENT;
                case 1 -> Precondition.PRESENT;
                case 2 -> new Precondition.ModRevision(Math.max(1, machine.revision() - random.nextInt(4)));
                default -> Precondition.NONE;
            };
            ByteBuffer value = ByteBuffer.wrap(("v" + ++values % distinctValues).getBytes(StandardCharsets.UTF_8));
            boolean returnPrevious = random.nextBoolean();
            Command command = random.nextInt(5) == 0
                    ? new Command.Delete(key(), precondition, returnPrevious)
                    : new Command.Put(key(), value, precondition, returnPrevious);
            return new Flight(history.invoke(client, command), command, null);
        }

        private Key key() {
            return Key.of("k" + random.nextInt(keys));
        }

        private Outcome apply(Command command) {
            return machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
        }

        private boolean plant(Flight flight, Fault wanted) {
            if (fault != wanted || planted || flight.late || invoked < 50 || random.nextInt(10) != 0) {
                return false;
            }
            planted = true;
            return true;
        }

        /** One call on its way. */
        private final class Flight {
            private final int id;
            private final @Nullable Command command;
            private final @Nullable Query query;
            private final boolean doomed = random.nextInt(20) == 0;
            private final long acknowledgedAtInvocation = acknowledged;
            private final Map<Key, Long> putsAtInvocation = new HashMap<>(puts);
            private boolean effective;
            private boolean completed;
            private boolean late; // It takes effect, if at all, when its client has given up.
            private boolean certain; // Its answer must be seen, or nobody could tell.
            private @Nullable Outcome outcome;
            private @Nullable QueryResult result;

            Flight(int id, @Nullable Command command, @Nullable Query query) {
                this.id = id;
                this.command = command;
                this.query = query;
            }

            void takeEffect() {
                effective = true;
                if (query != null) {
                    result = answer(query);
                } else if (command != null && !doomed) {
                    outcome = change(command);
                } else if (command instanceof Command.Put put && fault == Fault.APPLIED_ALTHOUGH_FAILED && !planted) {
                    planted = apply(command) instanceof Outcome.Written;
                    if (planted) {
                        completeAndLook(put);
                    }
                }
            }

            private QueryResult answer(Query asked) {
                QueryResult now = machine.query(asked);
                if (past != null && asked instanceof Query.Get get && now instanceof QueryResult.One one) {
                    QueryResult.One then = (QueryResult.One) new KvStateMachine(past).query(asked);
                    // Only where a change was acknowledged before the read began does the answer tell.
                    if (then.revision() < acknowledgedAtInvocation && plant(this, Fault.STALE_READ)) {
                        certain = true;
                        return then;
                    }
                    KeyValue old = then.keyValue();
                    long changed = putsAtInvocation.getOrDefault(get.key(), 0L);
                    if (old != null
                            && old.modRevision() < changed
                            && plant(this, Fault.STALE_VALUE_UNDER_A_FRESH_REVISION)) {
                        certain = true;
                        return new QueryResult.One(one.revision(), old);
                    }
                }
                if (past == null || random.nextInt(40) == 0) {
                    past = state.copy();
                }
                return now;
            }

            private Outcome change(Command asked) {
                if (!(asked instanceof Command.Put put) || put.precondition() != Precondition.NONE) {
                    return apply(asked);
                }
                if (plant(this, Fault.LOST_UPDATE)) {
                    MemoryState elsewhere = state.copy();
                    outcome = new KvStateMachine(elsewhere)
                            .apply(elsewhere.lastApplied() + 1, CommandCodec.encode(asked));
                    completeAndLook(put);
                    return outcome;
                }
                Outcome first = apply(asked);
                if (plant(this, Fault.APPLIED_TWICE)) {
                    outcome = first;
                    apply(asked);
                    completeAndLook(put);
                }
                return first;
            }

            /** At once, so that nothing can cover up what was planted. */
            private void completeAndLook(Command.Put put) {
                if (outcome == null) {
                    history.fail(id);
                } else {
                    history.ok(id, outcome);
                }
                completed = true;
                Query query = new Query.Get(put.key());
                history.ok(history.invoke(98, query), machine.query(query));
            }

            void complete() {
                if (completed) {
                    return;
                }
                if (doomed && command != null) {
                    history.fail(id);
                } else if (!effective || (!certain && random.nextInt(100) < unknownPercent)) {
                    history.info(id);
                    if (!effective && command != null) {
                        late = true;
                        adrift.add(this);
                    }
                } else if (outcome != null) {
                    history.ok(id, outcome);
                    acknowledged = Math.max(acknowledged, outcome.revision());
                    if (command instanceof Command.Put put && outcome instanceof Outcome.Written written) {
                        puts.merge(put.key(), written.revision(), Math::max);
                    }
                } else if (result != null) {
                    history.ok(id, result);
                    acknowledged = Math.max(acknowledged, result.revision());
                }
            }
        }
    }
}
