package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's members, leader and health, as reported by one server. Use {@link BalsaClient#cluster} to get the
 * health fields.
 *
 * @param term the Raft term
 * @param leader the leader's ID, or null if no leader is known
 * @param leaderUrl the leader's client URL, or null if unknown
 * @param membershipRevision a number that changes with each membership change
 * @param failureTolerance the number of voters that can fail without stopping writes, including any that are already
 *     down
 * @param members the members, sorted by ID
 * @param health {@code "healthy"}, {@code "degraded"}, {@code "unavailable"}, or {@code "unknown"} if it was not
 *     checked or reported
 * @param healthSummary a human-readable summary, or an empty string if not reported
 * @param currentFailureTolerance the number of additional voters that can fail right now, or -1 if not reported
 * @param findings the problems and warnings found by the health check
 */
public record ClusterStatus(
        long term,
        @Nullable String leader,
        @Nullable String leaderUrl,
        long membershipRevision,
        long failureTolerance,
        List<Member> members,
        String health,
        String healthSummary,
        long currentFailureTolerance,
        List<Finding> findings) {
    /**
     * Creates an instance from its components.
     *
     * @param term the Raft term
     * @param leader the leader's ID, or null if no leader is known
     * @param leaderUrl the leader's client URL, or null if unknown
     * @param membershipRevision a number that changes with each membership change
     * @param failureTolerance the number of voters that can fail without stopping writes, including any that are
     *     already down
     * @param members the members, sorted by ID
     * @param health {@code "healthy"}, {@code "degraded"}, {@code "unavailable"}, or {@code "unknown"} if it was not
     *     checked or reported
     * @param healthSummary a human-readable summary, or an empty string if not reported
     * @param currentFailureTolerance the number of additional voters that can fail right now, or -1 if not reported
     * @param findings the problems and warnings found by the health check
     */
    public ClusterStatus {
        members = List.copyOf(members);
        findings = List.copyOf(findings);
    }

    /**
     * A problem or warning found by the health check.
     *
     * @param name a stable identifier, such as {@code member-down}
     * @param location the ID of the affected server, or {@code the cluster}
     * @param problem a description of the problem
     * @param remedy advice on how to fix the problem
     */
    public record Finding(String name, String location, String problem, String remedy) {}

    /**
     * A server in the cluster.
     *
     * @param id the server ID
     * @param role {@code voter} or {@code learner}
     * @param raftAddress the address for peer connections, or null if unknown
     * @param httpUrl the client URL, or null if unknown
     * @param lag the replication lag in log entries, or -1 if the responding server is not the leader
     * @param health {@code "up"}, {@code "slow"}, {@code "stuck"}, {@code "behind"}, {@code "cut-off"},
     *     {@code "down"} or {@code "unknown"}
     */
    public record Member(
            String id,
            String role,
            @Nullable String raftAddress,
            @Nullable String httpUrl,
            long lag,
            String health) {}
}
