package io.balsa.port.http.support;

import io.balsa.kv.QueryResult;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Problem.Code;
import java.time.Instant;

/** The error responses for revisions that cannot be read or watched. */
public final class HistoryProblems {
    private static final Code COMPACTED = new Code(410, "compacted", "The requested revisions have been compacted");
    private static final Code HISTORY_OFF = new Code(409, "history_off", "History is disabled");
    private static final Code FUTURE_REVISION = new Code(400, "future_revision", "The revision does not exist yet");

    private HistoryProblems() {}

    static Problem of(QueryResult.NoHistory missing) {
        return switch (missing.reason()) {
            case DISABLED -> off();
            case FUTURE -> future(missing.revision());
            case COMPACTED ->
                Problem.of(
                                COMPACTED,
                                "the requested revision is not in the history; the oldest readable revision is "
                                        + missing.oldest())
                        .with("oldest", missing.oldest());
        };
    }

    public static Problem of(QueryResult.TimeUnknown unknown) {
        String detail = unknown.earliestMillis() == 0
                ? "the history has no times; once all servers are upgraded, run 'balsa history on' to record them"
                : "the requested time is not in the history; the earliest time is "
                        + Instant.ofEpochMilli(unknown.earliestMillis());
        return Problem.of(COMPACTED, detail).with("oldest", unknown.oldest());
    }

    public static Problem futureTime(Instant now) {
        return Problem.of(FUTURE_REVISION, "the requested time is in the future; the server's clock shows " + now);
    }

    public static Problem off() {
        return Problem.of(
                HISTORY_OFF,
                "this request needs history, which is off; an operator can turn it on with 'balsa history on' or "
                        + "PUT /v1/history, and changes are recorded from then on");
    }

    static Problem future(long current) {
        return Problem.of(
                        FUTURE_REVISION, "the requested revision is in the future; the current revision is " + current)
                .with("revision", current);
    }

    public static Problem of(QueryResult.Evicted evicted) {
        return Problem.of(
                        COMPACTED,
                        "this server knows only which keys have changed since revision " + evicted.oldest()
                                + "; restart the listing")
                .with("oldest", evicted.oldest());
    }

    /** Reports that a watch cannot start before {@code oldest}. */
    public static Problem watchCompacted(long oldest) {
        return Problem.of(
                        COMPACTED,
                        "some of the requested changes are no longer in the watch history; read the "
                                + "keys again, then watch from the returned revision plus one")
                .with("oldest", oldest);
    }
}
