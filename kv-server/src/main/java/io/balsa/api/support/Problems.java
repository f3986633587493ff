package io.balsa.api.support;

import io.balsa.http.Problem;
import io.balsa.http.Problem.Code;
import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.Outcome;
import io.balsa.node.Refusal;
import io.balsa.node.SpaceShortage;
import io.balsa.node.Uncertainty;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The errors of the store and the cluster, beside those that {@link Problem} has for any request. */
public final class Problems {
    static final Code NOT_LEADER = new Code(307, "not_leader", "Another server leads");
    public static final Code MEMBER_NOT_FOUND = new Code(404, "member_not_found", "The server is not a member");
    public static final Code MEMBER_EXISTS = new Code(409, "member_exists", "The server is a member already");
    public static final Code CHANGE_IN_PROGRESS =
            new Code(409, "change_in_progress", "The membership may not be changed yet");
    public static final Code QUORUM_AT_RISK = new Code(409, "quorum_at_risk", "The change would cost the quorum");
    public static final Code NOT_CAUGHT_UP = new Code(409, "not_caught_up", "The learner has not caught up");
    public static final Code TOO_MANY_MEMBERS = new Code(409, "too_many_members", "The cluster is full");
    public static final Code MEMBER_UNUSABLE = new Code(422, "member_unusable", "The server cannot be taken in");

    private static final Code UNAUTHENTICATED = new Code(401, "unauthenticated", "Nobody is known by this");
    private static final Code FORBIDDEN = new Code(403, "forbidden", "The right to this is missing");
    private static final Code ROLE_NOT_FOUND = new Code(404, "role_not_found", "The role does not exist");
    private static final Code USER_NOT_FOUND = new Code(404, "user_not_found", "The user does not exist");
    private static final Code ROLE_IN_USE = new Code(409, "role_in_use", "Some user has the role");
    private static final Code OPERATOR_STAYS = new Code(409, "operator_stays", "Without operators nobody could act");
    private static final Code KEY_NOT_FOUND = new Code(404, "key_not_found", "The key does not exist");
    private static final Code PRECONDITION_FAILED = new Code(412, "precondition_failed", "The condition does not hold");
    private static final Code LEASE_NOT_FOUND = new Code(404, "lease_not_found", "The lease is over");
    private static final Code LOCK_HELD = new Code(409, "lock_held", "Somebody else holds the lock");
    private static final Code FENCE_LOST = new Code(409, "fence_lost", "The lock is not held with this fence");
    private static final Code NOT_HELD = new Code(404, "not_held", "Nobody holds the lock");
    private static final Code NOT_A_NUMBER = new Code(409, "not_a_number", "There is nothing to add to");
    private static final Code IDEMPOTENCY_KEY_REUSED =
            new Code(422, "idempotency_key_reused", "The Idempotency-Key was used for another request");
    private static final Code SPACE_QUOTA = new Code(507, "space_quota", "There is no room for more");
    private static final Code NO_LEADER = new Code(503, "no_leader", "No leader is known").afterAWhile();
    private static final Code NOT_KNOWN_TO_ALL =
            new Code(501, "not_known_to_all", "Not every server of the cluster knows this yet");
    private static final Code BATCH_FULL = new Code(503, "batch_full", "The batch's answer is full");
    private static final Code READ_TIMEOUT = new Code(504, "read_timeout", "The read was not confirmed in time");

    private static final Code COMMIT_TIMEOUT = unknown(504, "commit_timeout", "The write was not confirmed in time");
    private static final Code LEADER_CHANGED =
            unknown(503, "leader_changed", "Leadership was lost before the write was confirmed");
    private static final Code IDEMPOTENCY_KEY_FORGOTTEN =
            unknown(409, "idempotency_key_forgotten", "The Idempotency-Key is no longer remembered");
    private static final Code STOPPED = unknown(503, "stopped", "The server shut down before the write was confirmed");
    private static final Code TRANSFER_TIMEOUT =
            unknown(504, "transfer_timeout", "Leadership was not handed over in time");

