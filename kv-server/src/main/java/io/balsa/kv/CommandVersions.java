package io.balsa.kv;

/**
 * The command version that introduced each feature. A command is encoded in the oldest version that can express it, and
 * {@code node/VersionActivation} decides when a cluster switches to a newer one. Released numbers never change.
 */
public final class CommandVersions {
    /** Puts, deletes and idempotency keys. */
    public static final int INITIAL = 1;

    /** Transactions and appends. */
    public static final int TRANSACTIONS = 2;

    /** Leases, locks and fencing tokens. Older commands never create or renew a lease. */
    public static final int LEASES = 3;

    /** Users, roles and tokens. */
    public static final int USERS = 4;

    /**
     * Fixes to how commands of versions 3 and 4 are applied. They take effect once the cluster's membership requires
     * this version; see {@code VersionRules}.
     */
    public static final int CORRECTED_RULES = 5;

    /** Tokens with {@link TokenDetails}. */
    public static final int TOKEN_DETAILS = 5;

    /** Roles whose cluster permission is limited to backups. */
    public static final int BACKUP_PERMISSION = 5;

    /** The recording of past revisions; see {@link HistoryCommand}. */
    public static final int HISTORY = 6;

    /**
     * Ranges, nesting and comparisons other than equality in transactions. From this version on, a transaction's
     * changes are reported in operation order rather than key order.
     */
    public static final int TXN_RANGES = 6;

    /** Leases of the kind {@link LeaseKind#ETCD}. */
    public static final int ETCD_LEASES = 6;

    /** Keys longer than {@link Key#SHORT_BYTES_MAX}. */
    public static final int LONG_KEYS = 7;

    /** Range deletes of up to {@link Command.DeleteRange#LARGE_KEYS_MAX} keys. */
    public static final int LARGE_DELETES = 7;

    /** {@link AccessEdit}, grants on exact keys, and names that contain a colon or a space. */
    public static final int ACCESS_EDITS = 7;

    /** {@link HistoryCommand.Freeze} and {@link HistoryCommand.AdvanceForEtcd}. */
    public static final int HISTORY_FREEZE = 7;

    /** The times of revisions; see {@link HistoryCommand.Stamp}. */
    public static final int HISTORY_TIMES = 7;

    /** A size limit of history that includes tombstones and record headers. */
    public static final int HISTORY_OVERHEAD = 8;

    /** Skipping revisions with {@link HistoryCommand.Advance}. */
    public static final int REVISION_ADVANCE = 8;

    /** The edits that keep etcd's API apart from the built-in operator and from native permissions. */
    public static final int ACCESS_SEPARATION = 8;

    /** Writes with a {@link WriteId}. */
    public static final int WRITE_SESSIONS = 9;

    /** {@link LeaseCommand.StepDown}. */
    public static final int STEP_DOWN = 10;

    /** {@link LeaseCommand.KeepAliveAll}. */
    public static final int COMBINED_RENEWALS = 11;

    /** Appends and releases in transactions, and conditions on locks and on the number of keys. */
    public static final int TXN_LOCKS = 11;

    /**
     * History records a write that is too large without its previous values, instead of discarding all earlier changes.
     * No command has this version: the rule applies once the membership requires it.
     */
    public static final int UNRECORDED_VALUES = 12;

    /** {@link HistoryCommand.AdvanceForEtcd} records that the cluster serves etcd clients. */
    public static final int ETCD_CLIENTS = 12;

    /**
     * The version that every server supports: a peer without it is rejected. A cluster starts at {@link #INITIAL}, or at
     * the version of its stored data, and its first leader raises it to this one. A leader of release 0.10.0 supports this
     * version, but may leave the cluster at 10.
     */
    public static final int FLOOR = 11;

    /** The newest version that this build supports. */
    public static final int NEWEST = 12;

    private CommandVersions() {}
}
