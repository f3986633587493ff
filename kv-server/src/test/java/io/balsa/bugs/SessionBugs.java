package io.balsa.bugs;

import static io.balsa.bugs.Bug.seenByClients;
import static io.balsa.bugs.Bug.simulated;
import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs in write sessions. */
final class SessionBugs {
    private static final String TABLE = "kv/machine/SessionTable.java";
    private static final String CATEGORY = "write sessions";
    private static final long FIRST_SEED = 9_000_000_000L;

    private SessionBugs() {}

    static List<Bug> all() {
        return List.of(
                seenByClients("a session applies a retry again", CATEGORY, "Linearizability", "AppendedOnce")
                        .from(FIRST_SEED)
                        .by(TABLE, "id.sequence() > lastSequence", "id.sequence() >= lastSequence"),
                seenByClients(
                                "a session applies an acknowledged write again",
                                CATEGORY,
                                "Linearizability",
                                "AppendedOnce")
                        .from(FIRST_SEED)
                        .by(TABLE, "id.sequence() > lastSequence", "id.sequence() != lastSequence"),
                seenByClients("an evicted session counts as new", CATEGORY, "Linearizability", "AppendedOnce")
                        .from(FIRST_SEED)
                        .by(TABLE, "id.since() >= Tables.number(mark, 0)", "true"),
                simulated("a restart changes the order of evictions", CATEGORY, "EqualStates")
                        .from(FIRST_SEED)
                        .by(TABLE, "found.sort(Comparator.comparingLong(Stored::index));", ""),
                tested(
                                "a write ID ignores the user",
                                CATEGORY,
                                "kv.machine.AccessTest.writeIdDoesNotRevealAnotherUsersOutcome")
                        .by(TABLE, "requireNonNullElse(user,", "<String>requireNonNullElse(null,"),
                tested(
                                "a session does not store a denial",
                                CATEGORY,
                                "kv.machine.AccessTest.writeIdKeepsItsOutcomeWhenRolesChange")
                        .by(
                                "kv/machine/KvStateMachine.java",
                                "sessions.applyOnce(sequenced.id(), bytes, caller, () -> denied)",
                                "denied"),
                tested(
                                "sessions keep all large outcomes",
                                CATEGORY,
                                "kv.machine.SessionTableTest.largeOutcomesDisplaceOnlyOlderLargeOnes")
                        .by(TABLE, "largeBytes += recordBytes;", ""),
                tested(
                                "a full store rejects the retry of a write ID",
                                CATEGORY,
                                "api.keys.WriteIdContractTest.fullStoreServesRetriesAndDeletes")
                        .by("node/SpaceGuard.java", "!CommandCodec.hasWriteId(request.command())", "true"),
                tested(
                                "the client trusts a proxy's last delivery",
                                CATEGORY,
                                "client.WriteSessionTest.onlyAMemberProvesThatAnAttemptWasTurnedAway")
                        .by("client/CallSession.java", "sessions.mayBeProxy(endpoint)", "false"));
    }
}
