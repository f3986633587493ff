package io.balsa.server;

import io.balsa.base.logging.QuietLog;
import io.balsa.base.logging.ServerLog;
import io.balsa.client.internal.support.OneLine;
import io.balsa.kv.HolderListener;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseEnd;
import io.balsa.kv.ReleaseReason;
import io.balsa.report.audit.AuditEntry;
import io.balsa.report.locks.LockHistory;
import io.balsa.report.metrics.Metrics;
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
    /** Whether the event is no replay. It may still have arrived late. */
    private final BooleanSupplier isNew;

    private final Metrics metrics;
    private final Consumer<AuditEntry> audit;

    HolderTelemetry(BooleanSupplier isRecent, BooleanSupplier isNew, Metrics metrics, Consumer<AuditEntry> audit) {
        this.history = new LockHistory(System::currentTimeMillis, isRecent);
        this.isRecent = isRecent;
        this.isNew = isNew;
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
            audit(
                    end.endedBy(),
                    end.holderValue() == null ? "revoke lease" : "revoke lock",
                    end.lease(),
                    end.owner(),
                    end.lock());
        } else if (end.lock() != null && end.holderValue() != null) {
            reportIfAbnormal(end.lock(), end.holderValue(), end);
        }
    }

    private void reportIfAbnormal(Key lock, ByteBuffer value, LeaseEnd end) {
        ReleaseReason reported = end.reported();
        if (end.reason() == LeaseEnd.Reason.EXPIRED) {
            if (isNew.getAsBoolean()) {
                metrics.leadership().holderExpired();
            }
            warn(lock, value, end, "expired", end.askedBy() == null ? "did not renew it" : "did not step down in time");
        } else if (reported != null && reported.cause().isAbnormal()) {
            if (isNew.getAsBoolean()) {
                metrics.leadership().holderFailed(reported.cause());
            }
            warn(
                    lock,
                    value,
                    end,
                    "was released",
                    "reported " + reported.cause().apiName() + " ('" + reported.text() + "')");
        }
    }

    @Override
    public void askedToStepDown(Key lock, long fence, ByteBuffer value, @Nullable String owner, String user) {
        history.askedToStepDown(lock, fence, value, owner, user);
        audit(user.isEmpty() ? null : user, "step down", fence, owner, lock);
    }

    @Override
    public void replaced() {
        history.replaced();
    }

    private void warn(Key lock, ByteBuffer value, LeaseEnd end, String verb, String why) {
        log.warn(
                isNew.getAsBoolean() ? Integer.toString(Math.floorMod(lock.hashCode(), LOG_TOPICS)) : "earlier",
                "lock '" + OneLine.of(lock.toString()) + "' " + verb
                        + (isRecent.getAsBoolean() ? "" : " at an unknown earlier time")
                        + " because its holder " + why + ": fencing token " + end.lease()
                        + (end.owner() == null ? "" : ", user '" + end.owner() + "'")
                        + ", value '"
                        + OneLine.of(
                                StandardCharsets.UTF_8.decode(value.duplicate()).toString()) + "'");
    }

    /** Audits replayed entries too, because the server may have crashed before it wrote their first audit entry. */
    private void audit(@Nullable String user, String what, long lease, @Nullable String owner, @Nullable Key lock) {
        audit.accept(new AuditEntry(
                Instant.now(),
                user,
                isRecent.getAsBoolean() ? "log" : "replay",
                what,
                "lease " + lease + (owner == null ? "" : " of " + owner) + (lock == null ? "" : ", lock " + lock),
                200,
                null));
    }
}
