package io.balsa.kv;

import java.util.List;

/**
 * A {@link Command} that changes users, roles or tokens, or turns authentication on or off. It requires the operate
 * permission and affects all later log entries. The constructors throw IllegalArgumentException for invalid arguments.
 */
public sealed interface AccessCommand extends Command
        permits AccessCommand.SetAuthEnabled,
                AccessCommand.PutRole,
                AccessCommand.DeleteRole,
                AccessCommand.PutUser,
                AccessCommand.DeleteUser,
                AccessCommand.PutToken,
                AccessCommand.DeleteToken,
                AccessEdit {
    int ROLES_MAX = 1_000;
    int USERS_MAX = 10_000;
    int ROLES_PER_USER_MAX = 32;
    int TOKENS_PER_USER_MAX = 16;

    @Override
    default boolean mayGrowState() {
        return false; // Permissions must remain changeable on a full disk.
    }

    @Override
    default boolean mayDeleteKeys() {
        return false;
    }

    @Override
    default int version() {
        return CommandVersions.USERS;
    }

    /**
     * Turns authentication on or off.
     *
     * @param token the operator's new token when turning authentication on; otherwise {@link Credential#ANONYMOUS}
     */
    record SetAuthEnabled(boolean on, Credential token, TokenDetails details) implements AccessCommand {
        public SetAuthEnabled(boolean on, Credential token) {
            this(on, token, TokenDetails.NONE);
        }

        @Override
        public int version() {
            return Math.max(token.version(), details.version());
        }
    }

    /** Creates a role, or replaces its permissions. */
    record PutRole(Role role) implements AccessCommand {
        @Override
        public int version() {
            return role.version();
        }
    }

    /** Removes a role that no user has. */
    record DeleteRole(String name) implements AccessCommand {
        public DeleteRole {
            Role.checkName(name);
        }

        @Override
        public int version() {
            return Role.versionOfName(name);
        }
    }

    /** Creates a user, or replaces the user's roles. */
    record PutUser(String name, List<String> roles) implements AccessCommand {
        public PutUser {
            Role.checkName(name);
            roles.forEach(Role::checkName);
            if (roles.size() > ROLES_PER_USER_MAX) {
                throw new IllegalArgumentException("a user can have at most " + ROLES_PER_USER_MAX + " roles");
            }
            roles = List.copyOf(roles);
        }

        @Override
        public int version() {
            return roles.stream().mapToInt(Role::versionOfName).reduce(Role.versionOfName(name), Math::max);
        }
    }

    /** Removes a user and the user's tokens. */
    record DeleteUser(String name) implements AccessCommand {
        public DeleteUser {
            Role.checkName(name);
        }

        @Override
        public int version() {
            return Role.versionOfName(name);
        }
    }

    /** Adds a token that authenticates as {@code user}. */
    record PutToken(Credential token, String user, TokenDetails details) implements AccessCommand {
        public PutToken(Credential token, String user) {
            this(token, user, TokenDetails.NONE);
        }

        public PutToken {
            Role.checkName(user);
            if (token.kind != Credential.Kind.TOKEN) {
                throw new IllegalArgumentException("the credential must be a token");
            }
        }

        @Override
        public int version() {
            return Math.max(Role.versionOfName(user), details.version());
        }
    }

    /** Removes the token with this {@link Credential#id}. */
    record DeleteToken(long id) implements AccessCommand {}
}
