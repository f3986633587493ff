package io.balsa.cli.transfer;

import io.balsa.cli.etcd.EtcdApi;
import io.balsa.cli.etcd.EtcdKey;
import io.balsa.cli.etcd.KeyPages;
import io.balsa.cli.transfer.MigrationReport.Kind;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/**
 * Compares both clusters with the imported snapshot. Leases keep expiring after etcd's clients have stopped, so a key
 * may be missing on either side if its lease has ended in etcd.
 */
final class Verification {
    private final EtcdSnapshot snapshot;
    private final EtcdApi etcd;
    private final MigrationReport report;
    private final Set<Long> endedLeases = new HashSet<>();

    Verification(EtcdSnapshot snapshot, EtcdApi etcd, MigrationReport report) {
        this.snapshot = snapshot;
        this.etcd = etcd;
        this.report = report;
    }

    /** Reports each {@link Kind#MISMATCH}. */
    void checkBalsa(EtcdApi balsa) throws IOException {
        new Mismatches().compare(snapshot.keysToImport(), report.tracked("keys verified", balsa.keys(snapshot.prefix)));
        Set<Long> leases = balsa.leases();
        for (long lease : snapshot.leases().keySet()) {
            if (!leases.contains(lease) && !hasEnded(lease)) {
                report.add(
                        Kind.MISMATCH,
                        MigrationReport.lease(lease),
                        "it has ended only in Balsa; a client may still be renewing it in etcd");
            }
        }
    }

    /** Reports what has {@link Kind#CHANGED}. Changes outside the prefix do not count. */
    void checkEtcd() throws IOException {
        KeyPages now = etcd.keysWithoutValues(snapshot.prefix);
        Changes changes = new Changes();
        if (now.revision() != snapshot.revision()) {
            changes.compare(snapshot.allKeys(), report.tracked("keys checked for changes", now));
        }
        if (snapshot.prefix.length > 0 || report.count(Kind.CHANGED) > 0) {
            return;
        }
        // Each expiry takes one revision. Any others belong to keys that have come and gone, such as locks.
        if (now.revision() > snapshot.revision() + changes.expiredLeases.size()) {
            report.add(Kind.CHANGED, "revision", "it rose from " + snapshot.revision() + " to " + now.revision());
        }
        for (long lease : etcd.leases()) {
            if (!snapshot.hadLease(lease)) {
                report.add(Kind.CHANGED, MigrationReport.lease(lease), "granted in etcd");
            }
        }
    }

    private boolean hasEnded(long lease) throws IOException {
        if (lease != 0 && !endedLeases.contains(lease) && etcd.grantedSeconds(lease) == 0) {
            endedLeases.add(lease);
        }
        return endedLeases.contains(lease);
    }

    private final class Mismatches implements KeyComparison {
        @Override
        public void missing(EtcdKey expected) throws IOException {
            if (!hasEnded(expected.lease())) {
                report.add(Kind.MISMATCH, expected, "only etcd has it");
            }
        }

        @Override
        public void extra(EtcdKey actual) throws IOException {
            if (!snapshot.lacksLeaseOf(actual)) {
                report.add(Kind.MISMATCH, actual, "only Balsa has it");
            }
        }

        @Override
        public void present(EtcdKey expected, EtcdKey actual) throws IOException {
            if (!expected.hasValueAndLeaseOf(actual)) {
                report.add(Kind.MISMATCH, actual, "Balsa has a different value or lease");
            }
        }
    }

    private final class Changes implements KeyComparison {
        final Set<Long> expiredLeases = new HashSet<>();

        @Override
        public void missing(EtcdKey expected) throws IOException {
            if (hasEnded(expected.lease())) {
                expiredLeases.add(expected.lease());
            } else {
                report.add(Kind.CHANGED, expected, "deleted in etcd");
            }
        }

        @Override
        public void extra(EtcdKey actual) throws IOException {
            report.add(Kind.CHANGED, actual, "created in etcd");
        }

        @Override
        public void present(EtcdKey expected, EtcdKey actual) throws IOException {
            if (expected.modRevision() != actual.modRevision()) {
                report.add(Kind.CHANGED, actual, "written in etcd");
            }
        }
    }
}
