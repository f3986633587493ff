package io.balsa.report.health;

import io.balsa.base.json.JsonObject;
import java.util.List;
import java.util.Map;

/**
 * The input of a {@link HealthCheck}. The maps are keyed by server id; a member that is in neither was not queried.
 *
 * @param observer the server that reported {@code members}
 * @param failures why servers did not respond
 * @param stalledMillis for how long servers have said that they are stuck, instead of responding
 * @param duplicates the rejected processes that any server reported, so one process may occur several times
 */
public record Observations(
        String observer,
        List<Member> members,
        Map<String, Report> reports,
        Map<String, String> failures,
        Map<String, Long> stalledMillis,
        List<Duplicate> duplicates) {
    /**
     * A process that a server rejects, because another process has the same server ID.
     *
     * @param rejected the location of the rejected process
     * @param accepted the location of the accepted process
     * @param isCopy whether both have the same data directory ID
     */
    public record Duplicate(String id, String rejected, String accepted, boolean isCopy) {}

    /**
     * An entry of the membership.
     *
     * @param isJoining whether it is a learner that will be promoted automatically
     */
    public record Member(String id, boolean isVoter, boolean isJoining, String directoryId, String raftAddress) {}

    /**
     * The response of one server.
     *
     * @param status as in {@code /v1/status}
     * @param followers if it is the leader, the {@code id}, {@code lag} and {@code sinceContactMillis} of each other
     *     member
     */
    public record Report(JsonObject status, List<JsonObject> followers) {}
}
