package io.balsa.bugs;

import static io.balsa.bugs.Bug.simulated;
import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs that grant access without permission, or make servers disagree about permissions. */
final class AccessBugs {
    private static final String TABLE = "kv/machine/AccessTable.java";
    private static final String MODEL = "kv.machine.KvModelTest.authorizationDecisionsMatchTheModel";

    private AccessBugs() {}

    static List<Bug> all() {
        return List.of(
                simulated(
                                "a restart forgets the permissions of roles",
                                "71",
                                "OutcomesFollowTheLog",
                                "PermissionsAreEnforced")
                        .by(TABLE, "roles.put(text(name), role(text(name), record));", "role(text(name), record);"),
                simulated("reads are not authorized", "72", "PermissionsAreEnforced")
                        .by(
                                "kv/machine/Queries.java",
                                "if (accessSnapshot.isAuthEnabled()) {",
                                "if (accessSnapshot.isAuthEnabled() && authenticated.query() instanceof Query.CheckPermission) {"),
                simulated("a replaced password stays valid", "72", "OutcomesFollowTheLog", "PermissionsAreEnforced")
                        .from(12_101)
                        .by(TABLE, "dropToken(old.token());", "old.token();"),
                tested("etcd's API creates the operator user", "73", MODEL)
                        .by(TABLE, "enable(sessionEpoch)", "enableWithOperator()"),
                tested("a grant on one key is stored as a prefix", "73", MODEL)
                        .by(
                                TABLE,
                                "grants.add(set.grant());",
                                "grants.add(new Role.Grant(set.grant().keys().start(), set.grant().permissions()));"),
                tested(
                                "a deleted user's tokens remain",
                                "72",
                                "kv.machine.AccessTest.tokensPerUserAreLimitedAndDeletedWithTheUser",
                                MODEL)
                        .by(TABLE, "        dropTokensOf(name);\n", ""),
                tested(
                                "a grant reaches beyond its prefix",
                                "73",
                                MODEL,
                                "port.http.auth.AccessContractTest.rangeExceedingTheGrantedPrefixIsDeniedEntirely")
                        .by("kv/KeyRange.java", "Arrays.compareUnsigned(other.end, end) <= 0", "other.end.length > 0"),
                tested(
                                "any user can revoke a lease by its ID",
                                "73",
                                MODEL,
                                "kv.machine.AccessTest.leaseIsAccessibleOnlyToItsOwnerAndOperators")
                        .by(
                                "kv/machine/Authorizer.java",
                                "owner == null || owner.equals(user)",
                                "owner == null || !owner.isEmpty()"),
                tested(
                                "an idempotency key reveals its outcome to other users",
                                "73",
                                "kv.machine.AccessTest.idempotencyKeyDoesNotRevealAnotherUsersOutcome")
                        .by(
                                "kv/machine/KvStateMachine.java",
                                "if (denial(authenticated) != null) {",
                                "if (authenticated.command().version() > 3) {"),
                tested(
                                "a watch continues after its permission is revoked",
                                "74",
                                "port.http.auth.AccessContractTest.watchClosesWhenItsPermissionIsRevoked")
                        .by(
                                "port/watch/WatchLoop.java",
                                "closeIfDenied(watch, access);\n",
                                "access.isAuthEnabled();\n"));
    }
}
