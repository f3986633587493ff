package io.balsa.kv;

/**
 * Turns the recording of past revisions (history) on or off, or discards part of it. None of these commands changes a
 * key. Only {@link Advance} and the commands that prepare the store for etcd clients change the revision.
 */
public sealed interface HistoryCommand extends Command {
    /** Returns false: history has its own size limit, which an operator must be able to lower on a full disk. */
    @Override
    default boolean mayGrowState() {
        return false;
    }

    @Override
    default boolean mayDeleteKeys() {
        return false;
    }

    @Override
    default int version() {
        return CommandVersions.HISTORY;
    }

    /**
     * Turns history on, starting at the current revision, or changes its limits. A limit of 0 keeps the previous
     * setting, or the default if there is none. Any other limit outside its range is an IllegalArgumentException.
     *
     * @param bytesMax the size above which the oldest changes are dropped, at most {@link #BYTES_MAX}
     * @param ageMillisMax the age above which changes are dropped, {@link #AGE_MILLIS_MIN} to {@link #AGE_MILLIS_MAX}
     */
    record Enable(long bytesMax, long ageMillisMax) implements HistoryCommand {
        public static final long BYTES_DEFAULT = 256L << 20;
        public static final long BYTES_MAX = 4L << 30;
        public static final long AGE_MILLIS_DEFAULT = 24 * 3_600_000L;
        public static final long AGE_MILLIS_MIN = 1_000;
        public static final long AGE_MILLIS_MAX = 365 * AGE_MILLIS_DEFAULT;

        public Enable {
            if (bytesMax < 0 || bytesMax > BYTES_MAX) {
                throw new IllegalArgumentException("the history size limit must be at most 4 GiB, got " + bytesMax);
            }
            if (ageMillisMax != 0 && (ageMillisMax < AGE_MILLIS_MIN || ageMillisMax > AGE_MILLIS_MAX)) {
                throw new IllegalArgumentException(
                        "the history age limit must be 1 second to 365 days, got " + ageMillisMax + " ms");
            }
        }
    }

    /**
     * Prepares the store for the etcd API: turns history on, and advances a store at revision 0 to revision 1, where an
     * empty etcd starts. Occurs in stored logs; servers propose {@link AdvanceForEtcd}.
     */
    record EnableForEtcd() implements HistoryCommand {
        @Override
        public boolean isProposedByLeader() {
            return true;
        }
    }

    /**
     * Like {@link EnableForEtcd}, but also ensures that a watch can start at the current revision, which etcd clients
     * rely on. If history lacks the changes of that revision, the store advances to a new, empty revision. From
     * {@link CommandVersions#ETCD_CLIENTS} on, it also records that the cluster serves such clients.
     */
    record AdvanceForEtcd() implements HistoryCommand {
        @Override
        public int version() {
            return CommandVersions.HISTORY_FREEZE;
        }

        @Override
        public boolean isProposedByLeader() {
            return true;
        }
    }

    /**
     * Raises the store's revision, unless it is already that high. The skipped revisions have no changes. History may
     * be on or off.
     *
     * @param revision 0 to {@link #REVISION_MAX}; otherwise IllegalArgumentException
     */
    record Advance(long revision) implements HistoryCommand {
        /** Leaves 10^15 revisions below 2^53, up to which JSON parsers that use doubles are exact. */
        public static final long REVISION_MAX = 8_000_000_000_000_000L;

        public Advance {
            if (revision < 0 || revision > REVISION_MAX) {
                throw new IllegalArgumentException("a revision must be 0 to " + REVISION_MAX + ", got " + revision);
            }
        }

        @Override
        public int version() {
            return CommandVersions.REVISION_ADVANCE;
        }
    }

    /**
     * Keeps history at about its current size until the next put: new changes displace the oldest ones. History keeps
     * the values of deleted keys, so without this limit, deleting keys on a full disk would free no space. Only the
     * leader proposes this command.
     */
    record Freeze() implements HistoryCommand {
        @Override
        public int version() {
            return CommandVersions.HISTORY_FREEZE;
        }

        @Override
        public boolean isProposedByLeader() {
            return true;
        }
    }

    /**
     * Sets the time that history records for the changes that follow. It affects neither expiry nor ordering, and is
     * ignored if it precedes an earlier stamp. Only the leader proposes it.
     *
     * @param timeMillis the leader's wall clock; positive, or IllegalArgumentException
     */
    record Stamp(long timeMillis) implements HistoryCommand {
        public Stamp {
            if (timeMillis <= 0) {
                throw new IllegalArgumentException("a time must be positive, got " + timeMillis);
            }
        }

        @Override
        public int version() {
            return CommandVersions.HISTORY_TIMES;
        }

        @Override
        public boolean isProposedByLeader() {
            return true;
        }
    }

    /** Turns history off and discards it. The limits are kept for the next {@link Enable}. */
    record Disable() implements HistoryCommand {}

    /**
     * Makes a revision the oldest readable one. The changes of that revision remain available to watches.
     *
     * @param revision not negative, or {@link Query.At#NOW}; otherwise IllegalArgumentException
     */
    record Compact(long revision) implements HistoryCommand {
        public Compact {
            if (revision < Query.At.NOW) {
                throw new IllegalArgumentException("a revision must not be negative, got " + revision);
            }
        }
    }

    /**
     * Advances the clock that measures the age of history, and removes a bounded amount of expired or discarded
     * history. Only the leader proposes it.
     *
     * @param elapsedMillis the time since the previous trim; not negative, or IllegalArgumentException
     */
    record Trim(int elapsedMillis) implements HistoryCommand {
        public Trim {
            if (elapsedMillis < 0) {
                throw new IllegalArgumentException("elapsed time must not be negative, got " + elapsedMillis);
            }
        }

        @Override
        public boolean isProposedByLeader() {
            return true;
        }
    }
}
