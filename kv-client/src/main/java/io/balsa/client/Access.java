package io.balsa.client;

import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.request.AccessCalls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Manages authentication, roles, users and tokens. Once authentication is enabled, all methods except {@link #whoAmI}
 * require {@link ClusterRight#OPERATE}. This class is thread-safe.
 *
 * <pre>{@code
 * Access access = client.access();
 * access.putRole(Role.named("app").with("app/", Right.READ, Right.WRITE));
 * access.putUser("app", List.of("app"));
 * Files.writeString(file, access.newToken("app").secret());           // for ClientBuilder.tokenFile
 *
 * Optional<NewToken> operator = access.enable();                      // store this token securely
 * }</pre>
 */
public final class Access {
    private final Calls calls;

    Access(Calls calls) {
        this.calls = calls;
    }

    /**
     * Enables authentication. Afterwards every client, including this one, needs credentials and permissions.
     *
     * @param options overrides of the client's defaults for this call
     * @return a token for the user {@code operator}, which has all permissions, or empty if authentication was already
     *     enabled
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if authentication may have been enabled without the token being delivered; a
     *     client certificate for {@code operator} still grants access
     */
    public Optional<NewToken> enable(CallOption... options) {
        return calls.await(AccessCalls.enable(resolve(options)));
    }

    /**
     * Disables authentication, after which a server rejects clients on other machines unless it has
     * {@code --allow-unauthenticated}. Roles, users and tokens are kept.
     *
     * @param options overrides of the client's defaults for this call
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public void disable(CallOption... options) {
        calls.await(AccessCalls.disable(resolve(options)));
    }

    /**
     * Reports whether authentication is enabled, and which user this client is authenticated as. No permission is
     * required. The result is the local state of one server, so it needs no leader but can be stale.
     *
     * @param options overrides of the client's defaults for this call
     * @return the authentication status
     * @throws NotAppliedException if the request fails
     */
    public AccessStatus whoAmI(CallOption... options) {
        return calls.await(AccessCalls.status(resolve(options)));
    }

    /**
     * Lists the roles.
     *
     * @param options overrides of the client's defaults for this call
     * @return all roles
     * @throws NotAppliedException if the request fails
     */
    public List<Role> roles(CallOption... options) {
        return calls.await(AccessCalls.roles(resolve(options)));
    }

    /**
     * Creates or replaces a role. Permissions that the new definition omits are revoked.
     *
     * @param role the role with all of its permissions
     * @param options overrides of the client's defaults for this call
     * @return the stored role
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public Role putRole(Role role, CallOption... options) {
        return calls.await(AccessCalls.putRole(role, resolve(options)));
    }

    /**
     * Deletes a role.
     *
     * @param name the role name
     * @param options overrides of the client's defaults for this call
     * @return whether the role existed
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public boolean deleteRole(String name, CallOption... options) {
        return calls.await(AccessCalls.delete("role", "/v1/roles/", name, resolve(options)));
    }

    /**
     * Lists the users.
     *
     * @param options overrides of the client's defaults for this call
     * @return all users
     * @throws NotAppliedException if the request fails
     */
    public List<User> users(CallOption... options) {
        return calls.await(AccessCalls.users(resolve(options)));
    }

    /**
     * Creates a user, or replaces the roles of an existing user. Existing tokens remain valid.
     *
     * @param name the user name
     * @param roles the names of the user's roles
     * @param options overrides of the client's defaults for this call
     * @return the stored user
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public User putUser(String name, List<String> roles, CallOption... options) {
        return calls.await(AccessCalls.putUser(name, roles, resolve(options)));
    }

    /**
     * Deletes a user and revokes all of the user's tokens.
     *
     * @param name the user name
     * @param options overrides of the client's defaults for this call
     * @return whether the user existed
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public boolean deleteUser(String name, CallOption... options) {
        return calls.await(AccessCalls.delete("user", "/v1/users/", name, resolve(options)));
    }

    /**
     * Creates a token that does not expire. A user can have several tokens, so they can be rotated without downtime.
     *
     * @param user the user name
     * @param options overrides of the client's defaults for this call
     * @return the token, whose secret cannot be retrieved again
     * @throws NotAppliedException if the token was not created; the code is {@code user_not_found} if the user does not
     *     exist
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public NewToken newToken(String user, CallOption... options) {
        return calls.await(AccessCalls.newToken(user, "", null, resolve(options)));
    }

    /**
     * Creates a token with a label and an optional expiry.
     *
     * @param user the user name
     * @param label a description of where the token is used, of up to 64 bytes; may be empty
     * @param ttl the token's lifetime, from 1 second to 365 days, or null for no expiry
     * @param options overrides of the client's defaults for this call
     * @return the token, whose secret cannot be retrieved again
     * @throws NotAppliedException if the token was not created, for example because the user does not exist or an older
     *     server does not support labels and expiry
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public NewToken newToken(String user, String label, @Nullable Duration ttl, CallOption... options) {
        return calls.await(AccessCalls.newToken(user, label, ttl, resolve(options)));
    }

    /**
     * Lists a user's tokens, without their secrets.
     *
     * @param user the user name
     * @param options overrides of the client's defaults for this call
     * @return the tokens, oldest first
     * @throws NotAppliedException if the request fails; the code is {@code user_not_found} if the user does not exist
     */
    public List<TokenInfo> tokens(String user, CallOption... options) {
        return calls.await(AccessCalls.tokens(user, resolve(options)));
    }

    /**
     * Revokes a token.
     *
     * @param id the token's ID from {@link User#tokens}, not its secret
     * @param options overrides of the client's defaults for this call
     * @return whether the token existed
     * @throws NotAppliedException if the write was not applied
     * @throws UnknownOutcomeException if the write may have been applied
     */
    public boolean deleteToken(String id, CallOption... options) {
        return calls.await(AccessCalls.delete("token", "/v1/tokens/", id, resolve(options)));
    }

    private CallOptions resolve(CallOption... options) {
        return CallOption.resolve(calls.defaults(), options);
    }
}
