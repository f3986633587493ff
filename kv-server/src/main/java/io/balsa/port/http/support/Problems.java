package io.balsa.port.http.support;

import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.Outcome;
import io.balsa.kv.machine.HistoryCost;
import io.balsa.node.Refusal;
import io.balsa.node.SpaceAlarm;
import io.balsa.node.Uncertainty;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Problem.Code;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The error responses of the store and the cluster; {@link Problem} defines the generic HTTP errors. */
public final class Problems {
    static final Code NOT_LEADER = new Code(307, "not_leader", "This server is not the leader");
    public static final Code MEMBER_NOT_FOUND = new Code(404, "member_not_found", "The server is not a member");
    public static final Code MEMBER_EXISTS = new Code(409, "member_exists", "The server is already a member");
    public static final Code CHANGE_IN_PROGRESS =
            new Code(409, "change_in_progress", "The membership cannot be changed yet");
    public static final Code QUORUM_AT_RISK =
            new Code(409, "quorum_at_risk", "The change would cause a loss of quorum");
    public static final Code NOT_CAUGHT_UP = new Code(409, "not_caught_up", "The learner has not caught up");
    public static final Code TOO_MANY_MEMBERS =
            new Code(409, "too_many_members", "The cluster has reached its member limit");
    static final Code WRONG_CLUSTER = new Code(421, "wrong_cluster", "The server is not in the expected cluster");
    public static final Code MEMBER_UNUSABLE = new Code(422, "member_unusable", "The server cannot be added");

    private static final Code UNAUTHENTICATED = new Code(401, "unauthenticated", "Authentication required");
    private static final Code FORBIDDEN = new Code(403, "forbidden", "Permission denied");
    private static final Code ROLE_NOT_FOUND = new Code(404, "role_not_found", "The role does not exist");
    private static final Code USER_NOT_FOUND = new Code(404, "user_not_found", "The user does not exist");
    private static final Code ROLE_IN_USE = new Code(409, "role_in_use", "The role is assigned to a user");
    private static final Code OPERATOR_STAYS = new Code(409, "operator_stays", "The built-in operator is protected");
    private static final Code KEY_NOT_FOUND = new Code(404, "key_not_found", "The key does not exist");
    private static final Code PRECONDITION_FAILED = new Code(412, "precondition_failed", "Precondition failed");
    private static final Code LEASE_NOT_FOUND =
            new Code(404, "lease_not_found", "The lease does not exist or has expired");
    private static final Code LOCK_HELD = new Code(409, "lock_held", "The lock is already held");
    private static final Code FENCE_LOST = new Code(409, "fence_lost", "The fencing token is not current");
    private static final Code STEPPING_DOWN = new Code(409, "stepping_down", "The holder was asked to step down");
    private static final Code NO_WAITER = new Code(409, "no_waiter", "No client waits for the lock");
    private static final Code NOT_HELD = new Code(404, "not_held", "The lock is not held");
    private static final Code NOT_A_NUMBER = new Code(409, "not_a_number", "The value cannot be incremented");
    private static final Code IDEMPOTENCY_KEY_REUSED =
            new Code(422, "idempotency_key_reused", "The Idempotency-Key was used for another request");
    private static final Code SPACE_QUOTA = new Code(507, "space_quota", "Insufficient storage");
    private static final Code NO_LEADER = new Code(503, "no_leader", "No leader is available").withRetryAfter();
    private static final Code NOT_KNOWN_TO_ALL =
            new Code(501, "not_known_to_all", "Not all servers support this operation");
    private static final Code BATCH_FULL = new Code(503, "batch_full", "The batch response is too large");
    private static final Code READ_TIMEOUT = new Code(504, "read_timeout", "The read was not confirmed in time");

    private static final Code COMMIT_TIMEOUT = unknown(504, "commit_timeout", "The write was not confirmed in time");
    private static final Code LEADER_CHANGED =
            unknown(503, "leader_changed", "Leadership was lost before the write was confirmed");
    private static final Code IDEMPOTENCY_KEY_FORGOTTEN =
            unknown(409, "idempotency_key_forgotten", "The Idempotency-Key may have been evicted");
    private static final Code WRITE_FORGOTTEN =
            unknown(409, "write_forgotten", "The result for this writeId is not stored");
    private static final Code STOPPED = unknown(503, "stopped", "The server shut down before the write was confirmed");
    private static final Code TRANSFER_TIMEOUT = unknown(504, "transfer_timeout", "The leadership transfer timed out");

    private Problems() {}

    private static Code unknown(int status, String text, String title) {
        return new Code(status, text, title).withOutcome(Problem.Outcome.UNKNOWN);
    }

