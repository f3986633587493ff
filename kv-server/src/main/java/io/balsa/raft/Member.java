package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/**
 * A server in the cluster's membership.
 *
 * @param directoryId the ID of the data directory that stores the server's vote and log. A wiped disk has a new ID, and
 *     the server's votes and acknowledgements are ignored until the membership records that ID
 * @param address the host and port for peer connections; opaque to Raft
 */
public record Member(NodeId id, Standing standing, String directoryId, String address) {
    /** Whether a member is a voter or a learner. */
    public enum Standing {
        /** A member that counts toward election and commit quorums. */
        VOTER(0),
        /** A learner, which the leader promotes once it has caught up. */
        JOINING(1),
        /** A learner, which stays one until an operator promotes it. */
        LEARNER(2);

        /** The code used on disk and on the wire. */
        final byte number;

        Standing(int number) {
            this.number = (byte) number;
        }

        static @Nullable Standing of(byte number) {
            return switch (number) {
                case 0 -> VOTER;
                case 1 -> JOINING;
                case 2 -> LEARNER;
                default -> null;
            };
        }
    }

    public boolean isVoter() {
        return standing == Standing.VOTER;
    }

    Member as(Standing other) {
        return new Member(id, other, directoryId, address);
    }

    Member at(String newAddress) {
        return new Member(id, standing, directoryId, newAddress);
    }

    /** Returns this member as a joining learner with a new, empty data directory. */
    Member wiped(String newDirectoryId) {
        return new Member(id, Standing.JOINING, newDirectoryId, address);
    }
}