    private Problems() {}

    private static Code unknown(int status, String text, String title) {
        return new Code(status, text, title).withOutcome(Problem.Outcome.UNKNOWN);
    }

    /** The same, whatever is there and whatever is not. */
    static Problem denied(boolean known) {
        return known
                ? Problem.of(FORBIDDEN, "no role of this user allows all of this; nothing was changed")
                : Problem.of(
                        UNAUTHENTICATED,
                        "send the header 'Authorization: Bearer TOKEN' with a token that is valid here; many clients drop it"
                                + " when they follow a redirect, curl keeps it with --location-trusted");
    }

    /** Expired tokens are deleted, so the server cannot tell these causes apart. */
    static Problem invalidToken() {
        return Problem.of(
                UNAUTHENTICATED,
                "the token has expired, was deleted, or was not issued by this cluster; an operator can create another with 'balsa token new USER'");
    }

    static Problem forbidden(String detail) {
        return Problem.of(FORBIDDEN, detail);
    }

    public static Problem roleNotFound(String name) {
        return Problem.of(ROLE_NOT_FOUND, "there is no role '" + name + "'");
    }

    public static Problem userNotFound(String name) {
        return Problem.of(USER_NOT_FOUND, "there is no user '" + name + "'");
    }

    /** Null: it is now as it was to be. */
    public static @Nullable Problem of(Outcome.AccessChanged.Result result) {
        return switch (result) {
            case CREATED, REPLACED, DELETED, NOTHING -> null;
            case NO_SUCH_USER -> Problem.of(USER_NOT_FOUND, "there is no such user; nothing was changed");
            case NO_SUCH_ROLE -> Problem.of(ROLE_NOT_FOUND, "one of the roles does not exist; nothing was changed");
            case IN_USE -> Problem.of(ROLE_IN_USE, "take the role from its users first; nothing was changed");
            case OPERATOR_STAYS ->
                Problem.of(
                        OPERATOR_STAYS,
                        "the role 'operator', and the user of that name who has it, are always there; nothing was changed");
            case REVOKED -> Problem.badRequest("this token was revoked; nothing was changed");
            case FULL -> Problem.of(Problem.TOO_LARGE, "there are as many as there may be; nothing was changed");
        };
    }

    public static Problem keyNotFound(Key key) {
        return Problem.of(KEY_NOT_FOUND, "there is no key '" + key + "'");
    }

    public static Problem tooManyOperations(int limit) {
        return Problem.of(Problem.TOO_LARGE, "a batch has at most " + limit + " operations")
                .with("limit", limit);
    }

    public static Problem tooManyEntries(String list, int limit) {
        return Problem.of(Problem.TOO_LARGE, "'" + list + "' of a transaction has at most " + limit + " entries")
                .with("limit", limit);
    }

    public static Problem batchFull(int limit) {
        return Problem.of(
                        BATCH_FULL,
                        "the reads of a batch answer with at most " + limit + " bytes; ask for this key again")
                .thatMayPass()
                .with("limit", limit);
    }

    /** @param shortage null: there is room again */
    static Problem spaceQuota(@Nullable SpaceShortage shortage) {
        String reads = "; reads and deletes are served, and writes again once there is room";
        if (shortage == null) {
            return Problem.of(SPACE_QUOTA, "a disk of the cluster had no room for more" + reads);
        }
        String detail = shortage.kind() == SpaceShortage.Kind.QUOTA
                ? "the state takes " + shortage.actual() + " bytes, its quota is " + shortage.limit()
                : "a disk of the cluster has room for " + shortage.actual() + " bytes, fewer than the "
                        + shortage.limit() + " that are kept free";
        return Problem.of(SPACE_QUOTA, detail + reads)
                .with("limit", shortage.limit())
                .with("actual", shortage.actual());
    }

