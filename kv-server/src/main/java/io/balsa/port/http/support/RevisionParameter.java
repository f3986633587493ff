package io.balsa.port.http.support;

import io.balsa.kv.Query;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Parameters;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import java.util.regex.Pattern;

/** Parses {@code ?revision=57} and {@code ?revision=now}, which read from history. */
public final class RevisionParameter {
    public static final Parameter REVISION = new Parameter("revision");

    /** Means that no revision was requested: the read uses the current state and needs no history. */
    public static final long ABSENT = Long.MIN_VALUE;

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    private RevisionParameter() {}

    /** Returns the revision, {@link Query.At#NOW} or {@link #ABSENT}. Throws {@link Refused} for a malformed value. */
    public static long of(Parameters parameters) {
        String text = parameters.word(REVISION);
        if (text == null) {
            return ABSENT;
        }
        if (text.equals("now")) {
            return Query.At.NOW;
        }
        if (!NUMBER.matcher(text).matches()) {
            throw new Refused(Problem.badRequest(
                    "the parameter 'revision' must be a revision number or 'now', not '" + text + "'"));
        }
        return Long.parseLong(text);
    }

    /** Returns {@code query} as of a revision that {@link #of} returned. */
    public static Query at(long revision, Query query) {
        return revision == ABSENT ? query : new Query.At(revision, query);
    }
}
