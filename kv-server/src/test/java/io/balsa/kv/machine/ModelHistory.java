package io.balsa.kv.machine;

import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;

/** Models the history commands. It knows no sizes or times, so its history only ever shrinks on request. */
final class ModelHistory {
    private boolean enabled;
    private long bytesMax = HistoryCommand.Enable.BYTES_DEFAULT;
    private long ageMillisMax = HistoryCommand.Enable.AGE_MILLIS_DEFAULT;
    private long enabledAt;
    private long compacted;

    Outcome apply(HistoryCommand command, long revision) {
        if (command instanceof HistoryCommand.Enable enable) {
            enabledAt = enabled ? enabledAt : revision;
            enabled = true;
            bytesMax = enable.bytesMax() > 0 ? enable.bytesMax() : bytesMax;
            ageMillisMax = enable.ageMillisMax() > 0 ? enable.ageMillisMax() : ageMillisMax;
        } else if (command instanceof HistoryCommand.Disable) {
            enabled = false;
        } else if (command instanceof HistoryCommand.Compact compact && enabled) {
            if (compact.revision() > revision) {
                return new Outcome.FutureRevision(revision);
            }
            compacted = Math.max(compacted, compact.revision() == Query.At.NOW ? revision : compact.revision());
        }
        return predictable(new Outcome.HistoryChanged(revision, status()));
    }

    HistoryStatus status() {
        long oldest = enabled ? Math.max(enabledAt, compacted) : 0;
        long changesAfter = enabled ? Math.max(enabledAt, compacted - 1) : 0;
        return new HistoryStatus(enabled, bytesMax, ageMillisMax, 0, oldest, changesAfter, 0, enabled ? compacted : 0);
    }

    static Outcome predictable(Outcome outcome) {
        if (outcome instanceof Outcome.HistoryChanged changed) {
            HistoryStatus status = changed.status();
            return new Outcome.HistoryChanged(
                    changed.revision(),
                    new HistoryStatus(
                            status.enabled(),
                            status.bytesMax(),
                            status.ageMillisMax(),
                            0,
                            0,
                            0,
                            0,
                            status.compactedRevision()));
        }
        return outcome;
    }
}
