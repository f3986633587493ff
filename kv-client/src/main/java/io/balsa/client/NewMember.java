package io.balsa.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Describes a server to add to the cluster. Instances are immutable, and each modifier returns a copy.
 *
 * @param id the server ID, such as {@code n4}
 * @param raftAddress the address for peer connections, such as {@code 10.0.0.4:9081}
 * @param promote whether the server becomes a voter once it has caught up
 * @param revision the expected {@link ClusterStatus#membershipRevision}, or null to skip the check
 */
public record NewMember(
        String id,
        String raftAddress,
        boolean promote,
        @Nullable Long revision) {
    /**
     * Creates an instance from its components.
     *
     * @param id the server ID, such as {@code n4}
     * @param raftAddress the address for peer connections, such as {@code 10.0.0.4:9081}
     * @param promote whether the server becomes a voter once it has caught up
     * @param revision the expected {@link ClusterStatus#membershipRevision}, or null to skip the check
     */
    public NewMember {
        Objects.requireNonNull(id, "id is null");
        Objects.requireNonNull(raftAddress, "raftAddress is null");
    }

    /**
     * Describes a server that becomes a voter once it has caught up.
     *
     * @param id the server ID, such as {@code n4}
     * @param raftAddress the address for peer connections, such as {@code 10.0.0.4:9081}
     * @return the new member
     */
    public static NewMember of(String id, String raftAddress) {
        return new NewMember(id, raftAddress, true, null);
    }

    /** {@return a copy that remains a learner, which replicates all data but does not vote} */
    public NewMember asLearner() {
        return new NewMember(id, raftAddress, false, revision);
    }

    /**
     * Makes the addition fail with a {@link PreconditionFailedException} if the membership has changed.
     *
     * @param membershipRevision the expected {@link ClusterStatus#membershipRevision}
     * @return the modified copy
     */
    public NewMember atRevision(long membershipRevision) {
        return new NewMember(id, raftAddress, promote, membershipRevision);
    }
}
