package io.balsa.bugs;

import static io.balsa.bugs.Bug.simulated;
import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs in completing a lease renewal before it is applied. */
final class RenewalBugs {
    private static final String FORECAST = "kv/machine/RenewalForecast.java";
    private static final String CATEGORY = "early renewals";
    private static final long FIRST_SEED = 960_000_000;
    private static final long COMBINED_SEED = 14_000_000_000L;

    private RenewalBugs() {}

    static List<Bug> all() {
        return List.of(
                simulated("a renewal waits for earlier entries to be applied", CATEGORY, "RenewalsDoNotWait")
                        .from(FIRST_SEED)
                        .by("node/write/EarlyRenewals.java", "!certain.isEmpty()", "false"),
                simulated("an unapplied renewal does not extend the lease", CATEGORY, "RenewalsDoNotWait")
                        .from(FIRST_SEED)
                        .by(FORECAST, "Math.max(storedDeadline, earlier.renewedDeadline)", "storedDeadline"),
                simulated("an early renewal ignores elapsed time", CATEGORY, "OutcomesFollowTheLog")
                        .from(FIRST_SEED)
                        .by(FORECAST, "hasBegun ? 0 : elapsed.millis()", "0"),
                simulated("a combined renewal ignores the caller's permissions", CATEGORY, "OutcomesFollowTheLog")
                        .from(COMBINED_SEED)
                        .by("kv/machine/Leases.java", "isPermitted.test(renewal) ?", "true ?"),
                simulated("an early combined renewal confirms every lease", CATEGORY, "OutcomesFollowTheLog")
                        .from(COMBINED_SEED)
                        .by(FORECAST, "granted.ttlMillis() : 0L", "granted.ttlMillis() : 1_000L"),
                ignoring("a revocation", "revokedLease", "!isApplied(earlier.revokeIndex)", "false"),
                ignoring("that a lease ends with its key", "leaseThatEndsWithItsKey", "lease.createdForKey()", "false"),
                ignoring(
                        "that a waiter's deadline may shorten",
                        "waiterThatAcquiredItsLockAndExpired",
                        "Math.min(lease.deadline(), leases.deadline(lease.ttlMillis()))",
                        "lease.deadline()"),
                ignoring(
                        "its idempotency key",
                        "reusedIdempotencyKey",
                        "CommandCodec.idempotencyKey(encoded) != null",
                        "false"),
                ignoring("the caller's permissions", "callerWithoutPermission", "!isPermitted.test(command)", "false"),
                ignoring("an access change", "callerThatLosesItsRole", "!isApplied(accessChangeIndex)", "false"),
                ignoring("the start of stricter rules", "callerThatStricterRulesDeny", "!rules.corrected()", "false"),
                ignoring("another user's key", "leaseThatGetsAForeignKey", "!isApplied(foreignAttachIndex)", "false"));
    }

    private static Bug ignoring(String what, String test, String snippet, String replacement) {
        return tested(
                        "an early renewal ignores " + what,
                        CATEGORY,
                        "node.loop.EarlyRenewalsTest." + test + "IsNotConfirmed")
                .by(FORECAST, snippet, replacement);
    }
}
