package io.balsa.port.etcd.lock;

import io.balsa.kv.Change;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Outcome;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.WriteResult;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.watch.Selection;
import io.balsa.port.watch.Watch;
import io.balsa.port.watch.WatchEvent;
import io.balsa.port.watch.WatchLoop;
import io.balsa.port.watch.Watcher;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the transactions and watches of a lock or election call on the node. It retries them after leader changes, loss
 * of the quorum and overload, until it is closed.
 */
final class RetryingSteps implements Steps {
    /** The lock or election call, or the cleanup after one, for which the transactions and watches are run. */
    interface Owner {
        /** Returns the identity for the next step. */
        Credential caller();

        /** Returns a callback that any thread may call, and that runs {@code next} on the event loop. */
        Consumer<WriteResult> then(Consumer<WriteResult> next);

        /**
         * Returns whether the call can accept more watch events now. After returning false, the implementation must
         * call {@link #proceed} as soon as it can accept them again.
         */
        boolean isReady();

        /**
         * Called when a transaction is denied or exceeds a limit. The implementation must then close this
         * {@code RetryingSteps}.
         */
        void rejected(Outcome outcome);

        /**
         * Called when the user has lost the permission to watch. The implementation must close this
         * {@code RetryingSteps}.
         */
        void watchDenied();

        void closed();
    }

    private static final long TIMEOUT_MILLIS = 5_000;
    private static final long RETRY_MILLIS_MIN = 50;
    /**
     * The maximum retry delay. When a lock call is abandoned, its key is deleted after {@link Candidacy#CLAIM_MILLIS}
     * unless another call with the same key claims it. This delay is well below that time, so that after an outage such
     * a call retries before the key is deleted.
     */
    private static final long RETRY_MILLIS_MAX = 800;

    private final EtcdNode node;
    private final WatchLoop watches;
    private final ScheduledExecutorService loop;
    private final Owner owner;

    private @Nullable Watch watch;
    private @Nullable Future<?> timer;
    private long retryMillis = RETRY_MILLIS_MIN;
    private boolean closed;

    RetryingSteps(EtcdNode node, WatchLoop watches, ScheduledExecutorService loop, Owner owner) {
        this.node = node;
        this.watches = watches;
        this.loop = loop;
        this.owner = owner;
    }

    @Override
    public void commit(Command.Txn txn, Consumer<Outcome.Transacted> next) {
        if (!beginStep()) {
            return;
        }
        node.as(owner.caller()).write(CommandCodec.encode(txn), TIMEOUT_MILLIS, owner.then(result -> {
            if (closed) {
                return;
            }
            if (!(result instanceof WriteResult.Applied applied)) {
                retry(() -> commit(txn, next));
            } else if (applied.outcome() instanceof Outcome.Transacted outcome) {
                retryMillis = RETRY_MILLIS_MIN;
                node.written(applied);
                next.accept(outcome);
            } else {
                owner.rejected(applied.outcome());
            }
        }));
    }

    @Override
    public void watch(Function<Credential, Selection> keys, long after, Consumer<@Nullable Change> onChange) {
        if (!beginStep()) {
            return;
        }
        Watch created = watches.watch(keys.apply(owner.caller()), after + 1, false, new Changes(onChange));
        watch = created;
        if (created == null) {
            retry(() -> watch(keys, after, onChange));
        } else {
            created.start(-1);
        }
    }

    /** Resumes the watch after {@link Owner#isReady} was false. */
    void proceed() {
        if (watch != null) {
            watch.proceed();
        }
    }

    private void retry(Runnable step) {
        pause(retryMillis, step);
        retryMillis = Math.min(2 * retryMillis, RETRY_MILLIS_MAX);
    }

    @Override
    public void pause(long millis, Runnable next) {
        if (beginStep()) {
            timer = loop.schedule(next, millis, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void close() {
        if (beginStep()) {
            closed = true;
            owner.closed();
        }
    }

    /** Cancels the previous step's watch or timer. Returns false if these steps are closed. */
    private boolean beginStep() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
        return !closed;
    }

    private final class Changes implements Watcher {
        private final Consumer<@Nullable Change> onChange;

        Changes(Consumer<@Nullable Change> onChange) {
            this.onChange = onChange;
        }

        @Override
        public boolean isReady() {
            return owner.isReady();
        }

        @Override
        public void changed(WatchEvent event, boolean more) {
            onChange.accept(event.change());
        }

        @Override
        public void compacted(long oldest) {
            onChange.accept(null);
        }

        @Override
        public void denied() {
            owner.watchDenied();
        }

        @Override
        public void progress(long revision) {}

        @Override
        public void leaderless() {}
    }
}
