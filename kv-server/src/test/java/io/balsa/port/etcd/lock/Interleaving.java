package io.balsa.port.etcd.lock;

import com.google.protobuf.ByteString;
import io.balsa.kv.Change;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.port.etcd.support.Keys;
import io.balsa.port.watch.Selection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Several calls with one lease against the real state machine, in one order of events. An event applies a submitted transaction, cancels
 * a call, fires a timer, or releases the lock of an earlier holder. Results and changes are delivered immediately: a late delivery has
 * the same effect on the store as a late application of the next transaction.
 */
final class Interleaving {
    /**
     * What to explore.
     *
     * @param hasHolder whether another lease holds the lock at first
     * @param timersAreSlow whether timers fire only while no transaction is waiting to be applied
     */
    record Setup(int calls, boolean hasHolder, boolean timersAreSlow) {}

    private static final ByteString NAME = ByteString.copyFromUtf8("job");
    private static final KeyRange QUEUE = Queues.range(NAME);
    private static final long HOLDER_LEASE = 1;
    private static final long LEASE = 2;
    private static final Key HOLDER_KEY = Queues.key(NAME, HOLDER_LEASE);
    private static final Key KEY = Queues.key(NAME, LEASE);

    /** The events so far. */
    final List<String> trace = new ArrayList<>();

    /** The creation revisions of the key that calls were granted the lock with. */
    final Set<Long> granted = new HashSet<>();

    /** The calls that found their key deleted. */
    int deleted;

    /** The calls that have neither a result nor been canceled. */
    int waiting;

    int openCleanups;

    /** Whether all calls had joined and been canceled when the holder released the lock. */
    boolean abandonedWhileWaiting;

    private final Setup setup;
    private final KvStateMachine machine = new KvStateMachine(new MemoryState());
    private final NavigableMap<String, Runnable> enabled = new TreeMap<>();
    private final List<Party> parties = new ArrayList<>();
    private int joined;
    private @Nullable KeyValue key;
    private @Nullable KeyValue holder;

    private Interleaving(Setup setup) {
        this.setup = setup;
        apply(new HistoryCommand.EnableForEtcd());
        apply(new LeaseCommand.GrantEtcd(HOLDER_LEASE, 60_000));
        apply(new LeaseCommand.GrantEtcd(LEASE, 60_000));
        if (setup.hasHolder()) {
            transact(join(HOLDER_KEY, HOLDER_LEASE));
            enabled.put("unlock", () -> {
                abandonedWhileWaiting = waiting == 0 && joined == setup.calls();
                transact(Queues.always(new TxnOperation.Delete(HOLDER_KEY)));
            });
        }
        start(1);
    }

    /** Calls {@code check} in each reachable state. */
    static void explore(Setup setup, Consumer<Interleaving> check) {
        Set<String> seen = new HashSet<>();
        Deque<List<String>> open = new ArrayDeque<>(List.of(List.of()));
        while (!open.isEmpty()) {
            Interleaving run = new Interleaving(setup);
            open.remove().forEach(run::fire);
            while (seen.add(run.state())) {
                check.accept(run);
                List<String> choices = run.choices();
                for (int i = choices.size() - 1; i > 0; i--) {
                    List<String> longer = new ArrayList<>(run.trace);
                    longer.add(choices.get(i));
                    open.add(longer);
                }
                choices.stream().findFirst().ifPresent(run::fire);
            }
        }
    }

    /** Returns the key that the calls share. */
    @Nullable
    KeyValue key() {
        return key;
    }

    boolean isHeldByAnother() {
        return holder != null;
    }

    /** Returns whether nothing more happens unless a call is canceled. */
    boolean isSettled() {
        return enabled.keySet().stream().allMatch(event -> event.startsWith("cancel"));
    }

    private List<String> choices() {
        boolean holdsTimers =
                setup.timersAreSlow() && enabled.keySet().stream().anyMatch(event -> event.startsWith("apply"));
        return enabled.keySet().stream()
                .filter(event -> !holdsTimers || !event.startsWith("timer"))
                .toList();
    }

    private void fire(String event) {
        trace.add(event);
        Objects.requireNonNull(enabled.remove(event)).run();
    }