    /** Returns 403 for a known caller and 401 otherwise. The text reveals nothing about stored data. */
    static Problem denied(boolean known) {
        return known
                ? Problem.of(FORBIDDEN, "the user's roles do not permit this request; nothing was changed")
                : Problem.of(
                        UNAUTHENTICATED,
                        "send the header 'Authorization: Bearer TOKEN'; if your client drops "
                                + "it on a redirect, also send 'Raft-Forward: true'");
    }

    /**
     * Reports a token that is expired, deleted or unknown. The server cannot tell which, because it deletes expired
     * tokens.
     */
    static Problem invalidToken() {
        return Problem.of(
                UNAUTHENTICATED,
                "the token has expired, was deleted, or was not issued by this cluster; an operator can create another with 'balsa token new USER'");
    }

    /** Reports a request whose only credential is a certificate, on a port where those authenticate no user. */
    static Problem certificateLoginOff() {
        return Problem.of(
                UNAUTHENTICATED,
                "a client certificate logs in only if the server has --tls-client-login; otherwise, send a token");
    }

    static Problem forbidden(String detail) {
        return Problem.of(FORBIDDEN, detail);
    }

    public static Problem roleNotFound(String name) {
        return Problem.of(ROLE_NOT_FOUND, "role '" + name + "' does not exist");
    }

    public static Problem userNotFound(String name) {
        return Problem.of(USER_NOT_FOUND, "user '" + name + "' does not exist");
    }

    /** Returns the error for a failed change of users, roles or tokens, or null on success. */
    public static @Nullable Problem of(Outcome.AccessChanged.Result result) {
        return switch (result) {
            case CREATED, REPLACED, DELETED, NOTHING -> null;
            case NO_SUCH_USER -> Problem.of(USER_NOT_FOUND, "the user does not exist; nothing was changed");
            case NO_SUCH_ROLE -> Problem.of(ROLE_NOT_FOUND, "one of the roles does not exist; nothing was changed");
            case IN_USE -> Problem.of(ROLE_IN_USE, "remove the role from all users first; nothing was changed");
            case OPERATOR_STAYS ->
                Problem.of(
                        OPERATOR_STAYS,
                        "the built-in role 'operator' cannot be changed or deleted, and the user "
                                + "'operator' must exist and keep that role; nothing was changed");
            case REVOKED -> Problem.badRequest("this token was revoked; nothing was changed");
            case FULL ->
                Problem.of(
                        Problem.TOO_LARGE,
                        "the maximum number of users, roles or tokens has been reached; nothing was changed");
        };
    }

    public static Problem keyNotFound(Key key) {
        return Problem.of(KEY_NOT_FOUND, "key '" + key + "' does not exist");
    }

    public static Problem tooManyOperations(int limit) {
        return Problem.of(Problem.TOO_LARGE, "a batch can contain at most " + limit + " operations")
                .with("limit", limit);
    }

    static Problem discardsHistory(long limit) {
        return Problem.of(
                        Problem.TOO_LARGE,
                        "this request deletes or replaces more than " + HistoryCost.describe(limit)
                                + ", which history cannot"
                                + " record for one write; nothing was changed; split it into smaller requests,"
                                + (limit < HistoryCost.limit(Long.MAX_VALUE)
                                        ? " raise that limit with 'balsa history on --max-mb',"
                                        : "")
                                + " or first"
                                + " discard the history with 'balsa history off'")
                .with("limit", limit);
    }

    public static Problem batchFull(int limit) {
        return Problem.of(
                        BATCH_FULL,
                        "the reads of a batch can return at most " + limit
                                + " bytes; send this operation in another request")
                .asRetryable()
                .with("limit", limit);
    }

    /** Reports insufficient storage. {@code spaceAlarm} is null if space has since been recovered. */
    static Problem spaceQuota(@Nullable SpaceAlarm spaceAlarm) {
        String reads = "; reads and deletes still work, and writes resume when space is available";
        if (spaceAlarm == null) {
            return Problem.of(SPACE_QUOTA, "a server in the cluster was low on disk space" + reads);
        }
        String detail = spaceAlarm.kind() == SpaceAlarm.Kind.QUOTA
                ? "the stored data uses " + spaceAlarm.actual() + " bytes, and the quota is " + spaceAlarm.limit()
                : "a server in the cluster has " + spaceAlarm.actual()
                        + " bytes of free disk space or of --state-map-gb, less than the required " + spaceAlarm.limit()
                        + " bytes";
        return Problem.of(SPACE_QUOTA, detail + reads)
                .with("limit", spaceAlarm.limit())
                .with("actual", spaceAlarm.actual());
    }

    /** Reports a failed precondition. {@code modRevision} is 0 if the key does not exist. */
    public static Problem preconditionFailed(long modRevision) {
        return preconditionFailed(
                modRevision == 0
                        ? "the key does not exist; nothing was changed"
                        : "the key is at modRevision " + modRevision + "; nothing was changed",
                modRevision);
    }

