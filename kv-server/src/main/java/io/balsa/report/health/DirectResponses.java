package io.balsa.report.health;

import io.balsa.base.json.JsonObject;
import io.balsa.report.health.ClusterHealth.MemberState;
import java.util.LinkedHashMap;
import java.util.Map;

/** Corrects one server's view of the cluster with what a client has heard from the members themselves. */
public final class DirectResponses {
    private DirectResponses() {}

    /** Returns the health in which the member that sent this {@code /v1/status} is not down, but stuck or cut off. */
    public static ClusterHealth correct(ClusterHealth health, JsonObject status) {
        String id = status.text("id");
        if (health.stateOf(id) != MemberState.DOWN) {
            return health;
        }
        long stalledMillis = status.number("stalledMillis", 0);
        Finding corrected = stalledMillis > 0
                ? DelayChecks.stuck(id, stalledMillis)
                : new Finding(
                        HealthCheck.CUT_OFF,
                        id,
                        "the server is running, but other members cannot reach it",
                        "Check the network between the servers' Raft ports. See their logs for the error.");
        Map<String, MemberState> members = new LinkedHashMap<>(health.members());
        members.put(id, stalledMillis > 0 ? MemberState.STUCK : MemberState.CUT_OFF);
        return new ClusterHealth(
                health.verdict(),
                health.currentFailureTolerance(),
                health.summary().replace(id + " is down", id + (stalledMillis > 0 ? " is stuck" : " is cut off")),
                members,
                health.findings().stream()
                        .map(finding -> finding.name().equals(HealthCheck.DOWN)
                                        && finding.where().equals(id)
                                ? corrected
                                : finding)
                        .toList());
    }
}