    /** Reports a failed precondition. {@code modRevision} is 0 if the key does not exist. */
    public static Problem preconditionFailed(long modRevision) {
        return preconditionFailed(
                modRevision == 0
                        ? "the key does not exist; nothing was changed"
                        : "the key is at modRevision " + modRevision + "; nothing was changed",
                modRevision);
    }

    /** A weak tag of the current revision looks as if it should do. */
    static Problem weakTag(long modRevision) {
        return preconditionFailed(
                "If-Match has the tag of the current revision, but a weak one (W/), as proxies that compress make it; send \""
                        + modRevision + "\"; nothing was changed",
                modRevision);
    }

    public static Problem preconditionFailed(String detail, long modRevision) {
        return Problem.of(PRECONDITION_FAILED, detail).with("modRevision", modRevision);
    }

    /**
     * The node refused.
     *
     * @param leaderUrl where {@code leader} serves HTTP, null when that is not known
     */
    static Problem of(Refusal refusal, @Nullable NodeId leader, @Nullable String leaderUrl) {
        return switch (refusal) {
            case NOT_LEADER ->
                leader != null && leaderUrl != null
                        ? passing(NOT_LEADER, leader + " leads; ask it at " + leaderUrl, leader)
                        : passing(
                                NO_LEADER, "this server does not lead and does not know how to reach who does", leader);
            case NO_LEADER ->
                passing(NO_LEADER, "no leader is known at the moment; an election may be under way", leader);
            case TRANSFERRING -> passing(NO_LEADER, "the leader is handing over; try again in a moment", leader);
            case BUSY ->
                passing(
                        Problem.BUSY,
                        "too many requests, or too many bytes, wait for their commit or to be read",
                        leader);
            case TIMEOUT ->
                passing(READ_TIMEOUT, "no majority confirmed the read in time, or this server is behind", leader);
            case SPACE_QUOTA -> spaceQuota(null);
            case NOT_KNOWN_TO_ALL ->
                Problem.of(
                        NOT_KNOWN_TO_ALL,
                        "a server of the cluster runs an older version, which does not know this; it works once all of them are"
                                + " replaced");
            case STOPPING -> leading(Problem.stopping(), leader);
        };
    }

    public static Problem notDurable() {
        return Problem.of(
                        READ_TIMEOUT, "the disk of this server is too slow to hold all of it in time; ask another one")
                .thatMayPass();
    }

    /** This server has no leader and never will. */
    static Problem removed(NodeId by) {
        return passing(NO_LEADER, "this server was removed from the cluster, says " + by + "; ask another one", null);
    }

    /**
     * The outcome of a write is not known.
     *
     * @param repeatable a second attempt cannot apply it twice
     */
    public static Problem of(Uncertainty uncertainty, @Nullable NodeId leader, boolean repeatable) {
        String advice = repeatable
                ? "; it is safe to send the same request again"
                : "; read before writing again, or send an Idempotency-Key or a condition next time";
        Problem problem = switch (uncertainty) {
            case COMMIT_TIMEOUT ->
                Problem.of(COMMIT_TIMEOUT, "no majority confirmed the write in time: it may still be applied" + advice);
            case LEADER_CHANGED ->
                Problem.of(LEADER_CHANGED, "this server lost leadership: the write may or may not be applied" + advice);
            case KEY_FORGOTTEN ->
                Problem.of(
                        IDEMPOTENCY_KEY_FORGOTTEN,
                        "so many keys were used since that nobody remembers whether an earlier attempt was applied;"
                                + " read before writing again");
            case STOPPED -> Problem.of(STOPPED, "this server shut down: the write may or may not be applied" + advice);
        };
        boolean again = repeatable && uncertainty != Uncertainty.KEY_FORGOTTEN;
        return leading(again ? problem.thatMayPass() : problem, leader);
    }

