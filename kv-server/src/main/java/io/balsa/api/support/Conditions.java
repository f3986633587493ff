package io.balsa.api.support;

import io.balsa.http.Problem;
import io.balsa.http.Refused;
import io.balsa.http.RequestHead;
import io.balsa.kv.Precondition;
import io.balsa.raft.MembershipChange;
import org.jspecify.annotations.Nullable;

/**
 * Parses and evaluates the {@code If-Match} and {@code If-None-Match} preconditions (RFC 9110, 13). A read is judged
 * here, once the key was found: a missing key is missing whatever the condition, then comes {@code If-Match}, then
 * {@code If-None-Match}. A write takes its condition along to the state machine, which knows those of
 * {@link Precondition}.
 */
public final class Conditions {
    private static final String IF_MATCH = "If-Match";
    private static final String IF_NONE_MATCH = "If-None-Match";
    private static final String ANY = "*";

    /** No key gets as far: what names it can only fail, and the answer says at which revision the key is. */
    private static final Precondition NEVER = new Precondition.ModRevision(Long.MAX_VALUE);

    private Conditions() {}

    /** Throws {@link Refused} for conditions that nobody can read, before anybody works for the request. */
    public static void check(RequestHead head) {
        check(IF_MATCH, head.ifMatch());
        check(IF_NONE_MATCH, head.ifNoneMatch());
    }

    private static void check(String header, @Nullable String value) {
        if (value != null && !value.equals(ANY)) {
            EntityTags tags = new EntityTags(header, value);
            boolean more = true;
            while (more) {
                more = tags.next();
            }
        }
    }

    /** Whether a read's {@code If-Match} allows for a key at {@code modRevision}, in whatever representation. */
    public static boolean match(@Nullable String ifMatch, long modRevision) {
        return ifMatch == null || ifMatch.equals(ANY) || names(ifMatch, modRevision);
    }

    /** Whether {@code ifMatch} has a strong tag of {@code revision}. */
    static boolean names(String ifMatch, long revision) {
        EntityTags tags = new EntityTags(IF_MATCH, ifMatch);
        boolean found = false;
        while (!found && tags.next()) {
            found = tags.revision() == revision;
        }
        return found;
    }

    /** Whether {@code ifMatch} has a tag of {@code revision}, strong or weak. */
    static boolean namesWeakly(@Nullable String ifMatch, long revision) {
        return ifMatch != null
                && (has(ifMatch, EntityTags.ofJson(revision)) || has(ifMatch, EntityTags.ofBytes(revision)));
    }

    /** Whether a read's {@code If-None-Match} says that the client has what {@code tag} stands for. */
    public static boolean has(@Nullable String ifNoneMatch, String tag) {
        if (ifNoneMatch == null || ifNoneMatch.equals(ANY)) {
            return ifNoneMatch != null;
        }
        EntityTags tags = new EntityTags(IF_NONE_MATCH, ifNoneMatch);
        boolean found = false;
        while (!found && tags.next()) {
            found = tags.isWeakly(tag);
        }
        return found;
    }

    /**
     * The condition of a write. Of several revisions it is the newest: a key never goes back behind one that its client has
     * seen. {@link #namesOthers} tells whether there are more.
     *
     * @throws Refused when there are two conditions, or one that does not fit or is not understood
     */
    public static Precondition ofWrite(RequestHead head, boolean mayCreate) {
        String ifMatch = head.ifMatch();
        String ifNoneMatch = head.ifNoneMatch();
        if (ifMatch != null && ifNoneMatch != null) {
            throw bad("If-Match and If-None-Match cannot be combined");
        }
        if (ifNoneMatch != null) {
            if (!mayCreate) {
                throw bad("this method supports If-Match, but not If-None-Match");
            }
            if (!ifNoneMatch.equals(ANY)) {
                throw bad("If-None-Match must be * (create only) for a write, not '" + ifNoneMatch + "'");
            }
            return Precondition.ABSENT;
        }
        if (ifMatch == null) {
            return Precondition.NONE;
        }
        if (ifMatch.equals(ANY)) {
            return Precondition.PRESENT;
        }
        long newest = ifMatch.equals("0") ? 0 : newest(ifMatch);
        if (newest == 0) {
            throw bad("revision 0 never matches a key"
                    + (mayCreate ? "; to create a key only if it is absent, send If-None-Match: *" : ""));
        }
        return newest == EntityTags.NO_REVISION ? NEVER : new Precondition.ModRevision(newest);
    }

    private static long newest(String ifMatch) {
        EntityTags tags = new EntityTags(IF_MATCH, ifMatch);
        long newest = EntityTags.NO_REVISION;
        while (tags.next()) {
            newest = Math.max(newest, tags.revision());
        }
        return newest;
    }

    /** Whether {@code ifMatch} names a revision beside that of {@code condition}. */
    public static boolean namesOthers(@Nullable String ifMatch, Precondition condition) {
        if (ifMatch == null || ifMatch.indexOf(',') < 0) {
            return false;
        }
        EntityTags tags = new EntityTags(IF_MATCH, ifMatch);
        boolean found = false;
        while (!found && tags.next()) {
            found = tags.revision() != EntityTags.NO_REVISION && !condition.holds(tags.revision());
        }
        return found;
    }

    /**
     * The membership's revision in an {@code If-Match} header, or that any will do.
     *
     * @param now where the membership is as far as is known; counts only where several are named
     */
    public static long membershipRevision(@Nullable String ifMatch, long now) {
        if (ifMatch == null || ifMatch.equals(ANY)) {
            return MembershipChange.ANY_REVISION;
        }
        long newest = newest(ifMatch);
        if (newest == EntityTags.NO_REVISION) {
            throw new Refused(Problems.preconditionFailed(
                    "If-Match does not match the current membership revision " + now + "; nothing was changed", now));
        }
        return names(ifMatch, now) ? now : newest;
    }

    private static Refused bad(String detail) {
        return new Refused(Problem.badRequest(detail));
    }

    /** A write under this condition takes place once at most. */
    public static boolean isRepeatable(Precondition condition) {
        return condition instanceof Precondition.Absent || condition instanceof Precondition.ModRevision;
    }
}