    /** A party's state consists of its entry and its next step. */
    private String state() {
        Map<String, String> entries = new TreeMap<>();
        parties.stream().filter(party -> !party.closed).forEach(party -> entries.put(party.name, party.entry));
        return List.of(
                        machine.revision(),
                        describe(key),
                        entries,
                        enabled.keySet(),
                        granted,
                        deleted,
                        abandonedWhileWaiting)
                .toString();
    }

    private static String describe(@Nullable KeyValue item) {
        return item == null ? "none" : item.createRevision() + "/" + item.modRevision() + "/" + item.version();
    }

    /** The calls are alike, so they are numbered in the order in which they join. */
    private void start(int number) {
        String name = "call " + number;
        Party party = new Party(name);
        var call = new Candidacy.Listener() {
            final Candidacy candidacy = new Candidacy(party, () -> new Cleanup(party), this);

            @Override
            public void granted(KeyValue own, long revision) {
                granted.add(own.createRevision());
                end();
            }

            @Override
            public void deleted() {
                deleted++;
                end();
            }

            void end() {
                waiting--;
                enabled.remove("cancel " + name);
                candidacy.end();
            }
        };
        waiting++;
        enabled.put("cancel " + name, call::end);
        enabled.put("apply join of " + name, () -> {
            Outcome.Transacted outcome = transact(join(KEY, LEASE));
            QueueEntry entry = QueueEntry.of(QUEUE, outcome);
            party.entry = describe(entry.own()) + " " + entry.isFirst();
            call.candidacy.joined(entry, outcome.revision());
            if (++joined < setup.calls()) {
                start(number + 1);
            }
        });
    }

    private static Command.Txn join(Key key, long lease) {
        return QueueEntry.join(QUEUE, key, Keys.update(key, ByteString.EMPTY, lease));
    }

    private Outcome apply(Command command) {
        return machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }

    /** Every watch selects both keys. */
    private Outcome.Transacted transact(Command.Txn txn) {
        long before = machine.revision();
        Outcome.Transacted outcome = (Outcome.Transacted) apply(txn);
        if (outcome.revision() != before) {
            boolean hadHolder = holder != null;
            holder = find(HOLDER_KEY);
            key = find(KEY);
            Change change = hadHolder == (holder != null)
                    ? new Change(outcome.revision(), KEY, key)
                    : new Change(outcome.revision(), HOLDER_KEY, holder);
            List.copyOf(parties).forEach(party -> party.changed(change));
        }
        return outcome;
    }

    private @Nullable KeyValue find(Key wanted) {
        Outcome.Transacted read = (Outcome.Transacted) apply(Queues.always(new TxnOperation.Get(wanted)));
        return ((TxnResult.Found) read.results().get(0)).keyValue();
    }

    private class Party implements Steps {
        final String name;
        String entry = "";
        boolean closed;
        private @Nullable Consumer<@Nullable Change> watcher;

        Party(String name) {
            this.name = name;
            parties.add(this);
        }

        /** The transaction is applied even if the steps are closed meanwhile. */
        @Override
        public void commit(Command.Txn txn, Consumer<Outcome.Transacted> next) {
            watcher = null;
            boolean writes = txn.operations().anyMatch(TxnOperation::writes);
            enabled.put(writes ? "apply write of " + name + " at " + entry : "apply read of " + name, () -> {
                Outcome.Transacted outcome = transact(txn);
                if (!closed) {
                    next.accept(outcome);
                }
            });
        }

        @Override
        public void watch(Function<Credential, Selection> keys, long after, Consumer<@Nullable Change> onChange) {
            watcher = onChange;
        }

        void changed(Change change) {
            if (watcher != null) {
                watcher.accept(change);
            }
        }

        @Override
        public void pause(long millis, Runnable next) {
            enabled.put("timer of " + name, next);
        }

        @Override
        public void close() {
            closed = true;
            watcher = null;
            enabled.remove("apply read of " + name);
        }
    }

    private final class Cleanup extends Party {
        Cleanup(Party call) {
            super("cleanup of " + call.name);
            entry = call.entry;
            openCleanups++;
        }

        @Override
        public void close() {
            super.close();
            openCleanups--;
        }
    }
}
