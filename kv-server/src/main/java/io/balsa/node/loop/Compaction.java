package io.balsa.node.loop;

import java.util.ArrayDeque;

/**
 * Decides how far the Raft log may be compacted. Compaction starts when the log has too many entries or bytes, or its
 * entries are too old. The newest entries are retained for slightly lagging followers. The log is never compacted
 * beyond the state's last durable checkpoint, because a restarted server, or a follower that received a snapshot, needs
 * all entries after it. Used only by the Raft thread.
 */
public final class Compaction {
    private static final int SAMPLES = 16;

    /**
     * The thresholds for log compaction.
     *
     * @param entriesMax the number of entries above which the log is compacted
     * @param bytesMin the size up to which the log is never compacted because of its size
     * @param bytesMax the size above which the log is always compacted. Between the two sizes, it is compacted once it
     *     is larger than the state, because a snapshot is then cheaper to send than the log
     * @param ageTicksMax the age at which entries are compacted. Entries found at startup count as new
     * @param retainedEntries the number of newest entries to retain, limited to half of {@code entriesMax} and to about
     *     half of the size threshold
     * @param heldBytesMax the log size up to which a responsive but lagging follower delays compaction
     */
    public record Limits(
            long entriesMax, long bytesMin, long bytesMax, long ageTicksMax, long retainedEntries, long heldBytesMax) {
        public static final long ENTRIES_DEFAULT = 200_000;
        public static final long BYTES_MIN_DEFAULT = 16L << 20;
        public static final long BYTES_DEFAULT = 64L << 20;
        public static final long RETAINED_ENTRIES_DEFAULT = 50_000;
        public static final int AGE_MINUTES_DEFAULT = 60;

        public Limits {
            if (entriesMax < 1
                    || bytesMin < 1
                    || bytesMax < bytesMin
                    || ageTicksMax < SAMPLES
                    || retainedEntries < 0
                    || heldBytesMax < bytesMax) {
                throw new IllegalArgumentException(
                        "need 1 ≤ entriesMax, 1 ≤ bytesMin ≤ bytesMax ≤ heldBytesMax, " + SAMPLES
                                + " ≤ ageTicksMax and 0 ≤ tailEntries, not " + entriesMax + ", " + bytesMin + ", "
                                + bytesMax + ", "
                                + heldBytesMax + ", " + ageTicksMax + " and " + retainedEntries);
            }
        }

        /** Returns limits with which the log is compacted long before it fills a map of this size. */
        public Limits within(long mapBytes) {
            long bytes = Math.min(bytesMax, mapBytes / 4);
            return new Limits(entriesMax, Math.min(bytesMin, bytes), bytes, ageTicksMax, retainedEntries, heldBytesMax);
        }
    }

    /**
     * The current extent of the log and the state.
     *
     * @param lastCompactedIndex the index of the last compacted entry
     * @param bytes the approximate size of all entries
     * @param stateBytes the approximate size of the state on disk
     * @param checkpointIndex the index of the state's last durable checkpoint
     * @param neededIndex the index after which a responsive follower still needs the entries
     * @param retainableBytes the log size up to which the disk has space for those entries
     */
    public record Log(
            long lastCompactedIndex,
            long lastIndex,
            long bytes,
            long stateBytes,
            long checkpointIndex,
            long neededIndex,
            long retainableBytes) {}

    private record Sample(long tick, long lastIndex) {}

    private final Limits limits;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    public Compaction(Limits limits) {
        this.limits = limits;
    }

    /** Returns the index of the last entry to compact now, or the last compacted index if nothing is due. */
    public long compactUpTo(long tick, Log log) {
        long lastExpiredIndex = lastExpiredIndex(tick, log.lastIndex());
        long entries = log.lastIndex() - log.lastCompactedIndex();
        long bytesMax = Math.max(limits.bytesMin(), Math.min(limits.bytesMax(), log.stateBytes()));
        boolean large = entries > limits.entriesMax() || log.bytes() > bytesMax;
        if (!large && lastExpiredIndex <= log.lastCompactedIndex()) {
            return log.lastCompactedIndex();
        }
        long retained = Math.min(limits.retainedEntries(), limits.entriesMax() / 2);
        if (log.bytes() > 0) {
            retained = Math.min(retained, (long) ((double) bytesMax / 2 / log.bytes() * entries));
        }
        long upTo = Math.min(log.lastIndex() - retained, log.checkpointIndex());
        if (!large) {
            upTo = Math.min(upTo, lastExpiredIndex);
        }
        if (log.bytes() <= Math.min(limits.heldBytesMax(), log.retainableBytes())) {
            upTo = Math.min(upTo, log.neededIndex());
        }
        return Math.max(upTo, log.lastCompactedIndex());
    }

    /** Returns the index of the last entry that is known to be older than the age limit, or 0 if there is none. */
    private long lastExpiredIndex(long tick, long lastIndex) {
        Sample latest = samples.peekLast();
        if (latest == null || tick - latest.tick() >= limits.ageTicksMax() / SAMPLES) {
            samples.add(new Sample(tick, lastIndex));
        }
        long lastExpiredIndex = 0;
        for (Sample sample : samples) {
            if (tick - sample.tick() >= limits.ageTicksMax()) {
                lastExpiredIndex = sample.lastIndex();
            }
        }
        while (samples.size() > SAMPLES + 2) {
            samples.remove();
        }
        return lastExpiredIndex;
    }
}
