package io.balsa.node.loop;

import io.balsa.node.ChangeResult;
import io.balsa.node.OpenRequest;
import io.balsa.node.Refusal;
import io.balsa.node.Timeouts;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteResult;
import io.balsa.raft.NodeId;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client's request in the {@link Inbox}. Its time there counts towards its timeout. */
final class QueuedRequest<R> extends OpenRequest<R> {
    static final OpenRequest.Failures<WriteResult> WRITE = new OpenRequest.Failures<>() {
        @Override
        public WriteResult notApplied(Refusal reason, @Nullable NodeId leader, long term) {
            return new WriteResult.NotApplied(reason, leader, term);
        }

        @Override
        public WriteResult unknown(Uncertainty reason, @Nullable NodeId leader, long term) {
            return new WriteResult.Unknown(reason, leader, term);
        }
    };

    static final OpenRequest.Failures<ChangeResult> CHANGE = new OpenRequest.Failures<>() {
        @Override
        public ChangeResult notApplied(Refusal reason, @Nullable NodeId leader, long term) {
            return new ChangeResult.NotApplied(reason, leader, term);
        }

        @Override
        public ChangeResult unknown(Uncertainty reason, @Nullable NodeId leader, long term) {
            return new ChangeResult.Unknown(reason, leader, term);
        }
    };

    /** Passes a request to the Raft loop. */
    interface Action<R> {
        void run(int timeoutTicks, Consumer<R> reply);
    }

    /** Whether this request renews leases. Set before it is queued. */
    boolean isRenewal;

    private @Nullable Action<R> action;

    QueuedRequest(long timeoutMillis, OpenRequest.Failures<R> failures, Consumer<R> reply, Action<R> action) {
        super(timeoutMillis, failures, reply);
        this.action = action;
    }

    /** Passes the request to the loop, unless it has already ended. Called on the Raft thread. */
    void run(long nowNanos) {
        Action<R> pending = action;
        action = null;
        if (pending != null && start()) {
            long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - nowNanos);
            long ticks = (millis + Timeouts.TICK_MILLIS - 1) / Timeouts.TICK_MILLIS;
            pending.run(Math.clamp(ticks, 1, Integer.MAX_VALUE), this);
        }
    }

    @Override
    protected void release() {
        action = null;
    }
}
