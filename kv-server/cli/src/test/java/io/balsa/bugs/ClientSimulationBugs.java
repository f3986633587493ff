package io.balsa.bugs;

import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs that the client's simulation must find. */
final class ClientSimulationBugs {
    private static final String SIMULATION = "clientsim.ClientSimulationTest.firstSeedsPass";
    private static final String SURVEY = "client/internal/routing/ClusterSurvey.java";
    private static final String IDENTITY = "cluster identity";

    private ClientSimulationBugs() {}

    static List<Bug> all() {
        return List.of(
                tested("a listing continues in a restored cluster", IDENTITY, SIMULATION)
                        .by("client/internal/call/ReadSeries.java", "read.pinned(first)", "read"),
                tested("the client follows a cluster without a leader", IDENTITY, SIMULATION)
                        .by(SURVEY, "!isOwn && hasLeader &&", "!isOwn &&"),
                tested("the client follows a cluster that it saw beside its own", IDENTITY, SIMULATION)
                        .by(SURVEY, "exclude(candidate, BESIDE);", ""),
                tested("the client trusts a cached address of another cluster", IDENTITY, SIMULATION)
                        .by("client/internal/net/Connector.java", "addresses.mustBypassCache()", "false"),
                tested("undoing a lock request renews its entry forever", "62", SIMULATION)
                        .by("client/internal/lease/LeaseRevoker.java", "mayHaveRenewed && left.isZero()", "false"),
                tested("a cache's listener gets no previous value", "cache listeners", SIMULATION)
                        .by("client/TypedCache.java", "previous == null ? null : previous.raw()", "null"));
    }
}
