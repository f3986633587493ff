package io.balsa.client.internal.write;

import io.balsa.client.internal.protocol.WriteId;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The ID of one write. It takes a session only when the write is first sent, so that a backlog neither holds thousands
 * of sessions nor carries an outdated log index. Thread-safe.
 */
final class LazyWriteId implements Supplier<WriteId> {
    private final WriteSessions sessions;
    private @Nullable WriteId id;
    private boolean isProvisional;
    private boolean isReleased;

    LazyWriteId(WriteSessions sessions) {
        this.sessions = sessions;
    }

    @Override
    public synchronized WriteId get() {
        if (id == null) {
            isProvisional = sessions.features().needsStatus();
            id = sessions.begin();
            if (isReleased) {
                sessions.end(id); // The call ended while its batch was being encoded.
            }
        }
        return id;
    }

    /** Returns whether the write was sent without a recent log index, because no status arrived in time. */
    synchronized boolean isProvisional() {
        return isProvisional;
    }

    /** Replaces a provisional log index. The session and sequence number stay, so the servers still detect a copy. */
    synchronized void refreshIndex(long index) {
        WriteId sent = get();
        id = new WriteId(sent.session(), sent.sequence(), index);
        isProvisional = false;
    }

    synchronized void release() {
        if (id != null && !isReleased) {
            sessions.end(id);
        }
        isReleased = true;
    }
}
