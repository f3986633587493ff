package io.balsa.port.http.server;

import io.balsa.port.admission.ProxyCredentials;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.nio.charset.Charset;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The request headers that the server uses, with Balsa's rules for them. */
public final class RequestHead {
    static final CharSequence CLUSTER = Headers.of("Raft-Cluster");

    private static final CharSequence AUTHORIZATION = Headers.of("Authorization");
    private static final CharSequence FETCH_SITE = Headers.of("Sec-Fetch-Site");
    private static final CharSequence FORWARD = Headers.of("Raft-Forward");
    private static final CharSequence TOPOLOGY = Headers.of("Raft-Topology");
    private static final CharSequence HEARTBEAT = Headers.of("Watch-Heartbeat");
    private static final CharSequence PAGES = Headers.of("Watch-Pages");
    private static final CharSequence IDEMPOTENCY_KEY = Headers.of("Idempotency-Key");
    private static final CharSequence IDEMPOTENCY_SINCE = Headers.of("Idempotency-Since");
    private static final CharSequence IF_FENCE = Headers.of("If-Fence");
    private static final CharSequence IF_UNMODIFIED_SINCE = Headers.of("If-Unmodified-Since");
    private static final CharSequence LAST_EVENT_ID = Headers.of("Last-Event-ID");

    private static final List<CharSequence> SINGLE =
            List.of(AUTHORIZATION, CLUSTER, HttpHeaders.CONTENT_LENGTH, IDEMPOTENCY_KEY);
    private static final List<CharSequence> RANGES = List.of(Headers.of("Range"), Headers.of("Content-Range"));
    private static final List<CharSequence> METHOD_OVERRIDES = Stream.of(
                    "X-HTTP-Method-Override", "X-HTTP-Method", "X-Method-Override")
            .map(Headers::of)
            .toList();

    private final MultiMap headers;
    private final boolean isHttp10;

    /** Throws {@link Refused} if the headers are invalid. */
    RequestHead(MultiMap headers, boolean isHttp10) {
        this.headers = headers;
        this.isHttp10 = isHttp10;
        checkCounts();
        checkHost();
        checkValues();
    }

    private void checkCounts() {
        int count = 0;
        for (var _ : headers) { // size() counts only different names.
            count++;
        }
        if (count > Limits.HEADERS_MAX) {
            throw new Refused(Problem.of(
                            Problem.HEADERS_TOO_LARGE,
                            "a request can have at most " + Limits.HEADERS_MAX + " headers, not " + count)
                    .with("limit", Limits.HEADERS_MAX)
                    .with("actual", count));
        }
        for (CharSequence name : SINGLE) {
            if (all(name).size() > 1) {
                throw bad("duplicate " + name + " header");
            }
        }
        if (all(IF_FENCE).size() > 1) {
            throw bad("duplicate If-Fence header; a write accepts only one fencing token");
        }
    }

