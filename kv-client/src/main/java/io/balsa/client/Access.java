package io.balsa.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Who may do what. It changes roles, users and their tokens, for which {@link ClusterRight#OPERATE} is needed once access is controlled.
 * Thread-safe, and asks nothing until it is used.
 *
 * <pre>{@code
 * Access access = client.access();
 * access.putRole(Role.named("app").with("app/", Right.READ, Right.WRITE));
 * access.putUser("app", List.of("app"));
 * Files.writeString(file, access.newToken("app").secret());           // for ClientBuilder.tokenFile
 *
 * Optional<NewToken> operator = access.enable();                      // keep it: from now on nobody else may do everything
 * }</pre>
 */
public final class Access {
    private final Calls calls;

    Access(Calls calls) {
        this.calls = calls;
    }

    /**
     * From now on everybody needs a right for what he does, also this client.
     *
     * @return a token of the user {@code operator}, who may do everything; empty when access was controlled before. After an {@link
     *     UnknownOutcomeException} nobody may have it: a client certificate for {@code operator} does as well
     */
    public Optional<NewToken> enable(CallOption... options) {
        return calls.await(AccessCalls.enable(calls.options(options)));
    }

    /** From now on everybody may do everything. Roles, users and tokens stay. */
    public void disable(CallOption... options) {
        calls.await(AccessCalls.disable(calls.options(options)));
    }

    /** Everybody may ask this. */
    public AccessStatus whoAmI(CallOption... options) {
        return calls.await(AccessCalls.status(calls.options(options)));
    }

    public List<Role> roles(CallOption... options) {
        return calls.await(AccessCalls.roles(calls.options(options)));
    }

    /** Makes the role, or replaces it: what {@code role} does not allow is not allowed any more. */
    public Role putRole(Role role, CallOption... options) {
        return calls.await(AccessCalls.putRole(role, calls.options(options)));
    }

    /** False when there was none. */
    public boolean deleteRole(String name, CallOption... options) {
        return calls.await(AccessCalls.delete("role", "/v1/roles/", name, calls.options(options)));
    }

    public List<User> users(CallOption... options) {
        return calls.await(AccessCalls.users(calls.options(options)));
    }

    /** Makes the user, or replaces the roles of one that exists; its tokens stay. */
    public User putUser(String name, List<String> roles, CallOption... options) {
        return calls.await(AccessCalls.putUser(name, roles, calls.options(options)));
    }

    /** With all tokens; false when there was none. */
    public boolean deleteUser(String name, CallOption... options) {
        return calls.await(AccessCalls.delete("user", "/v1/users/", name, calls.options(options)));
    }

    /**
     * Makes a token for a user, who may have some at a time: so one can be replaced while both work. {@link NotAppliedException} with {@code
     * user_not_found} when there is no such user.
     */
    public NewToken newToken(String user, CallOption... options) {
        return calls.await(AccessCalls.newToken(user, "", null, calls.options(options)));
    }

    /**
     * Creates a token with a label and an optional expiry.
     *
     * @param label up to 64 bytes that say where the token is used; may be empty
     * @param ttl from 1 s to 365 days; null: it does not expire
     * @return the token, which the servers do not show again
     * @throws NotAppliedException if the user does not exist, or a server is too old for labels and expiry
     */
    public NewToken newToken(String user, String label, @Nullable Duration ttl, CallOption... options) {
        return calls.await(AccessCalls.newToken(user, label, ttl, calls.options(options)));
    }

    /**
     * Returns a user's tokens, oldest first.
     *
     * @throws NotAppliedException with {@code user_not_found} if the user does not exist
     */
    public List<TokenInfo> tokens(String user, CallOption... options) {
        return calls.await(AccessCalls.tokens(user, calls.options(options)));
    }

    /**
     * Revokes a token; false when there was none.
     *
     * @param id as {@link User#tokens} has it, not the token itself
     */
    public boolean deleteToken(String id, CallOption... options) {
        return calls.await(AccessCalls.delete("token", "/v1/tokens/", id, calls.options(options)));
    }
}
