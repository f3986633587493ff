package io.balsa.client.internal.protocol;

import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * An error response in the format {@code application/problem+json} (RFC 9457).
 *
 * @param code the error code, or empty if the body was not a Balsa problem document
 * @param notApplied whether the server states that nothing was applied; otherwise the outcome is unknown
 * @param leader the URL of the server to try instead, or null
 * @param limit the limit that was violated, or -1
 * @param actual the value that violated the limit, or -1
 * @param modRevision the key's actual revision after a failed precondition, or 0 if the key does not exist
 * @param oldest the oldest readable revision, or -1
 */
public record Problem(
        String code,
        String detail,
        boolean retryable,
        boolean notApplied,
        @Nullable String leader,
        long limit,
        long actual,
        long modRevision,
        long oldest) {
    public static final String UNAUTHENTICATED = "unauthenticated";
    public static final String FORBIDDEN = "forbidden";
    public static final String HISTORY_OFF = "history_off";
    /** The client's own code for a watch that cannot bridge a gap. */
    public static final String CHANGES_MISSED = "changes_missed";

    /**
     * Parses a response. Anything but a problem document yields an empty code and an unknown outcome. So does a document
     * with another status than its response, which a proxy has fetched as its error page.
     */
    public static Problem read(HttpTransport.Reply reply) {
        try {
            return Responses.parse(reply.body(), json -> read(json, reply.status()));
        } catch (IOException notJson) {
            return nothing();
        }
    }

    private static Problem read(JsonParser json, int httpStatus) {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            return nothing();
        }
        int status = httpStatus;
        String code = "";
        String detail = "";
        String outcome = "";
        String leader = null;
        boolean retryable = false;
        long limit = -1;
        long actual = -1;
        long modRevision = 0;
        long oldest = -1;
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = json.currentName();
            json.nextToken();
            switch (name) {
                case "status" -> status = json.getValueAsInt();
                case "code" -> code = json.getValueAsString("");
                case "detail" -> detail = json.getValueAsString("");
                case "outcome" -> outcome = json.getValueAsString("");
                case "retryable" -> retryable = json.getValueAsBoolean();
                case "leader" -> leader = json.getValueAsString();
                case "limit" -> limit = json.getValueAsLong();
                case "actual" -> actual = json.getValueAsLong();
                case "modRevision" -> modRevision = json.getValueAsLong();
                case "oldest" -> oldest = json.getValueAsLong();
                default -> json.skipChildren();
            }
        }
        boolean isOtherFormat = outcome.isEmpty() && detail.isEmpty() && !Outcome.isEtcdPort(status, code);
        if (status != httpStatus || isOtherFormat) {
            return nothing();
        }
        return new Problem(
                code, detail, retryable, outcome.equals("not_applied"), leader, limit, actual, modRevision, oldest);
    }

    /** Returns whether the code is an authentication or permission error, which a retry would not fix. */
    public static boolean isDenial(String code) {
        return code.equals(UNAUTHENTICATED) || code.equals(FORBIDDEN);
    }

    /** Returns whether the code rejects a request as malformed or past a limit, by a server or a proxy. */
    public static boolean isInvalid(String code) {
        return switch (code) {
            case "bad_request", "too_large", "uri_too_long", "http_413", "http_414", "http_431" -> true;
            default -> false;
        };
    }

    private static Problem nothing() {
        return new Problem("", "", false, false, null, -1, -1, 0, -1);
    }
}
