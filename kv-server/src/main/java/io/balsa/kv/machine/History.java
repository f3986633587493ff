package io.balsa.kv.machine;

import io.balsa.kv.CommandVersions;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;

/**
 * Decides what history retains: applies the history commands, and enforces the size and age limits (ADR 32). It writes
 * nothing until history is first turned on. Call {@link #reload} first. Owned by the state machine's thread.
 */
final class History {
    /**
     * The size up to which the changes of one log entry are recorded with their previous values. They stay in memory until
     * the entry is fully applied.
     */
    static final long ENTRY_BYTES_MAX = 16 << 20;

    /**
     * The number of bytes by which history may still grow after {@link HistoryCommand.Freeze} has capped its size. It
     * exceeds the size of the largest history block.
     */
    static final long FROZEN_SLACK_BYTES = 4 << 20;

    private static final long NOT_FROZEN = Long.MAX_VALUE;
    private static final long TRIM_INTERVAL_MILLIS_MAX = 10_000;
    private static final int TRIMS_PER_AGE_LIMIT = 10;
    private static final int TRIM_BLOCKS_MAX = 64;
    private static final long TRIM_BYTES_MAX = 1 << 20;

    final HistoryBlocks blocks;
    final HistoryTimes times;
    final HistoryOverhead overhead;
    final OmittedValues omittedValues;

    private final Records records;
    private final Revision revision;
    private final VersionRules rules;
    private final long entryBytesMax;

    private boolean hasBeenEnabled;
    private boolean enabled;
    private long bytesMax;
    private long ageMillisMax;
    private long compacted;

    /** The history clock: the sum of the elapsed milliseconds in all {@link HistoryCommand.Trim} commands. */
    private long clock;

    /** The cap on the size of history that {@link HistoryCommand.Freeze} has set. */
    private long frozenBytes = NOT_FROZEN;

    /** Whether the rules of {@link CommandVersions#UNRECORDED_VALUES} apply. */
    private boolean hasVersion12Rules;

    private long entryBytes;
    private long entryLimit;

    /**
     * The total size that history may reach while the current log entry is applied. Above this size, the oldest blocks
     * are dropped. It is at least the size that history had before the entry, so lowering the size limit does not drop
     * many blocks at once; later trim commands drop them gradually.
     */
    private long entryCeiling;

    History(Records records, MeteredState state, Revision revision, VersionRules rules, long entryBytesMax) {
        this.records = records;
        this.revision = revision;
        this.rules = rules;
        this.entryBytesMax = entryBytesMax;
        this.overhead = new HistoryOverhead(records);
        this.blocks = new HistoryBlocks(records, state, overhead);
        this.times = new HistoryTimes(records, state);
        this.omittedValues = new OmittedValues(state, blocks);
    }

    void reload() {
        byte[] stored = records.get(Tables.HISTORY_SETTINGS);
        hasBeenEnabled = stored != null;
        byte[] settings = stored != null
                ? stored
                : Tables.numbers(
                        0, HistoryCommand.Enable.BYTES_DEFAULT, HistoryCommand.Enable.AGE_MILLIS_DEFAULT, 0, 0);
        enabled = Tables.number(settings, 0) != 0;
        bytesMax = Tables.number(settings, 8);
        ageMillisMax = Tables.number(settings, 16);
        compacted = Tables.number(settings, 24);
        clock = Tables.number(settings, 32);
        byte[] freeze = hasBeenEnabled ? records.get(Tables.HISTORY_FREEZE) : null;
        frozenBytes = freeze == null ? NOT_FROZEN : Tables.number(freeze, 0);
        hasVersion12Rules = hasBeenEnabled && records.get(Tables.HISTORY_RULES) != null;
        blocks.reload();
        times.reload();
        overhead.reload();
        omittedValues.reset();
    }

    private void writeSettings() {
        records.put(Tables.HISTORY_SETTINGS, Tables.numbers(enabled ? 1 : 0, bytesMax, ageMillisMax, compacted, clock));
    }

    boolean isEnabled() {
        return enabled;
    }

    /** Makes the size limit include the {@link HistoryOverhead} from now on. */
    void countOverhead() {
        if (!overhead.isCounted()) {
            overhead.begin(revision.last());
            // A restore removes the overhead's record only if there are settings.
            hasBeenEnabled = true;
            writeSettings();
        }
    }

    /** Applies the rules of {@link CommandVersions#UNRECORDED_VALUES} from now on. Call {@link #countOverhead} first. */
    void enableVersion12Rules() {
        hasVersion12Rules = true;
        records.put(Tables.HISTORY_RULES, new byte[0]);
    }

    private long bytes() {
        return blocks.bytes() + times.bytes() + overhead.bytes(blocks.closedBlocks(), times.marks());
    }

    private void dropOldest() {
        times.dropThrough(blocks.dropOldest().lastRevision());
    }

    long oldestRevision() {
        return Math.max(blocks.dropped(), compacted);
    }

