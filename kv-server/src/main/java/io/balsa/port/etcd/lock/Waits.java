package io.balsa.port.etcd.lock;

import io.balsa.kv.Credential;
import io.balsa.kv.Outcome;
import io.balsa.kv.TxnResult;
import io.balsa.node.WriteResult;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.etcd.support.Failures;
import io.balsa.port.watch.WatchLoop;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/**
 * Creates the {@link Steps} that run transactions and watches for lock and election calls, and for removing a call's
 * key after the call has ended. Owned by one event loop.
 */
final class Waits {
    /**
     * The maximum number of concurrent cleanups, which delete a waiter's key from a lock's queue after its call has
     * ended. The limit on calls no longer covers them. If this limit is reached, the key stays until its lease ends.
     */
    private static final int CLEANUPS_MAX = 4_096;

    private final EtcdNode node;
    private final WatchLoop watches;
    private final ScheduledExecutorService loop;
    private int cleanups;

    Waits(EtcdNode node, WatchLoop watches, ScheduledExecutorService loop) {
        this.node = node;
        this.watches = watches;
        this.loop = loop;
    }

    /**
     * Returns steps that run with the call's permissions. If a step is rejected, the call fails. Close them when the
     * call closes.
     */
    Steps of(Call<?> call) {
        RetryingSteps steps = new RetryingSteps(node, watches, loop, new Caller(call));
        call.onWritable(steps::proceed);
        return steps;
    }

    /**
     * Returns steps that run with the server's permissions, because a waiter that has lost its permissions must leave
     * the queue too.
     */
    Steps cleanup() {
        Steps steps = new Cleanup().steps;
        if (++cleanups > CLEANUPS_MAX) {
            steps.close();
        }
        return steps;
    }

    /** Returns the size of the values that a result contains. */
    private static long valueBytes(WriteResult result) {
        long bytes = 0;
        if (result instanceof WriteResult.Applied applied && applied.outcome() instanceof Outcome.Transacted outcome) {
            for (TxnResult read : outcome.results()) {
                if (read instanceof TxnResult.Range range && !range.items().isEmpty()) {
                    bytes += range.items().getFirst().value().remaining();
                }
            }
        }
        return bytes;
    }

    private final class Caller implements RetryingSteps.Owner {
        private final Call<?> call;

        Caller(Call<?> call) {
            this.call = call;
        }

        @Override
        public Credential caller() {
            return node.caller(call);
        }

        @Override
        public Consumer<WriteResult> then(Consumer<WriteResult> next) {
            return call.then(Waits::valueBytes, next);
        }

        @Override
        public boolean isReady() {
            return call.isWritable();
        }

        @Override
        public void rejected(Outcome outcome) {
            if (outcome instanceof Outcome.Denied denied) {
                call.fail(EtcdNode.denial(call, denied.authenticated()));
            } else {
                Failures.expect(Outcome.Transacted.class, outcome); // Throws, which fails the call.
            }
        }

        @Override
        public void watchDenied() {
            call.fail(EtcdNode.denial(call, node.access().userOf(caller()) != null));
        }

        @Override
        public void closed() {}
    }

    private final class Cleanup implements RetryingSteps.Owner {
        final Steps steps = new RetryingSteps(node, watches, loop, this);

        @Override
        public Credential caller() {
            return Credential.SERVER;
        }

        @Override
        public Consumer<WriteResult> then(Consumer<WriteResult> next) {
            return result -> {
                try {
                    loop.execute(() -> next.accept(result));
                } catch (RejectedExecutionException stopped) {
                    // The server has shut down. The key remains until its lease ends.
                }
            };
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void rejected(Outcome outcome) {
            steps.close();
        }

        @Override
        public void watchDenied() {
            steps.close();
        }

        @Override
        public void closed() {
            cleanups--;
        }
    }
}
