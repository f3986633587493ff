package io.balsa.kv.machine;

import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.RangeRead;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The reference model of history. It ignores the size and age limits, so only commands discard revisions. */
final class ModelHistory {
    private final Map<Long, SortedMap<Key, KeyValue>> copies = new HashMap<>();
    private final Map<Long, Long> times = new HashMap<>();
    private long stamped;
    private boolean enabled;
    private long bytesMax = HistoryCommand.Enable.BYTES_DEFAULT;
    private long ageMillisMax = HistoryCommand.Enable.AGE_MILLIS_DEFAULT;
    private long enabledAt;
    private long compacted;

    /** The oldest revision that the limits have left. A test with reachable limits must set it before a past read. */
    long oldestWithinLimits;

    private record Version(Key key, long modRevision) {}

    /** The revision that replaced each version whose value the limits have left unrecorded. */
    private final Map<Version, Long> unrecorded = new HashMap<>();

    /** Notes that a revision was recorded without this previous value. A test with reachable limits must call this. */
    void loseValue(KeyValue previous, long replacedAt) {
        unrecorded.put(new Version(previous.key(), previous.modRevision()), replacedAt);
    }

    /** Returns the revision that replaced the first of these versions whose value is unrecorded, or 0. */
    long firstUnrecorded(Stream<KeyValue> versions) {
        return versions.map(version -> unrecorded.get(new Version(version.key(), version.modRevision())))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(0L);
    }

    /** Like {@link #unavailable(long, long)}, but also checks the values that a read needs. */
    @Nullable
    Outcome unavailable(RangeRead read, long revision) {
        Outcome unavailable = unavailable(read.revision(), revision);
        boolean needsValues = read.content() == RangeRead.Content.VALUES
                || (read.order() == RangeRead.Order.VALUE && read.content() != RangeRead.Content.COUNT);
        if (unavailable != null || !needsValues) {
            return unavailable;
        }
        long replacedAt = firstUnrecorded(keysAt(read.revision()).values().stream()
                .filter(item -> read.range().contains(KeyRange.of(item.key()))));
        return replacedAt == 0 ? null : new Outcome.Compacted(revision, replacedAt);
    }

    void record(long revision, SortedMap<Key, KeyValue> keys) {
        if (enabled) {
            copies.computeIfAbsent(revision, absent -> new TreeMap<>(keys));
            times.putIfAbsent(revision, stamped);
        }
    }

    /** Returns the highest stamp that preceded a revision since history was turned on, or 0. */
    long timeOf(long revision) {
        return times.getOrDefault(revision, 0L);
    }

    SortedMap<Key, KeyValue> keysAt(long revision) {
        return Objects.requireNonNull(copies.get(revision));
    }

    /** Returns why a transaction cannot read at a revision, or null if it can. */
    private @Nullable Outcome unavailable(long at, long revision) {
        if (at > revision) {
            return new Outcome.FutureRevision(revision);
        }
        long oldest = enabled ? Math.max(status().oldestRevision(), oldestWithinLimits) : revision;
        return enabled && at >= oldest ? null : new Outcome.Compacted(revision, oldest);
    }

    Outcome apply(HistoryCommand command, long revision) {
        switch (command) {
            case HistoryCommand.Enable enable -> {
                enabledAt = enabled ? enabledAt : revision;
                enabled = true;
                bytesMax = enable.bytesMax() > 0 ? enable.bytesMax() : bytesMax;
                ageMillisMax = enable.ageMillisMax() > 0 ? enable.ageMillisMax() : ageMillisMax;
            }
            case HistoryCommand.Disable _ -> {
                enabled = false;
                stamped = 0;
                times.clear();
            }
            case HistoryCommand.Stamp stamp when enabled -> stamped = Math.max(stamped, stamp.timeMillis());
            case HistoryCommand.Compact compact
            when enabled -> {
                if (compact.revision() > revision) {
                    return new Outcome.FutureRevision(revision);
                }
                compacted = Math.max(compacted, compact.revision() == Query.At.NOW ? revision : compact.revision());
            }
            case HistoryCommand.Stamp _,
                    HistoryCommand.Compact _,
                    HistoryCommand.EnableForEtcd _,
                    HistoryCommand.AdvanceForEtcd _,
                    HistoryCommand.Advance _,
                    HistoryCommand.Freeze _,
                    HistoryCommand.Trim _ -> {}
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
