package io.balsa.http;

import io.netty.handler.codec.http.HttpMethod;
import io.vertx.core.http.HttpHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the {@code Cache-Control} header of a response (RFC 9111). Without a word from the server they may keep what
 * was read, and that a key is missing, for as long as they see fit: a linearizable read would be as old as they like.
 */
final class CacheControl {
    private static final CharSequence NO_CACHE = HttpHeaders.createOptimized("no-cache");
    /** Of what is not one answer to one question: a stream. */
    static final CharSequence NO_STORE = HttpHeaders.createOptimized("no-store");

    private CacheControl() {}

    /**
     * The value of {@code Cache-Control}: what was read may be kept, but is asked for again each time; an error is not kept. Null
     * for a write that took place, whose answer no cache keeps anyway.
     */
    static @Nullable CharSequence of(HttpMethod method, int status) {
        if (status >= 300 && status != 304) {
            return NO_STORE;
        }
        return method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD) ? NO_CACHE : null;
    }
}
