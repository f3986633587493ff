package io.balsa.node.write;

import io.balsa.kv.Outcome;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.kv.machine.RenewalForecast;
import io.balsa.node.TurnBudget;
import io.balsa.raft.EntryId;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Raft;
import java.util.HashMap;
import java.util.Map;

/**
 * Completes the lease renewals that are committed, but wait behind entries that take long to apply. A renewal whose
 * success is not {@linkplain RenewalForecast certain} completes when it is applied. Used only by the Raft thread.
 */
public final class EarlyRenewals {
    private static final long TURN_BYTES_MAX = 4 << 20;

    /** Applying a renewal costs up to four times as much. A flood of renewals thus cannot outrun the state machine. */
    private static final long TURN_WORK_MAX = TurnBudget.WORK_DEFAULT / 4;

    private final Raft raft;
    private final KvStateMachine stateMachine;
    private final RenewalForecast forecast;
    private final PendingWrites writes;

    public EarlyRenewals(Raft raft, KvStateMachine stateMachine, PendingWrites writes) {
        this.raft = raft;
        this.stateMachine = stateMachine;
        this.forecast = stateMachine.renewalForecast();
        this.writes = writes;
    }

    public boolean hasWork() {
        return writes.size() > 0 && forecast.nextIndex() <= raft.commitIndex();
    }

    /** Examines the committed entries that this iteration of the Raft loop has left unapplied. */
    public void complete(long nowNanos) {
        if (!hasWork()) {
            return;
        }
        Map<EntryId, Outcome> certain = new HashMap<>();
        long workEnd = stateMachine.work() + TURN_WORK_MAX;
        long bytes = 0;
        // A read from disk stops at the first cached entry, so one read may not suffice.
        while (hasWork() && bytes < TURN_BYTES_MAX && stateMachine.work() < workEnd) {
            for (LogEntry entry : raft.committedEntries(forecast.nextIndex(), TURN_BYTES_MAX - bytes)) {
                bytes += entry.sizeBytes();
                examine(entry, certain);
                if (stateMachine.work() >= workEnd) {
                    break;
                }
            }
        }
        if (!certain.isEmpty()) {
            writes.completeEarly(certain, nowNanos);
        }
    }

    private void examine(LogEntry entry, Map<EntryId, Outcome> certain) {
        if (entry.isNoOp() || entry.kind() == LogEntry.Kind.MEMBERSHIP) {
            forecast.skip();
        } else {
            Outcome renewed = forecast.examine(entry.command());
            if (renewed != null) {
                certain.put(entry.id(), renewed);
            }
        }
    }
}
