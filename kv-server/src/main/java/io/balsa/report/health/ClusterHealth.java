package io.balsa.report.health;

import io.balsa.base.json.JsonObject;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The health of a cluster at one moment.
 *
 * @param currentFailureTolerance how many more voters may fail right now; only members that can help commit count,
 *     and only as far as they can reach each other
 * @param members by server id
 * @param findings what needs attention; a healthy cluster can have warnings
 */
public record ClusterHealth(
        Verdict verdict,
        int currentFailureTolerance,
        String summary,
        Map<String, MemberState> members,
        List<Finding> findings) {

    /** The state of the whole cluster. */
    public enum Verdict {
        HEALTHY,
        DEGRADED,
        UNAVAILABLE,
        UNKNOWN;

        /** Returns the name in JSON and in tables. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public enum MemberState {
        UP,
        SLOW,
        STUCK,
        BEHIND,
        CUT_OFF,
        DOWN,
        UNKNOWN;

        /** Returns whether the member responds and replicates the log. */
        public boolean isServing() {
            return this == UP || this == SLOW;
        }

        /** Returns the name in JSON and in tables. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Parses a response of {@code /v1/cluster}. States that were added in a later release are read as unknown. */
    public static ClusterHealth read(JsonObject cluster) {
        Map<String, MemberState> members = new LinkedHashMap<>();
        for (JsonObject member : cluster.objects("members")) {
            members.put(
                    member.text("id"),
                    Arrays.stream(MemberState.values())
                            .filter(state -> state.label().equals(member.text("health")))
                            .findFirst()
                            .orElse(MemberState.UNKNOWN));
        }
        return new ClusterHealth(
                Arrays.stream(Verdict.values())
                        .filter(verdict -> verdict.label().equals(cluster.text("health")))
                        .findFirst()
                        .orElse(Verdict.UNKNOWN),
                (int) cluster.number("currentFailureTolerance", 0),
                cluster.text("healthSummary"),
                members,
                cluster.objects("findings").stream().map(Finding::read).toList());
    }

    public MemberState stateOf(String id) {
        return members.getOrDefault(id, MemberState.UNKNOWN);
    }
}