    /** Explains why a weak tag did not match although it has the current revision. */
    static Problem weakTag(long modRevision) {
        return preconditionFailed(
                "If-Match contains a weak entity tag (W/) for the current revision, "
                        + "possibly from a compressing proxy; send the strong tag \"" + modRevision
                        + "\" instead; nothing was changed",
                modRevision);
    }

    public static Problem preconditionFailed(String detail, long modRevision) {
        return Problem.of(PRECONDITION_FAILED, detail).with("modRevision", modRevision);
    }

    /** Returns the error for a request that the node rejected. {@code leaderUrl} is null if it is unknown. */
    static Problem of(Refusal refusal, @Nullable NodeId leader, @Nullable String leaderUrl) {
        return switch (refusal) {
            case NOT_LEADER ->
                leader != null && leaderUrl != null
                        ? retryable(
                                NOT_LEADER,
                                leader + " is the leader; send the request to " + leaderUrl + " or add ?forward",
                                leader)
                        : retryable(
                                NO_LEADER,
                                "this server is not the leader and does not know the leader's address",
                                leader);
            case NO_LEADER -> retryable(NO_LEADER, "no leader is known; an election may be in progress", leader);
            case TRANSFERRING -> retryable(NO_LEADER, "a leadership transfer is in progress; retry shortly", leader);
            case BUSY ->
                retryable(
                        Problem.BUSY,
                        "too many requests or bytes are waiting to be committed or read; retry shortly",
                        leader);
            case TIMEOUT ->
                retryable(
                        READ_TIMEOUT, "a majority did not confirm the read in time, or this server is lagging", leader);
            case SPACE_QUOTA -> spaceQuota(null);
            case NOT_KNOWN_TO_ALL ->
                Problem.of(
                        NOT_KNOWN_TO_ALL,
                        "a server in the cluster does not support this operation; upgrade all servers first");
            case STOPPING -> withLeader(Problem.stopping(), leader);
        };
    }

    public static Problem notDurable() {
        return Problem.of(
                        READ_TIMEOUT,
                        "this server did not finish a checkpoint for the backup in time; try another server")
                .asRetryable();
    }

    /** Reports that there is no leader because, according to a peer, this server was removed. */
    static Problem removed(NodeId by) {
        return retryable(
                NO_LEADER, by + " reports that this server was removed from the cluster; use another server", null);
    }

    static Problem claimed() {
        return retryable(
                NO_LEADER,
                "this server has formed its own cluster, but another one lists it as a member; run balsa doctor",
                null);
    }

    static Problem dataMissing() {
        return retryable(
                NO_LEADER,
                "this server's data files were deleted or moved; use another server, and run balsa doctor before you stop this one",
                null);
    }

    static Problem stuck() {
        return retryable(NO_LEADER, "this server is stuck, probably on its disk; use another server", null);
    }

    /** Reports that there is no leader because, according to its own log, this server is not a member. */
    static Problem notAMember() {
        return retryable(
                NO_LEADER,
                "this server was removed from the cluster, or is still being added; use another server",
                null);
    }

    /**
     * Returns the error for a write with an unknown outcome.
     *
     * @param idempotent whether a retry cannot apply the write twice
     */
    public static Problem of(Uncertainty uncertainty, @Nullable NodeId leader, boolean idempotent) {
        String advice = idempotent
                ? "; it is safe to retry the request"
                : "; read the current state before retrying, or use an "
                        + "Idempotency-Key or a precondition to make retries safe";
        Problem problem = switch (uncertainty) {
            case COMMIT_TIMEOUT ->
                Problem.of(
                        COMMIT_TIMEOUT,
                        "a majority did not confirm the write in time: it may still be applied" + advice);
            case LEADER_CHANGED ->
                Problem.of(LEADER_CHANGED, "this server lost leadership: the write may or may not be applied" + advice);
            case KEY_FORGOTTEN ->
                Problem.of(
                        IDEMPOTENCY_KEY_FORGOTTEN,
                        "the record of this Idempotency-Key may have been evicted, so it is unknown whether an "
                                + "earlier attempt was applied; read the current state before retrying");
            case STOPPED -> Problem.of(STOPPED, "this server shut down: the write may or may not be applied" + advice);
        };
        boolean mayRetry = idempotent && uncertainty != Uncertainty.KEY_FORGOTTEN;
        return withLeader(mayRetry ? problem.asRetryable() : problem, leader);
    }

