package io.balsa.client.internal.write;

import io.balsa.client.internal.protocol.WriteId;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A client's pool of write sessions in one cluster. A session carries one write at a time, so each write also
 * acknowledges the previous one, and the servers store one result per session. Thread-safe.
 */
public final class WriteSessions {
    private final ServerFeatures features;

    // Guarded by this.
    /** The last write of each idle session. The most recent is reused first, which keeps few sessions active. */
    private final Deque<WriteId> idle = new ArrayDeque<>();

    private @Nullable UUID newestSession;

    public WriteSessions(ServerFeatures features) {
        this.features = features;
    }

    ServerFeatures features() {
        return features;
    }

    /** Returns the ID for a new write. Pass it to {@link #end} once. */
    synchronized WriteId begin() {
        long since = features.since();
        WriteId last = idle.poll();
        return last == null
                ? new WriteId(newSession(), 1, since)
                : new WriteId(last.session(), last.sequence() + 1, since);
    }

    /** All sessions of a client start with the same bytes, so that their eviction affects few other clients. */
    private UUID newSession() {
        if (newestSession == null) {
            SecureRandom random = new SecureRandom();
            newestSession = new UUID(random.nextLong(), random.nextLong());
        }
        newestSession = new UUID(newestSession.getMostSignificantBits(), newestSession.getLeastSignificantBits() + 1);
        return newestSession;
    }

    /** Frees the session of a write that makes no further attempt. */
    synchronized void end(WriteId write) {
        idle.push(write);
    }
}
