package io.balsa.sim;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.node.LockWait;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;

/**
 * A client that reads or writes as the Java client's recipes do. It considers itself a holder for two thirds of the TTL
 * after it has requested its lease, and then releases or abandons that lease.
 */
final class PermitContender {
    private static final Key LOCK = Key.of("p");
    private static final Key PREFIX = Key.of("e/p/");
    private static final KeyRange PERMITS = KeyRange.ofPrefix(PREFIX.toBytes());
    private static final long TTL_MILLIS = LeaseCommand.TTL_MILLIS_MIN;
    private static final int WAIT_MILLIS = 300;

    private final Simulation simulation;
    private final PermitWorkload workload;
    private final int number;
    private final SplittableRandom random;
    private final SimulatedCaller caller;
    private boolean writes;
    private long heldUntilMicros;

    PermitContender(Simulation simulation, PermitWorkload workload, int number, SplittableRandom random) {
        this.simulation = simulation;
        this.workload = workload;
        this.number = number;
        this.random = random;
        this.caller = new SimulatedCaller(simulation, "permit contender " + number, random);
    }

    @Override
    public String toString() {
        return (writes ? "writer " : "reader ") + number;
    }

    boolean writes() {
        return writes;
    }

    boolean holds() {
        return simulation.scheduler.nowMicros() < heldUntilMicros;
    }

    void start() {
        later(() -> {
            if (!simulation.healed() && !workload.isExhausted()) {
                writes = random.nextInt(4) == 0;
                if (writes) {
                    long sentMicros = simulation.scheduler.nowMicros();
                    queue(LockWait.CLIENT_RENEWED, entry -> write(entry, sentMicros));
                } else {
                    read(0);
                }
            }
        });
    }

    private void later(Runnable next) {
        simulation.scheduler.in(1 + random.nextLong(Simulation.SECOND / 5), next);
    }

    private ByteBuffer value() {
        return ByteBuffer.wrap(new byte[] {(byte) (writes ? 'w' : 'r')});
    }

    /** Continues whether or not the wait succeeds, because only the transaction that follows may decide. */
    private void queue(LockWait kind, LongConsumer next) {
        caller.write(
                new LeaseCommand.Acquire(LOCK, TTL_MILLIS, WAIT_MILLIS, value()),
                outcome -> {
                    if (outcome instanceof Outcome.Granted granted) {
                        next.accept(granted.lease());
                    } else if (outcome instanceof Outcome.Waiting waiting) {
                        long entry = waiting.lease();
                        caller.awaitLock(entry, kind, WAIT_MILLIS, _ -> next.accept(entry), () -> release(entry));
                    } else {
                        start();
                    }
                },
                this::start);
    }

    /** Tries to take a permit with this queue entry, or without one if it is 0. */
    private void read(long entry) {
        workload.countAppend();
        long sentMicros = simulation.scheduler.nowMicros();
        TxnOperation append =
                new TxnOperation.Append(new Command.Append(PREFIX, value()), 0, TTL_MILLIS, random.nextBoolean());
        Command.Txn txn = new Command.Txn(
                List.of(
                        new TxnCondition.QueueValuesAre(LOCK, entry, value()),
                        new TxnCondition.CompareCount(
                                PERMITS, TxnCondition.Relation.LESS, PermitWorkload.READERS_MAX, value())),
                entry == 0 ? List.of(append) : List.of(append, new TxnOperation.Unlock(LOCK, entry)),
                List.of());
        caller.write(
                txn,
                outcome -> {
                    if (outcome instanceof Outcome.Transacted done && done.succeeded()) {
                        simulation.count(entry == 0 ? "permit taken with one commit" : "permit taken from the queue");
                        hold(done.revision(), sentMicros);
                    } else if (entry == 0) {
                        queue(LockWait.SHARED, this::read);
                    } else {
                        release(entry);
                    }
                },
                this::start);
    }

    private void write(long entry, long sentMicros) {
        List<TxnCondition> isAlone = List.of(
                new TxnCondition.HolderIs(LOCK, entry),
                new TxnCondition.CompareCount(PERMITS, TxnCondition.Relation.EQUAL, 0, null));
        caller.write(
                new Command.Txn(isAlone, List.of(), List.of()),
                outcome -> {
                    if (outcome instanceof Outcome.Transacted done && done.succeeded()) {
                        simulation.count("write lock taken");
                        hold(entry, sentMicros);
                    } else if (random.nextBoolean() && !simulation.healed()) {
                        later(() -> write(entry, sentMicros));
                    } else {
                        release(entry);
                    }
                },
                this::start);
    }

    private void hold(long lease, long sentMicros) {
        heldUntilMicros = sentMicros + TTL_MILLIS * 2_000 / 3;
        if (holds()) {
            workload.check();
        }
        later(() -> {
            heldUntilMicros = 0;
            if (random.nextInt(8) == 0) {
                start();
            } else {
                release(lease);
            }
        });
    }

    private void release(long lease) {
        caller.write(new LeaseCommand.Revoke(lease), _ -> start(), this::start);
    }
}
