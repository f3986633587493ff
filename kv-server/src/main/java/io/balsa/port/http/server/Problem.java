package io.balsa.port.http.server;

import io.balsa.port.admission.ExceededLimit;
import io.balsa.port.admission.OverloadException;
import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.admission.ResponseMemory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An error response in the format {@code application/problem+json} (RFC 9457). The codes here are generic HTTP errors;
 * a service adds its own.
 *
 * @param retryable whether retrying the same request is safe and may succeed
 * @param members additional members of the document, in order
 */
public record Problem(Code code, String detail, boolean retryable, List<Member> members) {
    public static final Code BAD_REQUEST = new Code(400, "bad_request", "Invalid request");
    public static final Code CROSS_SITE = new Code(403, "cross_site", "Cross-site request rejected");
    public static final Code NOT_FOUND = new Code(404, "not_found", "Not found");
    public static final Code TOO_LARGE = new Code(413, "too_large", "Limit exceeded");
    public static final Code BUSY = new Code(429, "busy", "The server is overloaded").withRetryAfter();
    public static final Code STOPPING = new Code(503, "stopping", "The server is shutting down").withRetryAfter();

    static final Code METHOD_NOT_ALLOWED = new Code(405, "method_not_allowed", "Method not allowed");
    static final Code URI_TOO_LONG = new Code(414, "uri_too_long", "The request line is too long");
    static final Code HEADERS_TOO_LARGE = new Code(431, "headers_too_large", "The request headers are too large");
    static final Code VERSION_NOT_SUPPORTED = new Code(505, "version_not_supported", "HTTP version not supported");

    private static final Code PROTECTED_MODE = new Code(403, "protected_mode", "The server is in protected mode");
    private static final Code PROTECTED_UNTIL_READY =
            new Code(503, PROTECTED_MODE.text, PROTECTED_MODE.title).withRetryAfter();

    static final Code TOO_MANY_CONNECTIONS =
            new Code(503, "too_many_connections", "Too many connections").withRetryAfter();
    static final Code RESPONSE_DROPPED = new Code(503, "response_dropped", "Insufficient memory for the response")
            .withOutcome(Outcome.UNKNOWN)
            .withRetryAfter();
    private static final Code INTERNAL = new Code(500, "internal", "Internal server error");
    private static final Code INTERNAL_UNKNOWN = INTERNAL.withOutcome(Outcome.UNKNOWN);

    /** The outcome of the requested write. */
    public enum Outcome {
        /** The write was not applied and never will be. */
        NOT_APPLIED("not_applied"),
        /** The write may have been applied, or may be applied later. */
        UNKNOWN("unknown");

        final String text;

        Outcome(String text) {
            this.text = text;
        }
    }

    /**
     * A type of error.
     *
     * @param text its name on the wire
     * @param retryAfter whether the response has a {@code Retry-After} header
     */
    public record Code(int status, String text, String title, Outcome outcome, boolean retryAfter) {
        /** Creates a code with the outcome {@link Outcome#NOT_APPLIED}. */
        public Code(int status, String text, String title) {
            this(status, text, title, Outcome.NOT_APPLIED, false);
        }

        public Code withOutcome(Outcome outcome) {
            return new Code(status, text, title, outcome, retryAfter);
        }

        /** Returns a copy whose responses have a {@code Retry-After} header. */
        public Code withRetryAfter() {
            return new Code(status, text, title, outcome, true);
        }
    }

    /** An additional member of the document. Its value is {@code text}, or {@code number} if that is null. */
    public record Member(String name, @Nullable String text, long number) {}

    public static Problem of(Code code, String detail) {
        return new Problem(code, detail, false, List.of());
    }

    public static Problem badRequest(String detail) {
        return of(BAD_REQUEST, detail);
    }

    static Problem malformed(String reason) {
        return badRequest("malformed HTTP/1.1 request: " + reason);
    }

