package io.balsa.port.http.support;

import io.balsa.kv.Precondition;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.RequestHead;
import io.balsa.raft.MembershipChange;
import org.jspecify.annotations.Nullable;

/**
 * Parses and evaluates the {@code If-Match} and {@code If-None-Match} preconditions (RFC 9110, 13). For a read they are
 * evaluated here, in that order, and only if the key exists. For a write they become a {@link Precondition}, which the
 * state machine evaluates.
 */
public final class Conditions {
    private static final String IF_MATCH = "If-Match";
    private static final String IF_NONE_MATCH = "If-None-Match";
    private static final String ANY = "*";

    /** A precondition that never holds. The write fails, and its response reports the key's actual revision. */
    private static final Precondition NEVER = new Precondition.ModRevision(Long.MAX_VALUE);

    private Conditions() {}

    /** Throws {@link Refused} for a malformed condition, before any work is done for the request. */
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

    /**
     * Returns whether the {@code If-Match} header is absent or matches {@code modRevision}. A key's JSON form and its
     * raw value have different entity tags, and either one matches.
     */
    public static boolean match(@Nullable String ifMatch, long modRevision) {
        return ifMatch == null || ifMatch.equals(ANY) || hasStrongTag(ifMatch, modRevision);
    }

    /** Returns whether {@code ifMatch} has a strong tag for {@code revision}. */
    static boolean hasStrongTag(String ifMatch, long revision) {
        EntityTags tags = new EntityTags(IF_MATCH, ifMatch);
        boolean found = false;
        while (!found && tags.next()) {
            found = tags.revision() == revision;
        }
        return found;
    }

    /** Returns whether {@code ifMatch} has a strong or weak tag for {@code revision}. */
    static boolean hasTagWeakly(@Nullable String ifMatch, long revision) {
        return ifMatch != null
                && (has(ifMatch, EntityTags.ofJson(revision)) || has(ifMatch, EntityTags.ofBytes(revision)));
    }

    /** Returns whether {@code If-None-Match} matches {@code tag}, which means that the client's copy is current. */
    public static boolean has(@Nullable String ifNoneMatch, String tag) {
        if (ifNoneMatch == null || ifNoneMatch.equals(ANY)) {
            return ifNoneMatch != null;
        }
        EntityTags tags = new EntityTags(IF_NONE_MATCH, ifNoneMatch);
        boolean found = false;
        while (!found && tags.next()) {
            found = tags.matchesWeakly(tag);
        }
        return found;
    }

    /**
     * Returns the precondition of a write. If {@code If-Match} lists several revisions, only the newest is used: a
     * key's revision never decreases, so the older ones can no longer match. See also {@link #listsOtherRevisions}.
     *
     * @throws Refused if {@code If-Match} and {@code If-None-Match} are both present, or one is malformed or not
     *     supported for this write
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

    /** Returns whether {@code ifMatch} lists a revision other than that of {@code condition}. */
    public static boolean listsOtherRevisions(@Nullable String ifMatch, Precondition condition) {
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
     * Returns the membership revision that {@code If-Match} expects, or {@link MembershipChange#ANY_REVISION}.
     *
     * @param now the latest known membership revision, which is preferred if the header lists several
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
        return hasStrongTag(ifMatch, now) ? now : newest;
    }

    private static Refused bad(String detail) {
        return new Refused(Problem.badRequest(detail));
    }

    /** Returns whether a write with this condition is safe to retry, because it applies at most once. */
    public static boolean isIdempotent(Precondition condition) {
        return condition instanceof Precondition.Absent || condition instanceof Precondition.ModRevision;
    }
}
