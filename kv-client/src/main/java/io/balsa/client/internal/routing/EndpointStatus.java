package io.balsa.client.internal.routing;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** What a client has learned from its requests to one endpoint. Thread-safe, and free of locks. */
final class EndpointStatus {
    /** A response leads from every state to {@link #RESPONSIVE}, and a failure to one of the last two. */
    enum State {
        /** No request has ended yet. */
        UNTRIED,
        /** The last request got a response. */
        RESPONSIVE,
        /** It has responded before, but a request has failed since. */
        FAILING,
        /** Every request has failed, so it may be on a network that this client cannot reach. */
        UNREACHED;

        boolean hasResponded() {
            return this == RESPONSIVE || this == FAILING;
        }

        boolean hasFailed() {
            return this == FAILING || this == UNREACHED;
        }

        private State afterFailure() {
            return hasResponded() ? FAILING : UNREACHED;
        }
    }

    static final long NO_TERM = -1;

    /** An older response time says little about the server. */
    private static final long MEASURED_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

    private final AtomicReference<State> state = new AtomicReference<>(State.UNTRIED);
    /** The Raft term in the last response that had one. */
    private volatile long term = NO_TERM;

    // Each time is written before the state in which it is valid.
    private volatile long respondedAtNanos;
    private volatile long failedAtNanos;

    private volatile long responseNanos;
    private volatile long measuredAtNanos;

    void recordResponseTime(long tookNanos, long nowNanos) {
        responseNanos = tookNanos;
        measuredAtNanos = nowNanos;
    }

    /** Returns how long the last response took, or 0 if there is no recent one. */
    long responseNanos(long nowNanos) {
        return nowNanos - measuredAtNanos < MEASURED_NANOS_MAX ? responseNanos : 0;
    }

    State state() {
        return Objects.requireNonNull(state.get());
    }

    void recordResponse(long nowNanos) {
        respondedAtNanos = nowNanos;
        state.set(State.RESPONSIVE);
    }

    /** Returns the new state. */
    State recordFailure(long nowNanos) {
        failedAtNanos = nowNanos;
        return state.updateAndGet(State::afterFailure);
    }

    /** Returns the time since the last response, or {@link Long#MAX_VALUE} if there has been none. */
    long nanosSinceResponse(long nowNanos) {
        return state().hasResponded() ? nowNanos - respondedAtNanos : Long.MAX_VALUE;
    }

    /** Returns the time since the last failure, or {@link Long#MAX_VALUE} if there has been none since a response. */
    long nanosSinceFailure(long nowNanos) {
        return state().hasFailed() ? nowNanos - failedAtNanos : Long.MAX_VALUE;
    }

    long term() {
        return term;
    }

    void recordTerm(long reported) {
        term = reported;
    }
}
