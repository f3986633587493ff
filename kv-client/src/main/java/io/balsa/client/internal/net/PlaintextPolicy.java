package io.balsa.client.internal.net;

import java.util.List;

/**
 * Decides which addresses the client may use without TLS. A server can name any address as the leader's, so a redirect
 * must not downgrade an {@code https} client to plain HTTP.
 *
 * @param configured the configured endpoints
 * @param hasToken whether requests carry an authentication token
 * @param areDefaults whether the endpoints are the defaults of {@code balsa} and the Spring Boot starter
 */
public record PlaintextPolicy(List<Endpoint> configured, boolean hasToken, boolean areDefaults) {
    public static final String DEFAULT_ENDPOINTS = "http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083";

    public PlaintextPolicy(List<Endpoint> configured, boolean hasToken) {
        this(
                configured,
                hasToken,
                configured.stream().map(Endpoint::url).toList().equals(List.of(DEFAULT_ENDPOINTS.split(",", -1))));
    }

    /**
     * Returns whether {@code plain} gets the token only after it has responded like a Balsa server. Nobody has chosen
     * the default endpoints, and other programs often listen on their ports.
     */
    boolean needsVerification(Endpoint plain) {
        return hasToken && areDefaults && configured.contains(plain);
    }

    /** Returns the reason why {@code plain} must not be used, or an empty string if it may be. */
    String denialReason(Endpoint plain) {
        if (configured.stream().noneMatch(Endpoint::isTls)) {
            return "";
        }
        if (configured.stream().allMatch(Endpoint::isTls)) {
            return "plain HTTP is not allowed because all configured endpoints use https://";
        }
        return hasToken && !configured.contains(plain)
                ? "the client sends its token over plain HTTP only to configured endpoints"
                : "";
    }
}
