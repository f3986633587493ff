package io.balsa.cli.transfer;

import io.balsa.cli.etcd.EtcdApi;
import io.balsa.cli.etcd.EtcdKey;
import io.balsa.cli.etcd.KeyPages;
import io.balsa.cli.support.Progress;
import io.balsa.cli.transfer.MigrationReport.Kind;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The keys of a running etcd at one revision, in a temporary file, and their leases. Call {@link #read} first. */
final class EtcdSnapshot implements Closeable {
    private record LeaseSize(long keys, long longKeyBytes) {
        LeaseSize plus(LeaseSize other) {
            return new LeaseSize(keys + other.keys, longKeyBytes + other.longKeyBytes);
        }
    }

    final byte[] prefix;

    private final MigrationReport report;
    private final KeySpool keys = new KeySpool();
    private final Map<Long, LeaseSize> leaseSizes = new HashMap<>();
    private final Map<Long, Long> leases = new HashMap<>();
    private long revision;

    EtcdSnapshot(byte[] prefix, MigrationReport report) throws IOException {
        this.prefix = prefix;
        this.report = report;
    }

    /** Reads etcd, and reports everything that exceeds Balsa's limits. */
    void read(EtcdApi etcd) throws IOException {
        KeyPages pages = etcd.keys(prefix);
        revision = pages.revision();
        EtcdKey.Cursor cursor = report.tracked("keys read", pages);
        for (EtcdKey key = cursor.next(); key != null; key = cursor.next()) {
            add(key);
        }
        if (prefix.length == 0) {
            etcd.leases().forEach(lease -> leaseSizes.putIfAbsent(lease, new LeaseSize(0, 0)));
        }
        long done = 0;
        for (Map.Entry<Long, LeaseSize> lease : leaseSizes.entrySet()) {
            addLease(lease.getKey(), etcd.grantedSeconds(lease.getKey()), lease.getValue());
            report.progress.update("leases read", ++done, leaseSizes.size());
        }
    }

    private void add(EtcdKey key) throws IOException {
        keys.add(key);
        String excess = excess(key);
        if (excess != null) {
            report.add(Kind.OVERSIZED, key, excess);
        } else if (key.lease() != 0) {
            int length = key.key().length;
            leaseSizes.merge(key.lease(), new LeaseSize(1, length > Key.SHORT_BYTES_MAX ? length : 0), LeaseSize::plus);
        }
    }

    private void addLease(long id, long seconds, LeaseSize size) throws IOException {
        if (seconds == 0) {
            return;
        }
        String excess = excess(seconds, size);
        if (excess == null) {
            leases.put(id, seconds);
        } else {
            report.add(Kind.OVERSIZED, MigrationReport.lease(id) + " with " + Progress.keys(size.keys()), excess);
        }
    }

    private static @Nullable String excess(EtcdKey key) {
        if (key.key().length > Key.BYTES_MAX) {
            return "the key has " + key.key().length + " bytes, and the limit is " + Key.BYTES_MAX;
        }
        return key.bytes() > EtcdApi.PUT_BYTES_MAX
                ? "key and value exceed the limit of " + EtcdApi.PUT_BYTES_MAX + " bytes"
                : null;
    }

    private static @Nullable String excess(long seconds, LeaseSize size) {
        long secondsMax = Duration.ofMillis(LeaseCommand.TTL_MILLIS_MAX).toSeconds();
        if (seconds > secondsMax) {
            return "the TTL is " + seconds + " seconds, and the limit is " + secondsMax;
        }
        if (size.keys() > LeaseCommand.KEYS_MAX) {
            return "the limit is " + Progress.keys(LeaseCommand.KEYS_MAX);
        }
        return size.longKeyBytes() > LeaseCommand.LONG_KEY_BYTES_MAX
                ? "its long keys have " + size.longKeyBytes() + " bytes, and the limit is "
                        + LeaseCommand.LONG_KEY_BYTES_MAX
                : null;
    }

    long revision() {
        return revision;
    }

    int size() {
        return keys.size();
    }

    /** Returns the granted TTL in seconds of each lease to import. */
    Map<Long, Long> leases() {
        return Collections.unmodifiableMap(leases);
    }

    /** Returns whether etcd had this lease, even if it is not imported. */
    boolean hadLease(long id) {
        return leaseSizes.containsKey(id);
    }

    /** Returns whether the key has a lease that is not imported, usually because it has ended in etcd. */
    boolean lacksLeaseOf(EtcdKey key) {
        return key.lease() != 0 && !leases.containsKey(key.lease());
    }

    EtcdKey.Cursor allKeys() throws IOException {
        return keys.read(key -> true);
    }

    EtcdKey.Cursor keysToImport() throws IOException {
        return keys.read(key -> excess(key) == null && !lacksLeaseOf(key));
    }

    @Override
    public void close() throws IOException {
        keys.close();
    }
}
