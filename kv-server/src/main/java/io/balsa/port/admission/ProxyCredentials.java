package io.balsa.port.admission;

import org.jspecify.annotations.Nullable;

/** Discards Basic credentials, which are meant for a proxy that has passed them on. */
public final class ProxyCredentials {
    private static final String BASIC = "Basic ";

    private ProxyCredentials() {}

    /** Returns the value of an Authorization header, or null if it is absent or has the Basic scheme. */
    public static @Nullable String discard(@Nullable String authorization) {
        return authorization == null || authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())
                ? null
                : authorization;
    }
}