    /** Also rejects characters that make parsers disagree on where the host name ends (RFC 9112, 3.2). */
    private void checkHost() {
        List<String> hosts = all(HttpHeaders.HOST);
        if (hosts.size() > 1 || (hosts.isEmpty() && !isHttp10)) {
            throw bad("a request must have exactly one Host header, not " + hosts.size());
        }
        String host = hosts.isEmpty() ? "" : hosts.getFirst();
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            if (c <= ' ' || c == '/' || c == '?' || c == '#' || c == '@' || c == '\\') {
                throw bad("the Host header must be a host name or an IP address, with an optional port");
            }
        }
    }

    private void checkValues() {
        String coding = joined(HttpHeaders.TRANSFER_ENCODING);
        if (coding != null && !coding.equalsIgnoreCase("chunked")) {
            throw bad("Transfer-Encoding must be chunked, and may appear only once");
        }
        for (String expectation : all(HttpHeaders.EXPECT)) {
            if (!expectation.equalsIgnoreCase("100-continue")) {
                throw bad("the Expect header supports only 100-continue");
            }
        }
        for (String forward : all(FORWARD)) {
            if (!forward.equalsIgnoreCase("true") && !forward.equalsIgnoreCase("false")) {
                throw bad("the Raft-Forward header must be true or false");
            }
        }
        for (String since : all(IDEMPOTENCY_SINCE)) {
            if (!since.matches("[0-9]{1,18}")) {
                throw bad("Idempotency-Since must be a revision number, as returned in the Kv-Revision header");
            }
        }
    }

    public @Nullable String ifMatch() {
        return joined(HttpHeaders.IF_MATCH);
    }

    public @Nullable String ifNoneMatch() {
        return joined(HttpHeaders.IF_NONE_MATCH);
    }

    /** Returns {@code If-Fence}: the lock that the client believes it holds, as {@code NAME=FENCE}. */
    public @Nullable String ifFence() {
        return headers.get(IF_FENCE);
    }

    public @Nullable String idempotencyKey() {
        return headers.get(IDEMPOTENCY_KEY);
    }

    /** Returns a revision that the store had before the first attempt of this write, or -1 if not specified. */
    public long idempotencySince() {
        String since = last(IDEMPOTENCY_SINCE);
        return since == null ? -1 : Long.parseLong(since);
    }

    /** Returns the position at which to resume an interrupted event stream. */
    public @Nullable String lastEventId() {
        return last(LAST_EVENT_ID);
    }

    /** Returns the Authorization header, unless it is meant for a proxy. */
    public @Nullable String authorization() {
        return ProxyCredentials.discard(headers.get(AUTHORIZATION));
    }

    public @Nullable String accept() {
        return joined(HttpHeaders.ACCEPT);
    }

    @Nullable
    String host() {
        return headers.get(HttpHeaders.HOST);
    }

    boolean has(CharSequence name) {
        return headers.contains(name);
    }

    @Nullable
    String origin() {
        return last(HttpHeaders.ORIGIN);
    }

    /** Returns the {@code Sec-Fetch-Site} header that browsers send, such as {@code cross-site}. */
    @Nullable
    String fetchSite() {
        return last(FETCH_SITE);
    }

    public @Nullable String contentType() {
        return last(HttpHeaders.CONTENT_TYPE);
    }

    /** Returns {@code Raft-Cluster}: the UUID of the cluster that the client expects. */
    public @Nullable String cluster() {
        return headers.get(CLUSTER);
    }

    /** Returns whether {@code Raft-Forward} is set, the header form of {@link Route#FORWARD}. */
    public boolean forward() {
        return "true".equalsIgnoreCase(last(FORWARD));
    }

    /** Returns whether {@code Watch-Heartbeat} is set. */
    public boolean wantsHeartbeats() {
        return "true".equalsIgnoreCase(last(HEARTBEAT));
    }

    /** Returns whether {@code Watch-Pages} is set. */
    public boolean wantsPages() {
        return "true".equalsIgnoreCase(last(PAGES));
    }

    /** Returns whether {@code Raft-Topology} is set. */
    public boolean wantsTopology() {
        return "true".equalsIgnoreCase(headers.get(TOPOLOGY));
    }

    /** Returns why a write cannot obey one of the headers, or null if there is no such header. */
    @Nullable
    String unsupportedForWrites() {
        for (CharSequence name : RANGES) {
            if (headers.contains(name)) {
                return name + " is not supported: a write applies to the complete value";
            }
        }
        for (String coding : all(HttpHeaders.CONTENT_ENCODING)) {
            if (!leavesBodyAsItIs(coding)) {
                return "Content-Encoding is not supported: send the body uncompressed,"
                        + " or omit the header to store the compressed bytes";
            }
        }
        return headers.contains(IF_UNMODIFIED_SINCE)
                ? "If-Unmodified-Since is not supported: send If-Match with the key's ETag"
                : null;
    }

    /** Some programs send their character set as {@code Content-Encoding}. */
    private static boolean leavesBodyAsItIs(String coding) {
        return coding.isEmpty() || coding.equalsIgnoreCase("identity") || Charset.forName(coding, null) != null;
    }

    /** Returns whether {@code X-HTTP-Method-Override} or a similar header names a different method. */
    boolean overridesMethod(String method) {
        for (CharSequence name : METHOD_OVERRIDES) {
            String named = last(name);
            if (named != null && !named.equalsIgnoreCase(method)) {
                return true;
            }
        }
        return false;
    }

    boolean expectsContinue() {
        return headers.contains(HttpHeaders.EXPECT) && !isHttp10; // HTTP/1.0 has no 100 Continue (RFC 9110, 10.1.1).
    }

    boolean isChunked() {
        return headers.contains(HttpHeaders.TRANSFER_ENCODING);
    }

    /** Returns the {@code Content-Length}, which the decoder has validated, or -1 if absent. */
    long contentLength() {
        String length = headers.get(HttpHeaders.CONTENT_LENGTH);
        return length == null ? -1 : Long.parseLong(length);
    }

    boolean hasBody() {
        return isChunked() || contentLength() > 0;
    }

    /** Returns whether an unwanted body is small enough to discard, so that the connection can stay open. */
    boolean isBodyDiscardable() {
        return !isChunked() && !expectsContinue() && contentLength() <= Limits.DISCARD_BYTES_MAX;
    }

    private List<String> all(CharSequence name) {
        return headers.getAll(name);
    }

    private @Nullable String last(CharSequence name) {
        List<String> values = all(name);
        return values.isEmpty() ? null : values.getLast();
    }

    private @Nullable String joined(CharSequence name) {
        List<String> values = all(name);
        return values.isEmpty() ? null : String.join(",", values);
    }

    private static Refused bad(String detail) {
        return new Refused(Problem.badRequest(detail));
    }
}
