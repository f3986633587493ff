package io.balsa.port.http.support;

import io.balsa.node.Consistency;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Parameters;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import java.nio.ByteBuffer;

/** The query parameters that several endpoints share. */
public final class CommonParameters {
    public static final Parameter TIMEOUT = new Parameter("timeout");
    public static final Parameter CONSISTENCY = new Parameter("consistency");
    /** The maximum number of items in a page. */
    public static final Parameter LIMIT = new Parameter("limit");

    public static final long TIMEOUT_MILLIS_DEFAULT = 5_000;
    public static final long TIMEOUT_MILLIS_MAX = 60_000;

    private CommonParameters() {}

    public static long timeoutMillis(Parameters parameters) {
        return parameters.millis(TIMEOUT, TIMEOUT_MILLIS_DEFAULT, TIMEOUT_MILLIS_MAX);
    }

    public static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }

    public static Consistency consistency(Parameters parameters) {
        String word = parameters.word(CONSISTENCY);
        if (word == null) {
            return Consistency.LINEARIZABLE;
        }
        return switch (word) {
            case "linearizable" -> Consistency.LINEARIZABLE;
            case "lease" -> Consistency.LEASE;
            case "stale" -> Consistency.STALE;
            default ->
                throw new Refused(Problem.badRequest(
                        "the parameter 'consistency' must be linearizable, lease or stale, not '" + word + "'"));
        };
    }
}
