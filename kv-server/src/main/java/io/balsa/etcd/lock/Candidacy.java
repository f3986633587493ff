package io.balsa.etcd.lock;

import com.google.protobuf.ByteString;
import io.balsa.etcd.rpc.Call;
import io.balsa.etcd.rpc.StatusCode;
import io.balsa.etcd.support.Failures;
import io.balsa.etcd.support.Keys;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.watch.Selection;
import io.balsa.watch.Watch;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** One Lock or Campaign call: joins a queue, waits until it is first, and leaves the queue if the call ends before that. */
final class Candidacy {
    /** For a request without a lease, as in etcd. */
    private static final long DEFAULT_TTL_MILLIS = 60_000;

    private static final long LEAVE_TIMEOUT_MILLIS = 10_000;

    private final Queues queues;
    private final Call<?> call;
    private final ByteString name;
    private final KeyRange queue;
    private final BiConsumer<KeyValue, Outcome> onFirst;

    /** The key in the queue, while this call must remove it on failure. */
    private @Nullable KeyValue entry;

    private @Nullable Watch watch;

    /** @param onFirst receives the call's key, and the outcome that showed it to be first */
    Candidacy(Queues queues, Call<?> call, ByteString name, BiConsumer<KeyValue, Outcome> onFirst) {
        this.queues = queues;
        this.call = call;
        this.name = name;
        this.queue = Queues.range(name);
        this.onFirst = onFirst;
    }

    void start(long lease, ByteString value) {
        call.auditTarget(name::toStringUtf8);
        call.onClose(this::leave);
        if (lease != 0) {
            join(lease, value);
            return;
        }
        Command grant = new LeaseCommand.GrantEtcd(0, DEFAULT_TTL_MILLIS);
        queues.node.whenReady(
                call,
                () -> queues.node.write(
                        call,
                        grant,
                        applied -> join(
                                Failures.expect(Outcome.Granted.class, applied.outcome())
                                        .lease(),
                                value)));
    }

    /** Writes the key even if it exists. The new modification revision keeps an earlier, failed call from removing it. */
    private void join(long lease, ByteString value) {
        Key key = Keys.key(Queues.prefix(name).concat(ByteString.copyFromUtf8(Long.toString(lease, 16))));
        Command.Txn txn = Queues.always(
                Keys.update(key, value, lease),
                new TxnOperation.GetRange(new RangeRead(KeyRange.of(key), 1, RangeRead.Content.KEYS)),
                Queues.first(queue, RangeRead.Content.KEYS));
        queues.commit(call, txn, joined -> {
            KeyValue own = Objects.requireNonNull(Queues.found(joined, 1));
            entry = own;
            if (!call.isOpen()) {
                leave();
            } else if (Objects.requireNonNull(Queues.found(joined, 2)).key().equals(key)) {
                succeed(own, joined);
            } else {
                check(own);
            }
        });
    }

    private void check(KeyValue own) {
        Command.Txn txn = Queues.when(
                own.key(),
                TxnCondition.Target.CREATE_REVISION,
                own.createRevision(),
                Queues.predecessor(queue, own.createRevision()));
        queues.commit(call, txn, checked -> {
            if (!checked.succeeded()) {
                entry = null;
                call.fail(StatusCode.UNKNOWN.error("mutex: session is expired"));
                return;
            }
            KeyValue predecessor = Queues.found(checked, 0);
            if (predecessor == null) {
                succeed(own, checked);
                return;
            }
            List<byte[]> keys = List.of(predecessor.key().shared(), own.key().shared());
            Selection selection = new Selection(keys, List.of(), List.of(), queues.node.caller(call));
            watch = queues.watch(call, selection, checked.revision(), change -> {
                if (change == null || change.now() == null) {
                    stopWatching();
                    check(own);
                }
            });
        });
    }

    private void succeed(KeyValue own, Outcome outcome) {
        entry = null;
        onFirst.accept(own, outcome);
    }

    private void stopWatching() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }

    /** If this write fails, the key remains until its lease ends. */
    private void leave() {
        stopWatching();
        KeyValue own = entry;
        if (own != null) {
            entry = null;
            Command delete = Queues.when(
                    own.key(), TxnCondition.Target.MOD_REVISION, own.modRevision(), new TxnOperation.Delete(own.key()));
            queues.node
                    .as(queues.node.caller(call))
                    .write(CommandCodec.encode(delete), LEAVE_TIMEOUT_MILLIS, ignored -> {});
        }
    }
}
