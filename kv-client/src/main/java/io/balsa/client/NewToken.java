package io.balsa.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A newly created authentication token. Its secret cannot be retrieved again.
 *
 * @param user the user who owns the token
 * @param id the ID for revoking the token, or null if it must be looked up with {@link Access#users}
 * @param secret the value to pass to {@link ClientBuilder#token}
 */
public record NewToken(String user, @Nullable String id, String secret) {
    /**
     * Creates an instance from its components.
     *
     * @param user the user who owns the token
     * @param id the ID for revoking the token, or null if it must be looked up with {@link Access#users}
     * @param secret the value to pass to {@link ClientBuilder#token}
     */
    public NewToken {
        Objects.requireNonNull(user, "user is null");
        Objects.requireNonNull(secret, "secret is null");
    }

    /** {@return a description that omits the secret} */
    @Override
    public String toString() {
        return "token" + (id == null ? "" : " " + id) + " of " + user;
    }
}
