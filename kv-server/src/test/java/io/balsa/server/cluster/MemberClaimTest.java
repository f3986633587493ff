package io.balsa.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.peer.transport.PeerInfo;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.DataDirectory;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MemberClaimTest {
    private static final NodeId N1 = new NodeId(1);

    private static PeerInfo expecting(String directoryId) {
        return new PeerInfo(new NodeId(2), "balsa", "d2", "host2:1", "", directoryId, 5);
    }

    @Test
    void claimNeedsAnotherDirectoryAndEndsWithoutHellos(@TempDir Path path) {
        try (DataDirectory directory = DataDirectory.open(path, null, N1)) {
            directory.storeInitialMembership(Membership.of(N1), true);
            AtomicLong now = new AtomicLong();
            MemberClaim claim = new MemberClaim(directory, true, "host1:1", now::get);

            claim.onHello(expecting(""));
            claim.onHello(expecting(directory.id()));
            assertThat(claim.claimant()).isNull();

            claim.onHello(expecting("lost"));
            now.addAndGet(MemberClaim.EXPIRY_NANOS);
            assertThat(claim.claimant()).isEqualTo("n2 at host2:1");

            now.incrementAndGet();
            assertThat(claim.claimant()).isNull();
        }
    }
}
