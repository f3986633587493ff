package io.balsa.client.internal.net;

import java.util.HashMap;
import java.util.Map;

/** Adds the {@code Authorization} header to each request. */
public final class TokenTransport implements HttpTransport {
    private final HttpTransport delegate;
    private final TokenSource credentials;

    public TokenTransport(HttpTransport delegate, TokenSource credentials) {
        this.delegate = delegate;
        this.credentials = credentials;
    }

    private Request withToken(Request request) {
        Map<String, String> headers = new HashMap<>(request.headers());
        headers.put("Authorization", "Bearer " + credentials.token());
        return request.withHeaders(headers);
    }

    @Override
    public Exchange open(Endpoint endpoint, Request request) {
        return delegate.open(endpoint, withToken(request));
    }

    @Override
    public Exchange openUrgent(Endpoint endpoint, Request request) {
        return delegate.openUrgent(endpoint, withToken(request));
    }

    @Override
    public Exchange openLongPoll(Endpoint endpoint, Request request) {
        return delegate.openLongPoll(endpoint, withToken(request));
    }

    @Override
    public Stream stream(Endpoint endpoint, Request request) {
        return delegate.stream(endpoint, withToken(request));
    }

    @Override
    public boolean isIoThread(Thread thread) {
        return delegate.isIoThread(thread);
    }

    @Override
    public int inFlight() {
        return delegate.inFlight();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
