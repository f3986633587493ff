package io.balsa.kv;

import java.util.List;

/**
 * A {@link Command} about who may do what. Only an operator may give one, and it takes effect from its own place in the log on. The
 * constructors throw IllegalArgumentException for what no user or role can be.
 */
public sealed interface AccessCommand extends Command {
    int ROLES_MAX = 1_000;
    int USERS_MAX = 10_000;
    int ROLES_OF_USER_MAX = 32;
    int TOKENS_OF_USER_MAX = 16;

    /** Calls the handler's method for this kind of command. */
    <R> R giveTo(AccessHandler<R> handler);

    @Override
    default <R> R giveTo(Command.Handler<R> handler) {
        return handler.onAccess(this);
    }

    @Override
    default boolean grows() {
        return false; // Who may do what can be put right on a full disk, too.
    }

    @Override
    default int version() {
        return 4;
    }

    /** Returns this command without the details of its token, for a cluster that cannot store them yet. */
    default AccessCommand withoutDetails() {
        return this;
    }

    /**
     * From here on everybody must say who he is, or nobody.
     *
     * @param token of the operator, if it was off; {@link Credential#NOBODY}: none
     */
    record Switch(boolean on, Credential token, TokenDetails details) implements AccessCommand {
        public Switch(boolean on, Credential token) {
            this(on, token, TokenDetails.NONE);
        }

        @Override
        public <R> R giveTo(AccessHandler<R> handler) {
            return handler.onSwitch(this);
        }

        @Override
        public int version() {
            return details.version();
        }

        @Override
        public AccessCommand withoutDetails() {
            return new Switch(on, token);
        }
    }

    /** Makes a role, or changes what it may do. */
    record PutRole(Role role) implements AccessCommand {
        @Override
        public <R> R giveTo(AccessHandler<R> handler) {
            return handler.onPutRole(this);
        }

        @Override
        public int version() {
            return role.cluster() == Role.OfCluster.BACKUP ? 5 : 4;
        }
    }

    /** Removes a role that no user has. */
    record DeleteRole(String name) implements AccessCommand {
        public DeleteRole {
            Role.checkName(name);
        }

        @Override
        public <R> R giveTo(AccessHandler<R> handler) {
            return handler.onDeleteRole(this);
        }
    }

    /** Makes a user, or changes which roles he has. */
    record PutUser(String name, List<String> roles) implements AccessCommand {
        public PutUser {
            Role.checkName(name);
            roles.forEach(Role::checkName);
            if (roles.size() > ROLES_OF_USER_MAX) {
                throw new IllegalArgumentException("a user can have at most " + ROLES_OF_USER_MAX + " roles");
            }
            roles = List.copyOf(roles);
        }

        @Override
        public <R> R giveTo(AccessHandler<R> handler) {
            return handler.onPutUser(this);
        }
    }

    /** Removes a user, with his tokens. */
    record DeleteUser(String name) implements AccessCommand {
        public DeleteUser {
            Role.checkName(name);
        }

        @Override
        public <R> R giveTo(AccessHandler<R> handler) {
            return handler.onDeleteUser(this);
        }
    }

    /** From here on whoever has the token is this user. */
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
        public <R> R giveTo(AccessHandler<R> handler) {
            return handler.onPutToken(this);
        }

        @Override
        public int version() {
            return details.version();
        }

        @Override
        public AccessCommand withoutDetails() {
            return new PutToken(token, user);
        }
    }

    /** Nobody is known by it any more; named by its {@link Credential#id}. */
    record DeleteToken(long id) implements AccessCommand {
        @Override
        public <R> R giveTo(AccessHandler<R> handler) {
            return handler.onDeleteToken(this);
        }
    }

    /** One method per kind of command. */
    interface AccessHandler<R> {
        R onSwitch(Switch command);

        R onPutRole(PutRole command);

        R onDeleteRole(DeleteRole command);

        R onPutUser(PutUser command);

        R onDeleteUser(DeleteUser command);

        R onPutToken(PutToken command);

        R onDeleteToken(DeleteToken command);
    }
}
