package io.balsa.client;

import java.util.List;

/**
 * The cluster's history of Raft elections.
 *
 * @param elections the elections, newest first
 * @param unreachable the servers whose records could not be retrieved
 */
public record Elections(List<ElectionInfo> elections, List<Unreachable> unreachable) {
    /**
     * Creates an instance from its components.
     *
     * @param elections the elections, newest first
     * @param unreachable the servers whose records could not be retrieved
     */
    public Elections {
        elections = List.copyOf(elections);
        unreachable = List.copyOf(unreachable);
    }

    /**
     * A server that did not respond.
     *
     * @param node the server ID
     * @param reason a description of the error
     */
    public record Unreachable(String node, String reason) {}
}