    /** The state machine refused; null when it did not. */
    public static @Nullable Problem of(Outcome outcome) {
        if (outcome instanceof Outcome.Denied denied) {
            return denied(denied.known());
        }
        if (outcome instanceof Outcome.PreconditionFailed failed) {
            return preconditionFailed(failed.modRevision());
        }
        if (outcome instanceof Outcome.RangeTooLarge range) {
            return Problem.of(
                            Problem.TOO_LARGE,
                            "the range holds more than " + range.keysMax() + " keys; nothing was deleted")
                    .with("limit", range.keysMax());
        }
        if (outcome instanceof Outcome.NotANumber number) {
            return Problem.of(
                    NOT_A_NUMBER,
                    "the value of '" + number.key()
                            + (number.overflows()
                                    ? "' would no longer fit into 64 bits"
                                    : "' is not a whole number in decimal digits that fits into 64 bits")
                            + "; nothing was changed");
        }
        if (outcome instanceof Outcome.AnswerTooLarge answer) {
            return Problem.of(
                            Problem.TOO_LARGE,
                            "a transaction reads at most " + answer.bytesMax()
                                    + " bytes of keys and values; nothing was changed")
                    .with("limit", answer.bytesMax());
        }
        if (outcome instanceof Outcome.LeaseNotFound notFound) {
            return leaseNotFound(notFound.lease());
        }
        if (outcome instanceof Outcome.LockHeld held) {
            return lockHeld(held.fence(), held.value());
        }
        if (outcome instanceof Outcome.FenceLost lost) {
            String holder =
                    lost.holder() == 0 ? "nobody holds the lock" : "the lock is another's, with fence " + lost.holder();
            return Problem.of(FENCE_LOST, holder + "; nothing was changed").with("holder", lost.holder());
        }
        if (outcome instanceof Outcome.LeasesFull full) {
            return Problem.of(
                            Problem.TOO_LARGE,
                            (full.ofKeys()
                                            ? "a lease has at most " + full.max() + " keys"
                                            : "there are at most " + full.max() + " leases")
                                    + "; nothing was changed")
                    .with("limit", full.max());
        }
        if (outcome instanceof Outcome.IdempotencyKeyReused) {
            return Problem.of(
                    IDEMPOTENCY_KEY_REUSED,
                    "this Idempotency-Key was used for a request that asked for something else; nothing was changed");
        }
        if (outcome instanceof Outcome.Invalid invalid) {
            return Problem.badRequest(invalid.reason());
        }
        return null;
    }

    public static Problem leaseNotFound(long lease) {
        return Problem.of(
                LEASE_NOT_FOUND, "there is no lease " + lease + ": it has ended, with all its keys, or never was");
    }

    /** Reports a held lock. {@code holder} is null if the first queue entry is about to be removed. */
    public static Problem lockHeld(Key name, @Nullable Holder holder) {
        return holder == null
                ? Problem.of(LOCK_HELD, "others wait for the lock '" + name + "', too, and were first")
                : lockHeld(holder.fence(), holder.value());
    }

    private static Problem lockHeld(long fence, ByteBuffer value) {
        return Problem.of(LOCK_HELD, "the lock is held with fence " + fence)
                .with("holder", fence)
                .with("value", StandardCharsets.UTF_8.decode(value.duplicate()).toString());
    }

    public static Problem notHeld(Key name) {
        return Problem.of(NOT_HELD, "nobody holds the lock '" + name + "'");
    }

    /** A transfer of leadership was tried; nobody is known to lead instead. */
    public static Problem transferTimedOut(@Nullable NodeId leader) {
        return passing(TRANSFER_TIMEOUT, "no other leader was seen in time; it may still come", leader);
    }

    private static Problem passing(Code code, String detail, @Nullable NodeId leader) {
        return leading(Problem.of(code, detail).thatMayPass(), leader);
    }

    private static Problem leading(Problem problem, @Nullable NodeId leader) {
        return leader == null ? problem : problem.with("leader", leader.toString());
    }
}
