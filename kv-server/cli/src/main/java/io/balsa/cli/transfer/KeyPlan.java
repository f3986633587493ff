package io.balsa.cli.transfer;

import io.balsa.cli.etcd.EtcdApi;
import io.balsa.cli.etcd.EtcdKey;
import io.balsa.cli.etcd.GatewayException;
import io.balsa.cli.transfer.MigrationReport.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Collects the writes that give Balsa the keys of an {@link EtcdSnapshot}, and reports the conflicts. */
final class KeyPlan implements KeyComparison, Closeable {
    long created;
    long overwritten;
    long unchanged;
    long conflicts;
    long bytes;

    /** The keys that only Balsa has, and that stay until their leases end. */
    long expiring;

    private final EtcdSnapshot snapshot;
    private final MigrationReport report;
    private final boolean overwrite;
    private final boolean deleteExtra;

    private final KeySpool deletes = new KeySpool();
    private final KeySpool permanent = new KeySpool();
    private final KeySpool leased = new KeySpool();
    private final KeySpool unchangedLeased = new KeySpool();

    KeyPlan(EtcdSnapshot snapshot, MigrationReport report, boolean overwrite, boolean deleteExtra) throws IOException {
        this.snapshot = snapshot;
        this.report = report;
        this.overwrite = overwrite;
        this.deleteExtra = deleteExtra;
    }

    @Override
    public void missing(EtcdKey expected) throws IOException {
        created++;
        put(expected);
    }

    @Override
    public void extra(EtcdKey actual) throws IOException {
        if (deleteExtra) {
            report.add(Kind.DELETE, actual, "only Balsa has it");
            delete(actual);
        } else if (snapshot.lacksLeaseOf(actual)) {
            expiring++;
        } else {
            report.add(Kind.CONFLICT, actual, "only Balsa has it; use --delete-extra, or a narrower --prefix");
        }
    }

    @Override
    public void present(EtcdKey expected, EtcdKey actual) throws IOException {
        if (!expected.hasValueAndLeaseOf(actual)) {
            if (overwrite) {
                report.add(Kind.OVERWRITE, actual, "Balsa has a different value or lease");
                recreate(expected);
            } else {
                conflicts++;
                report.add(Kind.CONFLICT, actual, "Balsa has a different value or lease; use --overwrite");
            }
        } else if (actual.createRevision() <= snapshot.revision()) {
            recreate(expected); // Another tool has copied it, at a revision that etcd has also issued.
        } else {
            unchanged++;
            if (expected.lease() != 0) {
                unchangedLeased.add(expected);
            }
        }
    }

    /** Deletes the key first, because a put would keep its create revision. */
    private void recreate(EtcdKey key) throws IOException {
        overwritten++;
        delete(key);
        put(key);
    }

    private void put(EtcdKey key) throws IOException {
        bytes += key.bytes();
        (key.lease() == 0 ? permanent : leased).add(key);
    }

    private void delete(EtcdKey key) throws IOException {
        deletes.add(new EtcdKey(key.key(), new byte[0], 0, 0, 0));
    }

    /**
     * Writes the keys and leases. Leased keys come last, so that their TTLs start late. They are created in their original
     * order, which decides who holds a lock. If any of them must be written, all are therefore created again.
     */
    void apply(EtcdApi balsa) throws IOException {
        if (leased.size() > 0) {
            unchangedLeased.forEach(key -> {
                delete(key);
                leased.add(key);
            });
        }
        KeyBatches deleting =
                new KeyBatches(balsa::delete, done -> report.progress.update("keys deleted", done, deletes.size()));
        deletes.forEach(deleting);
        deleting.flush();

        long total = (long) permanent.size() + leased.size();
        Map<Long, Long> ungranted = new HashMap<>(snapshot.leases());
        KeyBatches writing = new KeyBatches(
                batch -> write(balsa, batch, ungranted), done -> report.progress.update("keys imported", done, total));
        permanent.forEach(writing);
        leased.forEachInCreationOrder(writing);
        writing.flush();
        long granted = 0;
        for (Map.Entry<Long, Long> lease : ungranted.entrySet()) {
            balsa.grant(lease.getKey(), lease.getValue());
            report.progress.update("leases imported", ++granted, ungranted.size());
        }
    }

    private static void write(EtcdApi balsa, List<EtcdKey> batch, Map<Long, Long> ungranted) throws IOException {
        long lease = batch.getFirst().lease();
        Long seconds = ungranted.remove(lease);
        if (seconds != null) {
            balsa.grant(lease, seconds);
        }
        try {
            balsa.put(batch);
        } catch (GatewayException failure) {
            // The lease may have expired in etcd too, which the verification checks.
            if (!failure.is(GatewayException.Reason.LEASE_NOT_FOUND)) {
                throw failure;
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (KeySpool spool : List.of(deletes, permanent, leased, unchangedLeased)) {
            spool.close();
        }
    }
}
