package io.balsa.client.internal.net;

import java.util.List;

/**
 * Decides which addresses the client may use without TLS. A server can name any address as the leader's, so what was meant for {@code https}
 * must not follow it into plain text.
 *
 * @param given what the client was given
 * @param hasToken which is a secret
 */
public record PlaintextPolicy(List<Endpoint> given, boolean hasToken) {
    /** Why nothing is sent to {@code plain}; empty: it may be. */
    String objection(Endpoint plain) {
        if (given.stream().noneMatch(Endpoint::isTls)) {
            return "";
        }
        if (given.stream().allMatch(Endpoint::isTls)) {
            return "plain HTTP is not allowed because all configured endpoints use https://";
        }
        return hasToken && !given.contains(plain)
                ? "the client sends its token over plain HTTP only to configured endpoints"
                : "";
    }
}
