package io.balsa.server;

import io.balsa.audit.AuditEntry;
import io.balsa.client.internal.support.OneLine;
import io.balsa.kv.HolderListener;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseEnd;
import io.balsa.lockhistory.LockHistory;
import io.balsa.logging.QuietLog;
import io.balsa.logging.ServerLog;
import io.balsa.metrics.Metrics;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports lock holders and ended leases to the lock history, the log, the metrics and the audit log. */
final class HolderTelemetry implements HolderListener {
    /** Lock names are spread over this many rate limits, so that one lock rarely suppresses the line of another. */
    private static final int LOG_TOPICS = 8;

    private final QuietLog log = new QuietLog(ServerLog.LOG);
    private final LockHistory history;
    private final BooleanSupplier isRecent;
    private final Metrics metrics;
    private final Consumer<AuditEntry> audit;

    HolderTelemetry(BooleanSupplier isRecent, Metrics metrics, Consumer<AuditEntry> audit) {
        this.history = new LockHistory(System::currentTimeMillis, isRecent);
        this.isRecent = isRecent;
        this.metrics = metrics;
        this.audit = audit;
    }

    LockHistory history() {
        return history;
    }

    @Override
    public void acquired(Key lock, long fence, ByteBuffer value, @Nullable String owner) {
        history.acquired(lock, fence, value, owner);
    }

    @Override
    public void ended(LeaseEnd end) {
        history.ended(end);
        if (end.reason() == LeaseEnd.Reason.REVOKED) {
            revoked(end);
        } else if (end.reason() == LeaseEnd.Reason.EXPIRED && end.lock() != null && end.holderValue() != null) {
            expired(end.lock(), end.holderValue(), end);
        }
    }

    @Override
    public void replaced() {
        history.replaced();
    }

    private void expired(Key lock, ByteBuffer value, LeaseEnd end) {
        boolean isNew = isRecent.getAsBoolean();
        if (isNew) {
            metrics.leadership().holderExpired();
        }
        log.warn(
                isNew ? Integer.toString(Math.floorMod(lock.hashCode(), LOG_TOPICS)) : "earlier",
                "lock '" + OneLine.of(lock.toString()) + "' expired" + (isNew ? "" : " at an unknown earlier time")
                        + " because its holder did not renew it: fencing token " + end.lease()
                        + (end.owner() == null ? "" : ", user '" + end.owner() + "'")
                        + ", value '"
                        + OneLine.of(
                                StandardCharsets.UTF_8.decode(value.duplicate()).toString()) + "'");
    }

    /** Audits replayed entries too, because the server may have crashed before it wrote their first audit entry. */
    private void revoked(LeaseEnd end) {
        audit.accept(new AuditEntry(
                Instant.now(),
                end.endedBy(),
                isRecent.getAsBoolean() ? "log" : "replay",
                end.holderValue() == null ? "revoke lease" : "revoke lock",
                "lease " + end.lease() + " of " + end.owner() + (end.lock() == null ? "" : ", lock " + end.lock()),
                200,
                null));
    }
}