    /**
     * Returns the revision after which all changes are available. The changes of the compacted revision itself are
     * kept, so that a watch can start at the oldest revision.
     */
    long changesAfter() {
        return Math.max(blocks.dropped(), compacted - 1);
    }

    HistoryStatus status() {
        if (!enabled) {
            return hasBeenEnabled
                    ? new HistoryStatus(false, bytesMax, ageMillisMax, bytes(), 0, 0, 0, 0)
                    : HistoryStatus.NEVER_ENABLED;
        }
        HistoryBlocks.Block oldest = blocks.oldestBlock();
        long age = oldest == null ? 0 : clock - oldest.time();
        return new HistoryStatus(
                true, bytesMax, ageMillisMax, bytes(), oldestRevision(), changesAfter(), age, compacted);
    }

    void beginEntry() {
        entryBytes = 0;
        entryCeiling = Math.max(Math.min(bytesMax, frozenBytes), bytes());
        limitEntry(entryBytesMax);
    }

    /**
     * Doubles the number of bytes that the current log entry may add to history. The keys and metadata of a large range
     * delete would alone use up much of the normal limit.
     */
    void beginLargeDelete() {
        limitEntry(2 * entryBytesMax);
    }

    private void limitEntry(long bytes) {
        if (hasVersion12Rules) {
            // Previous values must not displace all other changes. They get half of the size limit, and half of the
            // slack.
            long frozenSpace = Math.max(0, frozenBytes - FROZEN_SLACK_BYTES / 2 - bytes());
            entryLimit = Math.min(bytes, Math.min(bytesMax / 2, frozenSpace));
        } else {
            entryLimit = frozenBytes == NOT_FROZEN ? bytes : Math.min(bytes, FROZEN_SLACK_BYTES);
        }
    }

    /** Returns whether history is on and the current log entry has not exceeded its limit on recorded changes. */
    boolean recordsPreviousValues() {
        return enabled && entryBytes <= entryLimit;
    }

    /**
     * Records a change while history is on. Beyond the current log entry's limit, it lacks the previous value. Before
     * command version 12, all history is discarded instead.
     *
     * @param before the previous record; its metadata suffices unless history {@link #recordsPreviousValues}
     * @return whether the previous version was recorded completely
     */
    boolean record(long changedAt, byte kind, byte[] keyRecord, byte[] after, byte[] before) {
        if (kind == ChangeLog.PUT && frozenBytes != NOT_FROZEN) {
            unfreeze(); // History is frozen for low disk space. An accepted put shows that there is space again.
            if (hasVersion12Rules && entryBytes == 0) {
                beginEntry();
            }
        }
        entryBytes += RecordedChange.size(keyRecord, after, before);
        boolean fits = recordsPreviousValues();
        if (!fits && !hasVersion12Rules) {
            if (changedAt > blocks.dropped()) {
                blocks.discardThrough(changedAt);
                times.skipped(changedAt);
            }
            return false;
        }
        boolean isComplete = fits || before.length == 0;
        byte[] previous = isComplete ? before : Tables.unrecorded(before, changedAt);
        if (kind == ChangeLog.PUT && omitsValueOf(after)) {
            rules.markVersion7Data();
            byte[] metadata = RecordedChange.withoutValue(after);
            blocks.append(changedAt, RecordedChange.PUT_WITHOUT_VALUE, keyRecord, metadata, previous, clock);
        } else {
            blocks.append(changedAt, kind, keyRecord, after, previous, clock);
        }
        times.recorded(changedAt);
        while (bytes() > entryCeiling && blocks.oldestBlock() != null) {
            dropOldest();
        }
        return isComplete;
    }

    /**
     * Returns whether the put of this record is stored without its value. The key's next change records that value as
     * the previous version, unless it exceeds the limit of its log entry.
     *
     * <p>This form needs command version 7, so it begins at the first {@link HistoryCommand.Stamp}, a command of that
     * version. A restore, which may lower the command version, ends the times and thereby this form.
     */
    private boolean omitsValueOf(byte[] record) {
        return times.hasBegun() && Tables.valueBytes(record) >= RecordedChange.LARGE_VALUE_BYTES;
    }

    Outcome apply(HistoryCommand command) {
        switch (command) {
            case HistoryCommand.Enable enable -> enable(enable);
            case HistoryCommand.EnableForEtcd _ -> enableForEtcd();
            case HistoryCommand.AdvanceForEtcd _ -> advanceForEtcd();
            case HistoryCommand.Advance advance -> advance(advance);
            case HistoryCommand.Freeze _ -> freeze();
            case HistoryCommand.Stamp stamp -> stamp(stamp);
            case HistoryCommand.Disable _ -> disable();
            case HistoryCommand.Compact compact -> {
                if (enabled && compact.revision() > revision.last()) {
                    return new Outcome.FutureRevision(revision.last());
                }
                compact(compact);
            }
            case HistoryCommand.Trim(int elapsedMillis) -> {
                if (hasBeenEnabled) {
                    trim(elapsedMillis);
                }
            }
        }
        return new Outcome.HistoryChanged(revision.last(), status());
    }

