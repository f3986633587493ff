package io.balsa.cli.doctor;

import io.balsa.report.health.Finding;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The settings of a server on this machine, which need not be running.
 *
 * @param raft the listen address for other servers
 * @param advertised the host at which other servers reach it
 * @param peers the hosts of all servers by ID, including this one
 * @param electionTimeoutMillis the shortest election timeout
 * @param minFreeBytes the disk space that must stay free
 * @param findings the errors and warnings of the startup checks
 * @param notes the settings that have no effect, with the reasons
 */
public record ServerPlan(
        String id,
        Path dataDirectory,
        Address raft,
        String advertised,
        Map<String, String> peers,
        int electionTimeoutMillis,
        long minFreeBytes,
        List<Finding> findings,
        Map<String, String> notes) {
    public ServerPlan {
        peers = Map.copyOf(peers);
    }

    public record Address(String host, int port) {
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }
}
