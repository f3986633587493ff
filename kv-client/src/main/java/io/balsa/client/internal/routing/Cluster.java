package io.balsa.client.internal.routing;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.ExpectedCluster;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.write.ServerFeatures;
import io.balsa.client.internal.write.WriteSessions;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One cluster that a client uses or has used. Its UUID is learned from a configured endpoint, and then never changes.
 * Whatever is valid in only one cluster, such as a lease ID, is sent with that instance. Thread-safe.
 */
public final class Cluster implements ExpectedCluster {
    /** The error code of a call that cannot continue in the cluster that has replaced its own. */
    public static final String REPLACED = "cluster_replaced";

    private final Endpoints endpoints;
    private final ServerFeatures features;
    private final WriteSessions sessions;
    private final AtomicLong responses = new AtomicLong();
    private volatile String uuid;
    private volatile boolean hasServed;
    private volatile boolean isReplaced;
    private volatile @Nullable String declinedReplacement;

    Cluster(Endpoints endpoints, String uuid) {
        this.endpoints = endpoints;
        this.features = new ServerFeatures(endpoints::nanoTime);
        this.sessions = new WriteSessions(features);
        this.uuid = uuid;
    }

    public ServerFeatures features() {
        return features;
    }

    public WriteSessions sessions() {
        return sessions;
    }

    @Override
    public String uuid() {
        return uuid;
    }

    /** Returns whether the client has left this cluster. It never returns. */
    public boolean isReplaced() {
        return isReplaced;
    }

    void markReplaced() {
        isReplaced = true;
    }

    /** Records a response or a watch event, which ends any doubt that the cluster exists. */
    public void responded() {
        responses.incrementAndGet();
        declinedReplacement = null;
    }

    long responses() {
        return responses.get();
    }

    /** Describes the replacement that the client may not follow, or returns null if there is none. */
    public @Nullable String declinedReplacement() {
        return declinedReplacement;
    }

    void declineReplacement(String description) {
        declinedReplacement = description;
    }

    /** Returns whether the client has seen this cluster with a leader, or has watched keys in it. */
    boolean hasServed() {
        return hasServed;
    }

    /** Records that the cluster has served a request whose response names no leader. */
    public void markServed() {
        hasServed = true;
    }

    @Override
    public @Nullable String check(Endpoint server, String actualUuid, boolean hasLeader) {
        if (actualUuid.equals(NONE)) {
            return null;
        }
        if (uuid.isEmpty() && endpoints.isConfigured(server)) {
            learn(actualUuid);
        }
        if (uuid.isEmpty() || uuid.equals(actualUuid)) {
            responded();
            if (hasLeader && !hasServed) {
                hasServed = true;
            }
            return isReplaced ? "the response came from a cluster that was replaced" : null;
        }
        // A late response to a request for a replaced cluster is a sighting too.
        String reason = endpoints.isConfigured(server) ? endpoints.metOtherCluster(actualUuid) : "";
        return "the server belongs to cluster " + OneLine.of(actualUuid)
                + (reason.isEmpty() ? ", not to " + uuid : ", which this client does not follow: " + reason);
    }

    private synchronized void learn(String actualUuid) {
        if (uuid.isEmpty()) {
            uuid = actualUuid;
        }
    }
}
