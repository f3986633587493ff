package io.balsa.http;

import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The headers that every response has, whatever its route. */
final class ResponseHead {
    private ResponseHead() {}

    /**
     * Adds them to {@code headers}, and returns the response's HTTP version.
     *
     * @param closes whether the connection closes after this response
     */
    static HttpVersion complete(
            MultiMap headers,
            Dispatcher dispatcher,
            HttpRequest request,
            @Nullable CharSequence cacheControl,
            boolean closes) {
        List<CharSequence> common = dispatcher.routes.commonHeaders();
        for (int i = 0; i < common.size(); i += 2) {
            headers.set(common.get(i), common.get(i + 1));
        }
        headers.set(Headers.DATE, dispatcher.texts.date());
        if (cacheControl != null) {
            headers.set(Headers.CACHE_CONTROL, cacheControl);
        }
        boolean old = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        if (closes) {
            headers.set(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        } else if (old) {
            headers.set(HttpHeaders.CONNECTION, HttpHeaders.KEEP_ALIVE);
        }
        return old ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1;
    }
}
