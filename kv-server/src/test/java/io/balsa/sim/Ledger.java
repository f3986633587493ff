package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.LogEntry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * A workload of transfers and appends, with invariants that hold even for stale reads: the account balances sum to 0,
 * and each appended value appears once, in order.
 */
final class Ledger {
    static final String ACCOUNTS = "t/";
    static final String QUEUE = "q/";

    /** A key with a non-numeric value, so a transfer to it must fail atomically. */
    private static final Key NOTE = Key.of(ACCOUNTS + "note");

    private static final int ACCOUNTS_MAX = 4;

    /** Kept low because {@link CommittedLog} reads every key at every revision. */
    private static final int APPENDS_MAX = 30;

    private final Set<Key> keys;
    private int appends;

    /** @param keys receives every key that this workload may create */
    Ledger(Set<Key> keys) {
        this.keys = keys;
    }

    /** @param value a unique value to append */
    Command command(SplittableRandom random, ByteBuffer value) {
        if (random.nextInt(4) == 0 && appends < APPENDS_MAX) {
            appends++;
            return new Command.Append(Key.of(QUEUE), value);
        }
        return transfer(random);
    }

    /**
     * Returns a transaction that creates {@link #NOTE} if it is missing, and otherwise transfers an amount. The
     * transfer is placed in either branch at random.
     */
    private Command transfer(SplittableRandom random) {
        int from = random.nextInt(ACCOUNTS_MAX);
        Key source = account(from);
        Key target = random.nextInt(6) == 0 ? NOTE : account((from + random.nextInt(1, ACCOUNTS_MAX)) % ACCOUNTS_MAX);
        keys.addAll(List.of(source, target, NOTE));
        long amount = random.nextInt(1, 100);
        List<TxnOperation> transfer = List.of(
                new TxnOperation.Increment(source, -amount),
                new TxnOperation.Get(source),
                new TxnOperation.Increment(target, amount));
        ByteBuffer text = ByteBuffer.wrap("no number".getBytes(StandardCharsets.UTF_8));
        List<TxnOperation> note = List.of(new TxnOperation.Put(NOTE, text));
        boolean first = random.nextBoolean();
        return new Command.Txn(
                List.of(new TxnCondition.Exists(NOTE, first)), first ? transfer : note, first ? note : transfer);
    }

    private static Key account(int number) {
        return Key.of(ACCOUNTS + number);
    }

    /** Registers the key of a committed append, which depends on the revision at which it is applied. */
    void committed(LogEntry entry, long revision) {
        if (entry.kind() == LogEntry.Kind.MEMBERSHIP || entry.isNoOp() || CommandCodec.version(entry.command()) < 2) {
            return;
        }
        try {
            Command command = CommandCodec.decode(entry.command());
            Command inner = command instanceof Command.Authenticated authenticated ? authenticated.command() : command;
            Command plain = inner instanceof Command.Idempotent || inner instanceof Command.Sequenced
                    ? inner.unwrapped()
                    : inner;
            if (plain instanceof Command.Append append) {
                keys.add(append.keyAt(revision));
            } else if (plain instanceof Command.Txn txn && txn.mayCreateLease()) {
                keys.add(((TxnOperation.Append) txn.then().getFirst()).append().keyAt(revision));
            }
        } catch (MalformedCommandException impossible) {
            throw new AssertionError("a simulated client sent a malformed command", impossible);
        }
    }

    /** Checks the invariants on a server's complete state. */
    static void check(KvStateMachine machine) {
        for (String prefix : List.of(ACCOUNTS, QUEUE)) {
            check((QueryResult.Page) machine.query(page(prefix)));
        }
    }

    /** Returns a query for all keys and values with this prefix. */
    static Query.Page page(String prefix) {
        KeyRange range = KeyRange.ofPrefix(prefix.getBytes(StandardCharsets.UTF_8));
        return new Query.Page(range, null, 1_000, Long.MAX_VALUE, false, false, null, 0);
    }

    static void check(QueryResult.Page page) {
        long sum = 0;
        Set<ByteBuffer> appended = new HashSet<>();
        for (KeyValue item : page.items()) {
            if (item.key().toString().startsWith(ACCOUNTS) && !item.key().equals(NOTE)) {
                sum += Long.parseLong(
                        StandardCharsets.UTF_8.decode(item.value().duplicate()).toString());
            } else if (item.key().toString().startsWith(QUEUE)) {
                require(
                        appended.add(item.value()),
                        "AppendedOnce",
                        "at revision %d the queue holds the value of %s twice",
                        page.revision(),
                        item);
                require(
                        item.key().toString().equals(QUEUE + String.format("%020d", item.createRevision())),
                        "AppendedInOrder",
                        "%s was appended at revision %d",
                        item.key(),
                        item.createRevision());
            }
        }
        require(
                sum == 0,
                "TransfersAreAtomic",
                "at revision %d the accounts are off by %d: %s",
                page.revision(),
                sum,
                page.items());
    }
}
