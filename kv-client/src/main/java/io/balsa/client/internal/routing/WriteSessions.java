package io.balsa.client.internal.routing;

import com.fasterxml.jackson.core.JsonParser;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Responses;
import io.balsa.client.internal.protocol.WriteId;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's pool of write sessions in one cluster. A session carries one write at a time, so each write also
 * acknowledges the previous one, and the servers store one result per session. Thread-safe.
 */
public final class WriteSessions {
    /** An older log index is refreshed before use, because the servers may have evicted sessions since then. */
    private static final long SINCE_AGE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier nanoTime;
    private volatile List<Endpoint> members = List.of();
    private volatile boolean hasStatus;
    private volatile boolean isOffered;
    private volatile long refreshedAtNanos;
    /** The highest log index that a server has reported. Written under the lock. */
    private volatile long since;

    // Guarded by this.
    /** The last write of each idle session. The most recent is reused first, which keeps few sessions active. */
    private final Deque<WriteId> idle = new ArrayDeque<>();

    private @Nullable UUID newestSession;

    WriteSessions(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns whether a server's status is needed before the next {@link #begin}. */
    public boolean needsStatus() {
        return !hasStatus || (isOffered && nanoTime.getAsLong() - refreshedAtNanos > SINCE_AGE_NANOS_MAX);
    }

    /** Records the response to a status query. */
    public void recordStatus(HttpTransport.Reply reply) {
        try {
            Responses.object(reply, this::readMembers);
        } catch (IOException notAStatus) {
            // A proxy may deny the query. The response to a write can still offer sessions.
        }
        recordOffer(reply);
        refreshedAtNanos = nanoTime.getAsLong();
        hasStatus = true;
    }

    private void readMembers(String field, JsonParser json) throws IOException {
        if (field.equals("memberUrls")) {
            members = Responses.array(json, JsonParser::getText).stream()
                    .map(Endpoint::ofLocation)
                    .filter(Objects::nonNull)
                    .toList();
        } else {
            json.skipChildren();
        }
    }

    /** Records the offer of sessions that any response may contain. */
    public void recordOffer(HttpTransport.Reply reply) {
        if (reply.writeSince() > since || (reply.writeSince() >= 0 && !isOffered)) {
            synchronized (this) {
                since = Math.max(since, reply.writeSince());
                refreshedAtNanos = nanoTime.getAsLong();
                isOffered = true;
            }
        }
    }

    /** Stops using sessions until the next offer, because a server has rejected a write ID. */
    public void withdrawOffer() {
        isOffered = false;
    }

    /** Returns whether the endpoint is not a member's advertised address, and so may be a proxy. */
    public boolean mayBeProxy(Endpoint endpoint) {
        return !members.contains(endpoint);
    }

    /** Returns the ID for a new write, or null if the cluster offers no sessions. Pass it to {@link #end} once. */
    public synchronized @Nullable WriteId begin() {
        if (!isOffered) {
            return null;
        }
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
    public synchronized void end(WriteId write) {
        idle.push(write);
    }
}