    private void enableForEtcd() {
        enable(new HistoryCommand.Enable(0, 0));
        if (revision.last() == 0) {
            revision.skip(1);
        }
    }

    private void advanceForEtcd() {
        enable(new HistoryCommand.Enable(0, 0));
        if (changesAfter() >= revision.last()) {
            revision.skip(1);
        }
        if (hasVersion12Rules) {
            records.put(Tables.ETCD_CLIENTS, new byte[0]);
        }
    }

    /** See {@link HistoryView#mayHaveServedEtcdClients}. */
    boolean mayHaveServedEtcdClients() {
        return records.get(Tables.ETCD_CLIENTS) != null || (enabled && !hasVersion12Rules);
    }

    private void advance(HistoryCommand.Advance advance) {
        if (advance.revision() > revision.last()) {
            revision.skip(advance.revision() - revision.last());
        }
    }

    private void stamp(HistoryCommand.Stamp stamp) {
        if (enabled) {
            times.stamp(revision.last(), stamp.timeMillis());
        }
    }

    private void disable() {
        if (enabled) {
            enabled = false;
            times.end();
            unfreeze();
            blocks.discardThrough(revision.last());
            trim(0);
        }
    }

    private void compact(HistoryCommand.Compact compact) {
        if (enabled) {
            compacted = Math.max(compacted, compact.revision() == Query.At.NOW ? revision.last() : compact.revision());
            trim(0);
        }
    }

    private void enable(HistoryCommand.Enable enable) {
        if (!enabled) {
            blocks.discardThrough(revision.last());
        }
        hasBeenEnabled = true;
        enabled = true;
        bytesMax = enable.bytesMax() == 0 ? bytesMax : enable.bytesMax();
        ageMillisMax = enable.ageMillisMax() == 0 ? ageMillisMax : enable.ageMillisMax();
        writeSettings();
    }

    private void freeze() {
        long bytes = bytes() + FROZEN_SLACK_BYTES;
        if (enabled && bytes < frozenBytes) {
            frozenBytes = bytes;
            records.put(Tables.HISTORY_FREEZE, Tables.numbers(bytes));
        }
    }

    private void unfreeze() {
        if (frozenBytes != NOT_FROZEN) {
            frozenBytes = NOT_FROZEN;
            records.remove(Tables.HISTORY_FREEZE);
        }
    }

    private void trim(int elapsedMillis) {
        blocks.closeAndClearSlots(clock);
        clock += elapsedMillis;
        writeSettings();
        long bytesMin = bytes() - TRIM_BYTES_MAX;
        for (int i = 0; i < TRIM_BLOCKS_MAX && bytes() > bytesMin && hasBlockToDrop(); i++) {
            dropOldest();
        }
    }

    boolean hasBlockToDrop() {
        HistoryBlocks.Block oldest = blocks.oldestBlock();
        // A change may be up to one trim interval newer than its block's timestamp. Add that interval to the age limit,
        // so that no change is dropped too early.
        return oldest != null
                && (oldest.lastRevision() <= changesAfter()
                        || bytes() > bytesMax
                        || clock - oldest.time() >= ageMillisMax + trimIntervalMillis());
    }

    private long trimIntervalMillis() {
        return Math.min(TRIM_INTERVAL_MILLIS_MAX, ageMillisMax / TRIMS_PER_AGE_LIMIT);
    }

    /** See {@link HistoryView#millisBetweenTrims}. */
    long millisBetweenTrims() {
        return blocks.isEmpty() ? Long.MAX_VALUE : trimIntervalMillis();
    }

    /** See {@link HistoryView#millisUntilCurrentChangesExpire}. */
    long millisUntilCurrentChangesExpire() {
        HistoryBlocks.Block first =
                changesAfter() < revision.last() ? blocks.firstClosedReaching(revision.last()) : null;
        return first == null
                ? Long.MAX_VALUE
                : Math.max(0, first.time() + ageMillisMax + trimIntervalMillis() - 1 - clock);
    }

    /** Removes all records except those that {@link #clear} needs, even if a crash separates the two calls. */
    void removeChanges(BulkRemoval removal) {
        removal.removeAll(Tables.historyBlocksFrom(), Tables.HISTORY_OVERHEAD);
        removal.removeAll(Tables.historyMarkRecord(0), Tables.historyTo());
    }

    /**
     * Starts an empty history with the same settings, after {@link #removeChanges}. Call {@link #reload} afterwards.
     *
     * @param currentIsEmpty whether the current revision has no changes, so that a watch may still start at it
     */
    void clear(boolean currentIsEmpty) {
        if (hasBeenEnabled) {
            if (overhead.isCounted()) {
                overhead.begin(revision.last());
            }
            times.cleared();
            blocks.discardThrough(currentIsEmpty ? revision.last() - 1 : revision.last());
            if (currentIsEmpty) {
                compacted = revision.last();
                writeSettings();
            }
        }
    }
}
