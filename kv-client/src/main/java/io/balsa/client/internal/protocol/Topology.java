package io.balsa.client.internal.protocol;

import io.balsa.client.internal.net.Endpoint;
import java.util.Set;

/**
 * The leader and the members, as a server that has a leader knows them.
 *
 * @param leaderUrl empty if it is unknown
 */
public record Topology(long term, String leaderUrl, Set<Endpoint> members, String clusterId) {}
