package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The authentication status of the cluster and of the calling client.
 *
 * @param enabled whether authentication is enabled
 * @param user the authenticated user, or null if the client is anonymous
 * @param roles the names of the user's roles
 */
public record AccessStatus(boolean enabled, @Nullable String user, List<String> roles) {
    /**
     * Creates an instance from its components.
     *
     * @param enabled whether authentication is enabled
     * @param user the authenticated user, or null if the client is anonymous
     * @param roles the names of the user's roles
     */
    public AccessStatus {
        roles = List.copyOf(roles);
    }
}
