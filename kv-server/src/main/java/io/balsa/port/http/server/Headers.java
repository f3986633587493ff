package io.balsa.port.http.server;

import io.vertx.core.http.HttpHeaders;

/** Pre-encoded names and values of common response headers. */
public final class Headers {
    public static final CharSequence ETAG = HttpHeaders.ETAG;
    public static final CharSequence LOCATION = HttpHeaders.LOCATION;

    public static final CharSequence JSON = of("application/json");
    public static final CharSequence TEXT = of("text/plain; charset=utf-8");
    public static final CharSequence OCTETS = of("application/octet-stream");

    static final CharSequence PROBLEM_JSON = of("application/problem+json");
    static final CharSequence ACCEPT = of("Accept");
    static final CharSequence ALLOW = of("Allow");
    static final CharSequence CACHE_CONTROL = of("Cache-Control");
    static final CharSequence DATE = of("Date");
    static final CharSequence RETRY_AFTER = of("Retry-After");
    static final CharSequence ONE = of("1");

    private Headers() {}

    public static CharSequence of(String text) {
        return HttpHeaders.createOptimized(text);
    }
}
