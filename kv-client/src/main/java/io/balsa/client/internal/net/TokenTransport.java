package io.balsa.client.internal.net;

import java.util.HashMap;
import java.util.Map;

/** Adds the {@code Authorization} header to each request. */
public final class TokenTransport implements HttpTransport {
    private final HttpTransport below;
    private final TokenSource credentials;

    public TokenTransport(HttpTransport below, TokenSource credentials) {
        this.below = below;
        this.credentials = credentials;
    }

    private Request signed(Request request) {
        Map<String, String> headers = new HashMap<>(request.headers());
        headers.put("Authorization", "Bearer " + credentials.token());
        return new Request(request.method(), request.target(), headers, request.body());
    }

    @Override
    public Exchange open(Endpoint endpoint, Request request) {
        return below.open(endpoint, signed(request));
    }

    @Override
    public Exchange openOwn(Endpoint endpoint, Request request) {
        return below.openOwn(endpoint, signed(request));
    }

    @Override
    public Exchange openUrgent(Endpoint endpoint, Request request) {
        return below.openUrgent(endpoint, signed(request));
    }

    @Override
    public Stream stream(Endpoint endpoint, Request request) {
        return below.stream(endpoint, signed(request));
    }

    @Override
    public boolean answersOn(Thread thread) {
        return below.answersOn(thread);
    }

    @Override
    public void close() {
        below.close();
    }
}
