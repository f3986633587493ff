package io.balsa.http;

import io.balsa.admission.ProxyCredentials;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The request headers that the server uses, parsed and validated in one pass. */
public final class RequestHead {
    /** Values of {@code Content-Encoding} that leave the body as it is. Some programs send their character set there. */
    private static final Set<String> NO_CODING = Set.of("", "identity", "utf-8");

    private @Nullable String ifMatch;
    private @Nullable String ifNoneMatch;
    private @Nullable String ifFence;
    private @Nullable String idempotencyKey;
    private long idempotencySince = -1;
    private @Nullable String lastEventId;
    private @Nullable String authorization;
    private @Nullable String accept;
    private @Nullable String host;
    private @Nullable String origin;
    private @Nullable String fetchSite;
    private @Nullable String contentType;
    private @Nullable String cluster;
    private boolean expectsContinue;
    private @Nullable String unsupportedForWrites;
    private @Nullable String methodOverride;
    private boolean forward;
    private boolean wantsHeartbeats;
    private boolean chunked;
    private long contentLength = -1;
    private int hosts;

    private RequestHead() {}

    /** Parses the headers. Throws {@link Refused} if they are invalid. */
    static RequestHead of(HttpRequest request) {
        RequestHead head = new RequestHead();
        int count = 0;
        for (Map.Entry<String, String> header : request.headers()) {
            count++;
            head.parseHeader(header.getKey(), header.getValue());
        }
        if (count > Limits.HEADERS_MAX) {
            throw new Refused(Problem.of(
                            Problem.HEADERS_TOO_LARGE,
                            "a request can have at most " + Limits.HEADERS_MAX + " headers, not " + count)
                    .with("limit", Limits.HEADERS_MAX)
                    .with("actual", count));
        }
        boolean isHttp10 = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        if (head.hosts > 1 || (head.hosts == 0 && !isHttp10)) {
            throw bad("a request must have exactly one Host header, not " + head.hosts);
        }
        head.expectsContinue &= !isHttp10; // HTTP/1.0 has no 100 Continue (RFC 9110, 10.1.1).
        return head;
    }

    public @Nullable String ifMatch() {
        return ifMatch;
    }

    public @Nullable String ifNoneMatch() {
        return ifNoneMatch;
    }

    /** Returns {@code If-Fence}: the lock that the client believes it holds, as {@code NAME=FENCE}. */
    public @Nullable String ifFence() {
        return ifFence;
    }

    public @Nullable String idempotencyKey() {
        return idempotencyKey;
    }

    /** Returns a revision that the store had before the first attempt of this write, or -1 if not specified. */
    public long idempotencySince() {
        return idempotencySince;
    }

    /** Returns the position at which to resume an interrupted event stream. */
    public @Nullable String lastEventId() {
        return lastEventId;
    }

    /** Returns the Authorization header, unless it is meant for a proxy. */
    public @Nullable String authorization() {
        return ProxyCredentials.discard(authorization);
    }

    public @Nullable String accept() {
        return accept;
    }

    @Nullable
    String host() {
        return host;
    }

    @Nullable
    String origin() {
        return origin;
    }

    /** Returns the {@code Sec-Fetch-Site} header that browsers send, such as {@code cross-site}. */
    @Nullable
    String fetchSite() {
        return fetchSite;
    }

    public @Nullable String contentType() {
        return contentType;
    }

    /** Returns {@code Raft-Cluster}: the UUID of the cluster that the client expects. */
    public @Nullable String cluster() {
        return cluster;
    }

    /** Returns whether {@code Raft-Forward} is set, the header form of {@link Route#FORWARD}. */
    public boolean forward() {
        return forward;
    }

    /** Returns whether {@code Watch-Heartbeat} is set. */
    public boolean wantsHeartbeats() {
        return wantsHeartbeats;
    }

    /** Returns why a write cannot obey one of the headers, or null if there is no such header. */
    @Nullable
    String unsupportedForWrites() {
        return unsupportedForWrites;
    }

    /** Returns the method that {@code X-HTTP-Method-Override} or a similar header names. */
    @Nullable
    String methodOverride() {
        return methodOverride;
    }

    boolean expectsContinue() {
        return expectsContinue;
    }

    boolean isChunked() {
        return chunked;
    }

    /** Returns the {@code Content-Length}, or -1 if absent. */
    long contentLength() {
        return contentLength;
    }

    boolean hasBody() {
        return chunked || contentLength > 0;
    }

    /** Returns whether an unwanted body is small enough to discard, so that the connection can stay open. */
    boolean isBodyDiscardable() {
        return !chunked && !expectsContinue && contentLength <= Limits.DISCARD_BYTES_MAX;
    }

