package io.balsa.bugs;

import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs in what the client concludes from a retry, where it connects, and what it logs. */
final class RetryBugs {
    private static final String FATE = "client/internal/write/WriteFate.java";
    private static final String CONNECTOR = "client/internal/net/Connector.java";

    private RetryBugs() {}

    static List<Bug> all() {
        return List.of(
                tested(
                                "fence_lost is not a stored result",
                                "17",
                                "port.http.support.StoredResultsTest.rejectionAfterALostResponseIsDefiniteExactlyIfItIsStored")
                        .by(FATE, "\"fence_lost\", ", ""),
                tested(
                                "a late lookup causes a second connection",
                                "host names",
                                "client.SlowLookupTest.lookupThatFinishesLateOpensNoSecondConnection")
                        .by(CONNECTOR, "isConnected = true;", ""),
                tested(
                                "any service at a previous address gets the token",
                                "host names",
                                "client.SlowLookupTest.otherServiceGetsNoTokenAfterAFailedLookup")
                        .by(CONNECTOR, "addresses.isSameCluster(response.getNow())", "true"),
                tested(
                                "a caller does not wait for the log",
                                "logging",
                                "client.internal.support.BackgroundLogTest.callerWaitsForABlockedLogOnlyForAWhile")
                        .by("client/internal/support/BackgroundLog.java", "earlier <= 0", "false"));
    }
}
