package io.balsa.kv;

import org.jspecify.annotations.Nullable;

/**
 * An {@link AccessCommand} that changes one aspect of a user or role, as etcd's API does. Concurrent edits do not overwrite each other.
 * The result is {@code NOTHING} if the user or role to add exists, or if there is nothing to revoke.
 */
public sealed interface AccessEdit extends AccessCommand {
    /** The name of etcd's administrator and of that user's role. The role is created with all permissions. */
    String ROOT = "root";

    @Override
    default int version() {
        return CommandVersions.ACCESS_EDITS;
    }

    /** Creates a user without roles. */
    record AddUser(String name, @Nullable Password password) implements AccessEdit {
        public AddUser {
            Role.checkName(name);
        }
    }

    /** Replaces a user's password, or removes it. Other tokens stay valid. */
    record SetPassword(String user, @Nullable Password password) implements AccessEdit {
        public SetPassword {
            Role.checkName(user);
        }
    }

    /** Grants a role to a user, or revokes it. Granting {@link #ROOT} creates that role if necessary. */
    record SetUserRole(String user, String role, boolean granted) implements AccessEdit {
        public SetUserRole {
            Role.checkName(user);
            Role.checkName(role);
        }
    }

    /** Creates a role without permissions. */
    record AddRole(String name) implements AccessEdit {
        public AddRole {
            Role.checkName(name);
        }
    }

    /** Deletes a role, and revokes it from all users. */
    record RemoveRole(String name) implements AccessEdit {
        public RemoveRole {
            Role.checkName(name);
        }
    }

    /** Removes a role's grants on exactly the keys of {@code grant}, and then adds that grant if {@code granted}. */
    record SetGrant(String role, Role.Grant grant, boolean granted) implements AccessEdit {
        public SetGrant {
            Role.checkName(role);
        }
    }

    /** Like a {@link SetGrant} that grants, but keeps the lock permission on these keys, which etcd's API cannot express. */
    record SetGrantKeepingLock(String role, Role.Grant grant) implements AccessEdit {
        public SetGrantKeepingLock {
            Role.checkName(role);
        }

        @Override
        public int version() {
            return CommandVersions.ACCESS_SEPARATION;
        }
    }

    /**
     * Turns authentication on if the user {@link #ROOT} may operate the cluster. It does not create the operator user,
     * and deletes the tokens of an existing one.
     *
     * @param sessionEpoch the new {@link Access#sessionEpoch}, from 1 to {@link Access#SESSION_EPOCH_MAX}
     */
    record EnableWithoutOperator(int sessionEpoch) implements AccessEdit {
        public EnableWithoutOperator {
            if (sessionEpoch < 1 || sessionEpoch > Access.SESSION_EPOCH_MAX) {
                throw new IllegalArgumentException("invalid session epoch " + sessionEpoch);
            }
        }

        @Override
        public int version() {
            return CommandVersions.ACCESS_SEPARATION;
        }
    }

    /**
     * Deletes the operator user. While authentication is on, that user must have no token other than a password, and
     * {@link #ROOT} must be able to operate the cluster.
     */
    record RemoveOperator() implements AccessEdit {
        @Override
        public int version() {
            return CommandVersions.ACCESS_SEPARATION;
        }
    }

    /** Like {@link EnableWithoutOperator}, but creates the operator user. Occurs only in stored logs. */
    record EnableForRoot() implements AccessEdit {}
}
