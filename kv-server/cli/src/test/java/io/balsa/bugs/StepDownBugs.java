package io.balsa.bugs;

import static io.balsa.bugs.Bug.seenByClients;
import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs in the planned move of an application's leader. */
final class StepDownBugs {
    private static final String CATEGORY = "step-down";
    private static final long FIRST_SEED = 10_000_000_000L;
    private static final String LEASES = "kv/machine/Leases.java";
    private static final String LOCKS = "kv/machine/LockTable.java";
    private static final String ELECTION = "client/internal/recipe/Campaign.java";
    private static final String CLIENT_SIMULATION = "clientsim.ClientSimulationTest.firstSeedsPass";

    private StepDownBugs() {}

    static List<Bug> all() {
        return List.of(
                seenByClients("a step-down frees the lock immediately", CATEGORY, "OneHolder")
                        .from(FIRST_SEED)
                        .by(LEASES, "locks.holders.askedToStepDown(holder, user);", "removeLease(holder, false);"),
                seenByClients("a step-down ignores its fencing token", CATEGORY, "StepDownNamesOneHolder")
                        .from(FIRST_SEED)
                        .by(LEASES, "current == stepDown.fence()", "true"),
                seenByClients("a new waiter cancels a step-down", CATEGORY, "StepDownStopsRenewals")
                        .from(FIRST_SEED)
                        .by(LOCKS, "withLast(queue, id)", "Tables.numbers(Tables.number(queue, 0), id)"),
                tested(
                                "a renewal overtakes a step-down",
                                CATEGORY,
                                "node.loop.EarlyRenewalsTest.renewalBehindAStepDownIsNotConfirmed")
                        .by(
                                "kv/machine/RenewalForecast.java",
                                "change(stepDown.fence()).revokeIndex = examinedIndex;",
                                "{}"),
                tested(
                                "after a step-down, the client releases the lock before the task ends",
                                CATEGORY,
                                CLIENT_SIMULATION)
                        .by(ELECTION, "asked.beginResigning();", "asked.close();"),
                tested(
                                "after a step-down, the leader's lock still counts as alive",
                                CATEGORY,
                                "client.LeaderElectionTest.leaderThatIsAskedToStepDownSeesThatItsTermHasEnded")
                        .by(ELECTION, "asked.beginResigning();", ""),
                tested(
                                "a rejected renewal is stored under its idempotency key",
                                CATEGORY,
                                "kv.machine.IdempotencyTableTest.rejectionsOfCommandVersion10AreNotStored")
                        .by("kv/machine/IdempotencyTable.java", "outcome instanceof Outcome.SteppingDown || ", ""),
                tested("the client ignores a step-down", CATEGORY, CLIENT_SIMULATION)
                        .by(ELECTION, "() -> giveWay(won)", "() -> {}"));
    }
}
