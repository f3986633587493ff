package io.balsa.server.cluster;

import io.balsa.peer.transport.PeerInfo;
import io.balsa.report.health.Finding;
import io.balsa.report.health.HealthCheck;
import io.balsa.storage.datadir.DataDirectory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this server has formed a cluster by accident: it had neither peers nor join, and another cluster lists
 * it as a member with another data directory. No other server can be claimed. Thread-safe.
 */
final class MemberClaim {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.server.cluster.MemberClaim");

    /** Rejected peers reconnect about once a second. After this long without an attempt, the claim has ended. */
    static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Claim(String claimant, long atNanos) {}

    private final DataDirectory directory;
    private final boolean isImplicit;
    private final String address;
    private final LongSupplier nanoTime;
    private volatile @Nullable Claim last;

    /**
     * @param isImplicit whether this server still has neither peers nor join
     * @param address this server's Raft address
     */
    MemberClaim(DataDirectory directory, boolean isImplicit, String address, LongSupplier nanoTime) {
        this.directory = directory;
        this.isImplicit = isImplicit;
        this.address = address;
        this.nanoTime = nanoTime;
    }

    /** Examines a hello that is addressed to this server's ID. Its cluster ID may differ, as after a recovery. */
    void onHello(PeerInfo peer) {
        if (isImplicit
                && directory.isImplicitCluster()
                && directory.hasAlwaysBeenAlone()
                && peer.expectsOtherThan(directory.id())) {
            boolean isNew = claimant() == null;
            String claimant = peer.from() + " at " + peer.raftAddress();
            last = new Claim(claimant, nanoTime.getAsLong());
            if (isNew) {
                Finding finding = HealthCheck.claimed(directory.node().toString(), address, claimant);
                LOG.error("{}: {}. {}", finding.where(), finding.what(), finding.mend());
            }
        }
    }

    /** Returns the ID and address of a server that currently claims this one, or null. */
    @Nullable
    String claimant() {
        Claim claim = last;
        return claim == null || nanoTime.getAsLong() - claim.atNanos() > EXPIRY_NANOS ? null : claim.claimant();
    }
}
