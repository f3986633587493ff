package io.balsa.port.http.server;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the {@code Cache-Control} header of a response (RFC 9111). Without it, caches may reuse a value or a 404 for
 * as long as they like, which would make linearizable reads stale.
 */
final class CacheControl {
    private static final CharSequence NO_CACHE = HttpHeaders.createOptimized("no-cache");
    /** The value for errors, redirects and streamed responses. */
    static final CharSequence NO_STORE = HttpHeaders.createOptimized("no-store");

    private CacheControl() {}

    /**
     * Returns {@code no-store} for errors and redirects, {@code no-cache} (always revalidate) for reads, and null for
     * successful writes, whose responses are not cached anyway.
     */
    static @Nullable CharSequence of(HttpMethod method, int status) {
        if (status >= 300 && status != 304) {
            return NO_STORE;
        }
        return method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD) ? NO_CACHE : null;
    }
}
