package io.balsa.bugs;

import static io.balsa.bugs.Bug.seenByClients;
import static io.balsa.bugs.Bug.simulated;
import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs in write sessions. */
final class SessionBugs {
    private static final String TABLE = "kv/machine/SessionTable.java";
    private static final String FATE = "client/internal/write/WriteFate.java";
    private static final String MODEL =
            "client.internal.write.WriteFateTest.neverAppliedTwiceAndNeverFalselyNotAppliedInTwoAttempts";
    private static final String IDS = "client.BatchFallbackTest.eachWriteOfAJsonBatchHasItsOwnId";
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
                                "port.http.keys.WriteIdContractTest.fullStoreServesRetriesAndDeletes")
                        .by("node/SpaceGuard.java", "!CommandCodec.hasWriteId(request.command())", "true"),
                tested(
                                "the client trusts a proxy's last delivery",
                                CATEGORY,
                                "client.WriteSessionTest.onlyAMemberProvesThatAnAttemptWasTurnedAway")
                        .by(FATE, "features().mayBeProxy(attempt.endpoint())", "false"),
                tested(
                                "sessions are evicted in the order of their creation",
                                CATEGORY,
                                "kv.machine.SessionTableTest.sessionThatKeepsWritingOutlivesNewerOnes")
                        .by(TABLE, "/* accessOrder= */ true", "false"),
                tested("concurrent writes share a session", CATEGORY, IDS)
                        .by("client/internal/write/WriteSessions.java", "idle.poll()", "idle.peek()"),
                tested("a batch entry gets no write ID", CATEGORY, IDS)
                        .by("client/internal/protocol/Operation.java", "batchEntry.with(id)", "batchEntry"),
                tested("a JSON batch omits the write IDs", CATEGORY, IDS)
                        .by("client/internal/protocol/BatchEntry.java", "if (writeId != null)", "if (false)"),
                tested("a full store counts as a stored result", CATEGORY, MODEL)
                        .by(FATE, "\"lock_held\",", "\"lock_held\", \"space_quota\","),
                tested("an error page from Balsa counts as its rejection", CATEGORY, MODEL)
                        .by(FATE, "|| !isUnknownRoute", "|| true"),
                tested(
                                "a write keeps its session in another cluster",
                                CATEGORY,
                                "client.StatusCheckTest.writeThatFollowsAReplacementUsesTheNewClustersSessions")
                        .by(FATE, "sessions = other;", ""),
                tested("an error page with Balsa's 405 counts as its rejection", CATEGORY, MODEL)
                        .by(FATE, ", \"method_not_allowed\")", ")"),
                tested(
                                "the client leaves a cluster that still responds",
                                "cluster identity",
                                "client.internal.routing.ClusterSurveyTest.staysWhileItsOwnClusterRespondsWithoutALeader")
                        .by("client/internal/routing/ClusterSurvey.java", "own.responses() != ownResponses", "false"));
    }
}
