package io.balsa.client.internal.write;

import io.balsa.client.ServerStatus;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.ServerReport;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What reaches one cluster's servers, and returns from them, through any proxy in between. A status sets it, and an
 * explicit rejection corrects it. Until then, the client assumes every feature. Thread-safe.
 */
public final class ServerFeatures {
    /** An older log index is refreshed before use, because the servers may have evicted sessions since then. */
    private static final long SINCE_AGE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** A feature that can be missing. It is tried again after a while, because proxies are reconfigured. */
    public enum Feature {
        BATCHES(10),
        BINARY_BATCHES(60),
        /** Any proxy passes {@code POST /v1/txn}. */
        TRANSACTIONS(60);

        private final long retryNanos;

        Feature(int retrySeconds) {
            this.retryNanos = TimeUnit.SECONDS.toNanos(retrySeconds);
        }
    }

    private enum Sessions {
        UNKNOWN,
        OFFERED,
        NOT_OFFERED
    }

    private record Missing(@Nullable Endpoint endpoint, Feature feature) {}

    private final LongSupplier nanoTime;
    private final Map<Missing, Long> missingUntilNanos = new ConcurrentHashMap<>();
    private volatile Set<Endpoint> members = Set.of();

    // Written under the lock.
    private volatile Sessions sessions = Sessions.UNKNOWN;
    private volatile long since;
    private volatile long refreshedAtNanos;
    private long firstRecentSince;
    private boolean hasSeenStatus;

    public ServerFeatures(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** {@code endpoint} is null for a feature of the whole cluster. */
    public boolean has(@Nullable Endpoint endpoint, Feature feature) {
        Long until = missingUntilNanos.isEmpty() ? null : missingUntilNanos.get(new Missing(endpoint, feature));
        return until == null || nanoTime.getAsLong() - until >= 0;
    }

    public void markMissing(@Nullable Endpoint endpoint, Feature feature) {
        long now = nanoTime.getAsLong();
        missingUntilNanos.values().removeIf(until -> now - until >= 0);
        missingUntilNanos.put(new Missing(endpoint, feature), now + feature.retryNanos);
    }

    /** Records the report if it contains a status. */
    public synchronized void record(ServerReport report) {
        ServerStatus status = report.status();
        if (status == null) {
            return;
        }
        hasSeenStatus = true;
        members = Objects.requireNonNullElse(report.members(), members);
        if (report.writeSince() >= 0) {
            offer(report.writeSince());
        } else if (sessions != Sessions.OFFERED) {
            since = Math.max(since, status.commitIndex()); // For the writes that already have an ID.
            sessions = Sessions.NOT_OFFERED;
        }
    }

    public void recordMembers(Set<Endpoint> advertised) {
        members = advertised;
    }

    /** Records the offer of sessions that any response may contain. */
    void recordOffer(HttpTransport.Reply reply) {
        if (reply.writeSince() > since || (reply.writeSince() >= 0 && sessions != Sessions.OFFERED)) {
            offer(reply.writeSince());
        }
    }

    private synchronized void offer(long index) {
        since = Math.max(since, index);
        firstRecentSince = needsStatus() ? since : firstRecentSince;
        refreshedAtNanos = nanoTime.getAsLong();
        sessions = Sessions.OFFERED;
    }

    /** Stops using sessions for new writes until the next offer. */
    synchronized void withdrawOffer() {
        sessions = Sessions.NOT_OFFERED;
    }

    /** Records a successful write whose response offers no sessions, as behind a gateway that drops the header. */
    synchronized void recordMissingOffer() {
        sessions = sessions == Sessions.UNKNOWN ? Sessions.NOT_OFFERED : sessions;
    }

    /** Stops using sessions until the next offer, unless a status has ever arrived. Returns whether it did so. */
    public synchronized boolean markStatusHidden() {
        boolean isHidden = !hasSeenStatus && needsStatus();
        sessions = isHidden ? Sessions.NOT_OFFERED : sessions;
        return isHidden;
    }

    boolean mayUseSessions() {
        return sessions != Sessions.NOT_OFFERED;
    }

    /** Returns whether a new write ID would lack a recent log index. */
    public boolean needsStatus() {
        Sessions known = sessions;
        return known == Sessions.UNKNOWN
                || (known == Sessions.OFFERED && nanoTime.getAsLong() - refreshedAtNanos > SINCE_AGE_NANOS_MAX);
    }

    /** Returns the highest log index that a server has reported, or 0. */
    long since() {
        return since;
    }

    /** Returns the log index that ended the last need for a status. On a slow link, it precedes the waiting writes. */
    synchronized long firstRecentSince() {
        return firstRecentSince;
    }

    /** Returns whether the endpoint is not a member's advertised address, and so may be a proxy. */
    public boolean mayBeProxy(Endpoint endpoint) {
        return !members.contains(endpoint);
    }
}
