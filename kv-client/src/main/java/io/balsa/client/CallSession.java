package io.balsa.client;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.protocol.WriteId;
import io.balsa.client.internal.routing.WriteSessions;
import org.jspecify.annotations.Nullable;

/**
 * One call's use of a write session in one cluster. The call gets its write ID, or does without, just before it is first
 * sent. Guarded by the {@link Invocation}.
 */
final class CallSession {
    private static final Operation<?> STATUS =
            Operation.read("status", RequestTarget.path("/v1/status"), reply -> reply);

    private final WriteSessions sessions;
    private boolean isUndecided;
    private @Nullable WriteId id;

    CallSession(WriteSessions sessions, boolean isWanted) {
        this.sessions = sessions;
        this.isUndecided = isWanted;
    }

    /** Returns whether all attempts so far were status queries. */
    boolean isUndecided() {
        return isUndecided;
    }

    boolean needsStatus() {
        return isUndecided && sessions.needsStatus();
    }

    boolean hasId() {
        return id != null;
    }

    /** Returns what the next attempt must send: a status query, or the operation with any write ID. */
    Operation<?> nextAttempt(Operation<?> operation) {
        if (needsStatus()) {
            return STATUS;
        }
        if (isUndecided) {
            isUndecided = false;
            id = sessions.begin();
        }
        return id == null ? operation : operation.with(id);
    }

    /** Returns whether a response of this endpoint may describe only the last of several deliveries. */
    boolean mayBeRepeatedBy(Endpoint endpoint) {
        return id != null && sessions.mayBeProxy(endpoint);
    }

    /** Frees the session. Any further attempt has no write ID. */
    void release() {
        WriteId held = id;
        id = null;
        if (held != null) {
            sessions.end(held);
        }
    }
}
