package io.balsa.cli.doctor;

import io.balsa.health.Finding;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * How a server on this machine is set up, or is going to be.
 *
 * @param raft where it listens for other servers
 * @param advertised the host at which others reach it
 * @param peers all servers by their ids, each with its host, this one included
 * @param silenceMillis after which other servers may elect another leader
 * @param minFreeBytes that must stay free on its disk
 * @param findings the errors and warnings of a start
 * @param notes by setting, why it has no effect
 */
public record ServerPlan(
        String id,
        Path dataDirectory,
        Address raft,
        String advertised,
        Map<String, String> peers,
        int silenceMillis,
        long minFreeBytes,
        List<Finding> findings,
        Map<String, String> notes) {
    public ServerPlan {
        peers = Map.copyOf(peers);
    }

    /** A host, or 0.0.0.0 for all of this machine's addresses, and a port. */
    public record Address(String host, int port) {
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }
}
