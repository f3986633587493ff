package io.balsa.bugs;

import static io.balsa.bugs.Bug.simulated;
import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs in the rules of command version 5 and in their activation. */
final class UpgradeBugs {
    private static final String RULES = "kv/machine/VersionRules.java";
    private static final String KEYS = "kv/machine/KeyTable.java";
    private static final String LIMITS =
            "kv.machine.KvModelTest.leaseLimitsMatchTheModelBeforeAndAfterTheUpgradeToCommandVersion5";
    private static final String ACCESS = "kv.machine.KvModelTest.authorizationDecisionsMatchTheModel";

    private UpgradeBugs() {}

    static List<Bug> all() {
        return List.of(
                tested("an old log is replayed by the new rules", "23", LIMITS)
                        .by(RULES, "return corrected;", "return true;"),
                simulated(
                                "a restart forgets that the new rules apply",
                                "71",
                                "EqualStates",
                                "OutcomesFollowTheLog",
                                "NoDivergence")
                        .by(RULES, "records.get(Tables.CORRECTED_RULES) != null", "false"),
                tested("a transaction overfills a lease", "a limit", LIMITS)
                        .by("kv/machine/Transactions.java", "keys.checkLeaseKeyLimits(draft.changed)", "null"),
                tested("a key with a ttl cannot be rewritten at the lease limit", "a limit", LIMITS)
                        .by(KEYS, "present.totalKeys() == 1", "false"),
                tested(
                                "a lock is renewed without the permission",
                                "73",
                                "kv.machine.AccessTest.lockRenewalRequiresTheLockPermissionFromCommandVersion5On")
                        .by(
                                "kv/machine/Authorizer.java",
                                "isPermitted(Role.Permission.LOCK, queueEntry.name())",
                                "true"),
                tested(
                                "only the first key of a lease is authorized",
                                "73",
                                "kv.machine.AccessTest.leaseAuthorizationCoversAllAttachedKeysWithoutReadingThemAll")
                        .by(
                                "kv/machine/LeaseTable.java",
                                "firstKey(lease.id(), Tables.keysOfLeaseAfter(lease.id(), range))",
                                "null"),
                tested("users share idempotency keys", "73", ACCESS)
                        .by("kv/machine/IdempotencyTable.java", "rules.corrected() ? user : null", "null"),
                tested("a revoked operator token can be added again", "72", ACCESS)
                        .by("kv/machine/AccessTable.java", "this::revoke", "this::dropToken"));
    }
}
