package io.balsa.client;

import java.util.List;
import java.util.Objects;

/**
 * A user account.
 *
 * @param name the user name
 * @param roles the names of the user's roles
 * @param tokens the IDs of the user's tokens, for use with {@link Access#deleteToken}
 */
public record User(String name, List<String> roles, List<String> tokens) {
    /**
     * Creates an instance from its components.
     *
     * @param name the user name
     * @param roles the names of the user's roles
     * @param tokens the IDs of the user's tokens, for use with {@link Access#deleteToken}
     */
    public User {
        Objects.requireNonNull(name, "name is null");
        roles = List.copyOf(roles);
        tokens = List.copyOf(tokens);
    }
}