    /** Returns the error for an exceeded size limit. {@code actual} is negative if the size is unknown. */
    public static Problem tooLarge(String what, long limit, long actual) {
        String sent = actual < 0 ? "" : " (actual size: " + actual + ")";
        Problem problem = of(TOO_LARGE, what + " exceeds the limit of " + limit + " bytes" + sent)
                .with("limit", limit);
        return actual < 0 ? problem : problem.with("actual", actual);
    }

    public static Problem busy(String detail, long limit, long actual) {
        return of(BUSY, detail).asRetryable().with("limit", limit).with("actual", actual);
    }

    static Problem overloaded(OverloadException overload) {
        Problem busy =
                of(BUSY, String.valueOf(overload.getMessage())).asRetryable().with("limit", overload.limit());
        return overload.actual() < 0 ? busy : busy.with("actual", overload.actual());
    }

    /** Returns the error for a read whose response does not fit into {@code memory}. */
    public static Problem responseMemoryExhausted(ResponseMemory memory) {
        return of(BUSY, "response memory is exhausted (limit responseBytes); retry shortly")
                .asRetryable()
                .with("limit", memory.unsentBytesMax());
    }

    /** Returns the error for a write whose response does not fit into {@code memory}. */
    static Problem responseDropped(ResponseMemory memory) {
        return of(
                        RESPONSE_DROPPED,
                        "the request was executed, but response memory is exhausted (limit responseBytes);"
                                + " a retry with the same Idempotency-Key returns its result")
                .with("limit", memory.unsentBytesMax());
    }

    static Problem tooManyConnections(ExceededLimit exceeded) {
        return of(TOO_MANY_CONNECTIONS, exceeded.reason() + "; try another server, or " + exceeded.remedy())
                .asRetryable()
                .with("limit", exceeded.limit());
    }

    static Problem crossSite(String origin) {
        String shown = origin.length() > 200 ? origin.substring(0, 200) + "…" : origin;
        return of(
                CROSS_SITE,
                "cross-site write from " + shown + " rejected; if this is your page, send"
                        + " Content-Type: application/json and serve the page and this API from the same origin");
    }

    static Problem protectedMode(ProtectedMode.Rejection rejection, @Nullable String host) {
        return rejection == ProtectedMode.Rejection.NOT_READY
                ? of(PROTECTED_UNTIL_READY, rejection.message(host)).asRetryable()
                : of(PROTECTED_MODE, rejection.message(host));
    }

    public static Problem stopping() {
        return of(STOPPING, "this server is shutting down; try another server").asRetryable();
    }

    /** Returns the error for an unexpected failure, which was logged under {@code id}. */
    static Problem internal(String id, boolean mayBeApplied) {
        return of(
                mayBeApplied ? INTERNAL_UNKNOWN : INTERNAL, "unexpected server error; search the server log for " + id);
    }

    public Problem asRetryable() {
        return new Problem(code, detail, true, members);
    }

    public Problem with(String name, long number) {
        return with(new Member(name, null, number));
    }

    public Problem with(String name, String text) {
        return with(new Member(name, text, 0));
    }

    private Problem with(Member member) {
        List<Member> more = new ArrayList<>(members);
        more.add(member);
        return new Problem(code, detail, retryable, more);
    }

    void writeTo(JsonBuffer json) {
        json.beginObject();
        fieldsTo(json);
        json.endObject();
    }

    /** Writes the members of the document into an object that is already open. */
    public void fieldsTo(JsonBuffer json) {
        json.field("type", "urn:balsa:problem:" + code.text);
        json.field("title", code.title);
        json.field("status", code.status);
        json.field("detail", detail);
        json.field("code", code.text);
        json.field("retryable", retryable);
        json.field("outcome", code.outcome.text);
        for (Member member : members) {
            if (member.text == null) {
                json.field(member.name, member.number);
            } else {
                json.field(member.name, member.text);
            }
        }
    }
}
