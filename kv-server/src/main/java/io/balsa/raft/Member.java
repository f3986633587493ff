package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/**
 * A server in the cluster's membership.
 *
 * @param directoryId the ID of the data directory that stores the server's vote and log. A wiped disk has a new ID, and
 *     the server's votes and acknowledgements are ignored until the membership records that ID
 * @param address the host and port for peer connections; opaque to Raft
 */
public record Member(NodeId id, Role role, String directoryId, String address) {
    public enum Role {
        /** A member that counts toward election and commit quorums. */
        VOTER(0),
        /** A learner, which the leader promotes once it has caught up. */
        JOINING(1),
        /** A learner, which stays one until an operator promotes it. */
        LEARNER(2);

        /** The code used on disk and on the wire. */
        final byte code;

        Role(int code) {
            this.code = (byte) code;
        }

        static @Nullable Role of(byte code) {
            return switch (code) {
                case 0 -> VOTER;
                case 1 -> JOINING;
                case 2 -> LEARNER;
                default -> null;
            };
        }
    }

    public boolean isVoter() {
        return role == Role.VOTER;
    }

    Member withRole(Role other) {
        return new Member(id, other, directoryId, address);
    }

    Member withAddress(String newAddress) {
        return new Member(id, role, directoryId, newAddress);
    }

    /** Returns this member with a new, empty data directory, as a learner. A permanent learner stays one. */
    Member withWipedDisk(String newDirectoryId) {
        return new Member(id, isVoter() ? Role.JOINING : role, newDirectoryId, address);
    }
}