    /** Returns the error for a command that the state machine rejected, or null on success. */
    public static @Nullable Problem of(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Written _,
                    Outcome.Deleted _,
                    Outcome.Transacted _,
                    Outcome.Granted _,
                    Outcome.Renewed _,
                    Outcome.Waiting _,
                    Outcome.Ended _,
                    Outcome.AccessChanged _,
                    Outcome.HistoryChanged _,
                    Outcome.MembershipRecorded _ -> null;
            case Outcome.Compacted _, Outcome.LeaseExists _ -> null; // Only commands of the etcd API have these.
            case Outcome.Denied denied -> denied(denied.authenticated());
            case Outcome.PreconditionFailed failed -> preconditionFailed(failed.modRevision());
            case Outcome.RangeTooLarge tooLarge ->
                limitExceeded("the range contains more than " + tooLarge.keysMax() + " keys", tooLarge.keysMax());
            case Outcome.NotANumber number -> notANumber(number);
            case Outcome.AnswerTooLarge tooLarge ->
                limitExceeded(
                        "a transaction can read at most " + tooLarge.bytesMax() + " bytes of keys and values",
                        tooLarge.bytesMax());
            case Outcome.IdempotencyKeyReused _ ->
                Problem.of(
                        IDEMPOTENCY_KEY_REUSED,
                        "this Idempotency-Key was already used for a different request; nothing was changed");
            case Outcome.Forgotten _ ->
                Problem.of(
                        WRITE_FORGOTTEN,
                        "it is unknown whether an earlier attempt was applied; read the current state before retrying");
            case Outcome.FutureRevision(long revision) -> HistoryProblems.future(revision);
            case Outcome.Invalid invalid -> Problem.badRequest(invalid.reason());
            case Outcome.LeaseNotFound notFound -> leaseNotFound(notFound.lease());
            case Outcome.SteppingDown asked ->
                Problem.of(
                        STEPPING_DOWN,
                        "the holder of lease " + asked.lease()
                                + " was asked to step down; stop its work and release the lock");
            case Outcome.NoWaiter _ ->
                Problem.of(NO_WAITER, "no other client waits for the lock; start another candidate first");
            case Outcome.LockHeld held -> lockHeld(held.fence(), held.value());
            case Outcome.FenceLost lost -> fenceLost(lost.holder());
            case Outcome.LeasesFull full -> leasesFull(full);
        };
    }

    private static Problem notANumber(Outcome.NotANumber number) {
        String reason = number.overflows() ? "would overflow a 64-bit integer" : "is not a decimal 64-bit integer";
        return Problem.of(NOT_A_NUMBER, "the value of '" + number.key() + "' " + reason + "; nothing was changed");
    }

    private static Problem fenceLost(long holder) {
        String reason =
                holder == 0 ? "the lock is not held" : "the lock has another holder, with fencing token " + holder;
        return Problem.of(FENCE_LOST, reason + "; nothing was changed").with("holder", holder);
    }

    private static Problem leasesFull(Outcome.LeasesFull full) {
        String reason =
                full.isKeyLimit() ? full.describeKeyLimit() : "the cluster can have at most " + full.max() + " leases";
        return limitExceeded(reason, full.max());
    }

    private static Problem limitExceeded(String reason, int limit) {
        return Problem.of(Problem.TOO_LARGE, reason + "; nothing was changed").with("limit", limit);
    }

    public static Problem leaseNotFound(long lease) {
        return Problem.of(
                LEASE_NOT_FOUND,
                "lease " + lease + " does not exist; if it expired or was revoked, its keys were deleted."
                        + " A lease of the etcd port can be renewed or revoked only through that port");
    }

    /** Reports a held lock. {@code holder} is null if the first queue entry is about to be removed. */
    public static Problem lockHeld(Key name, @Nullable Holder holder) {
        return holder == null
                ? Problem.of(LOCK_HELD, "other clients are ahead in the queue for lock '" + name + "'")
                : lockHeld(holder.fence(), holder.value());
    }

    private static Problem lockHeld(long fence, ByteBuffer value) {
        return Problem.of(LOCK_HELD, "the lock is held with fencing token " + fence)
                .with("holder", fence)
                .with("value", StandardCharsets.UTF_8.decode(value.duplicate()).toString());
    }

    public static Problem notHeld(Key name) {
        return Problem.of(NOT_HELD, "lock '" + name + "' is not held");
    }

    /** Reports that a leadership transfer was attempted, but no new leader was seen in time. */
    public static Problem transferTimedOut(@Nullable NodeId leader) {
        return retryable(
                TRANSFER_TIMEOUT,
                "no new leader was observed before the timeout; the transfer may still complete",
                leader);
    }

    private static Problem retryable(Code code, String detail, @Nullable NodeId leader) {
        return withLeader(Problem.of(code, detail).asRetryable(), leader);
    }

    private static Problem withLeader(Problem problem, @Nullable NodeId leader) {
        return leader == null ? problem : problem.with("leader", leader.toString());
    }

    /** Truncates client input for use in an error message. */
    public static String truncated(String name) {
        return name.length() <= 64 ? name : name.substring(0, 64) + "…";
    }
}
