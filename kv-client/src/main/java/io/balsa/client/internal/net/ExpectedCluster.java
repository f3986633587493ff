package io.balsa.client.internal.net;

import org.jspecify.annotations.Nullable;

/** The cluster for which a request is meant. The transport calls these methods on the I/O thread. */
public interface ExpectedCluster {
    /** The request and response header with a cluster's UUID. */
    String HEADER = "Raft-Cluster";

    /** The value of {@link #HEADER} from a server that serves no cluster. */
    String NONE = "none";

    /** Returns the UUID to send, or an empty string to send none. */
    String uuid();

    /**
     * Examines the cluster that a response names.
     *
     * @param hasLeader whether the response names a leader
     * @return the reason for failing the request, or null to deliver the response
     */
    @Nullable
    String check(Endpoint server, String actualUuid, boolean hasLeader);
}