    /** Parses one header. Switching on the name's length avoids most string comparisons. */
    private void parseHeader(String name, String value) {
        switch (name.length()) {
            case 4 -> {
                if (name.equalsIgnoreCase("Host")) {
                    hosts++;
                    host = value;
                    checkHost(value);
                }
            }
            case 6 -> {
                if (name.equalsIgnoreCase("Accept")) {
                    accept = accept == null ? value : accept + "," + value;
                } else if (name.equalsIgnoreCase("Expect")) {
                    expect(value);
                } else if (name.equalsIgnoreCase("Origin")) {
                    origin = value;
                }
            }
            case 8 -> parseConditionalHeader(name, value);
            case 12 -> parseHeaderOfLength12(name, value);
            case 13 -> parseHeaderOfLength13(name, value);
            case 14 -> {
                if (name.equalsIgnoreCase("Content-Length")) {
                    contentLength = length(value);
                } else if (name.equalsIgnoreCase("Sec-Fetch-Site")) {
                    fetchSite = value;
                }
            }
            case 15 -> {
                if (name.equalsIgnoreCase("Idempotency-Key")) {
                    if (idempotencyKey != null) {
                        throw bad("duplicate Idempotency-Key header");
                    }
                    idempotencyKey = value;
                } else if (name.equalsIgnoreCase("Watch-Heartbeat")) {
                    wantsHeartbeats = value.equalsIgnoreCase("true");
                }
            }
            case 17 -> {
                if (name.equalsIgnoreCase("Transfer-Encoding")) {
                    transferEncoding(value);
                } else if (name.equalsIgnoreCase("Idempotency-Since")) {
                    idempotencySince = revision(value);
                } else {
                    parseUnsupportedHeader(name, value);
                }
            }
            case 5, 16, 19, 22 -> parseUnsupportedHeader(name, value);
            default -> {}
        }
    }

    /** Rejects characters that make parsers disagree on where the host name ends (RFC 9112, 3.2). */
    private static void checkHost(String host) {
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            if (c <= ' ' || c == '/' || c == '?' || c == '#' || c == '@' || c == '\\') {
                throw bad("the Host header must be a host name or an IP address, with an optional port");
            }
        }
    }

    private void parseHeaderOfLength12(String name, String value) {
        if (name.equalsIgnoreCase("Content-Type")) {
            contentType = value;
        } else if (name.equalsIgnoreCase("Raft-Cluster")) {
            if (cluster != null) {
                throw bad("duplicate Raft-Cluster header");
            }
            cluster = value;
        } else if (name.equalsIgnoreCase("Raft-Forward")) {
            forward = value.equalsIgnoreCase("true");
            if (!forward && !value.equalsIgnoreCase("false")) {
                throw bad("the Raft-Forward header must be true or false");
            }
        }
    }

    private void parseHeaderOfLength13(String name, String value) {
        if (name.equalsIgnoreCase("If-None-Match")) {
            ifNoneMatch = ifNoneMatch == null ? value : ifNoneMatch + "," + value;
        } else if (name.equalsIgnoreCase("Authorization")) {
            if (authorization != null) {
                throw bad("duplicate Authorization header");
            }
            authorization = value;
        } else if (name.equalsIgnoreCase("Last-Event-ID")) {
            lastEventId = value;
        } else {
            parseUnsupportedHeader(name, value);
        }
    }

    /** Records a header that the server does not obey, and must therefore reject where it matters. */
    private void parseUnsupportedHeader(String name, String value) {
        switch (name.toLowerCase(Locale.ROOT)) {
            case "range", "content-range" ->
                unsupportedForWrites = name + " is not supported: a write applies to the complete value";
            case "content-encoding" -> {
                if (!NO_CODING.contains(value.toLowerCase(Locale.ROOT))) {
                    unsupportedForWrites = "Content-Encoding is not supported: send the body uncompressed,"
                            + " or omit the header to store the compressed bytes";
                }
            }
            case "if-unmodified-since" ->
                unsupportedForWrites = "If-Unmodified-Since is not supported: send If-Match with the key's ETag";
            case "x-http-method-override", "x-http-method", "x-method-override" -> methodOverride = value;
            default -> {}
        }
    }

    private void parseConditionalHeader(String name, String value) {
        if (name.equalsIgnoreCase("If-Match")) {
            ifMatch = ifMatch == null ? value : ifMatch + "," + value;
        } else if (name.equalsIgnoreCase("If-Fence")) {
            if (ifFence != null) {
                throw bad("duplicate If-Fence header; a write accepts only one fencing token");
            }
            ifFence = value;
        }
    }

    private void expect(String value) {
        if (!value.equalsIgnoreCase("100-continue")) {
            throw bad("the Expect header supports only 100-continue");
        }
        expectsContinue = true;
    }

    private void transferEncoding(String value) {
        if (chunked || !value.equalsIgnoreCase("chunked")) {
            throw bad("Transfer-Encoding must be chunked, and may appear only once");
        }
        chunked = true;
    }

    private static long length(String value) {
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException notANumber) {
            throw bad("Content-Length must be a number");
        }
    }

    private static long revision(String value) {
        if (!value.matches("[0-9]{1,18}")) {
            throw bad("Idempotency-Since must be a revision number, as returned in the Kv-Revision header");
        }
        return Long.parseLong(value);
    }

    private static Refused bad(String detail) {
        return new Refused(Problem.badRequest(detail));
    }
}
