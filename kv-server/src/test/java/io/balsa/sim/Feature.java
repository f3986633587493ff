package io.balsa.sim;

import java.util.Set;

/**
 * A part of the simulation that {@link FrozenRuns} can leave out. All other runs allow every feature, and the seed decides which of them
 * occur. A feature that is left out must neither consume shared random numbers nor schedule events.
 */
enum Feature {
    /** Turn budgets so small that log entries span turns; see {@link FaultProfile#turnBudget}. */
    SMALL_TURN_BUDGETS,

    /** Users with few permissions try to use leases; see {@link AccessWorkload}. */
    LEASE_ACCESS,

    /** History and etcd operations; see {@link HistoryClients}. */
    HISTORY,

    /** The operator freezes history, as a leader does on a full disk. */
    HISTORY_FREEZE,

    /** The operator raises the revision, as an import from etcd does. */
    REVISION_ADVANCE,

    /** Passwords, and etcd's edits of users and roles. */
    PASSWORDS,

    /** Authentication without the operator user, and grants that keep the lock permission. */
    NO_OPERATOR_USER,

    /** Write sessions, and late copies of their requests; see {@link SimulatedSessions}. */
    WRITE_SESSIONS,
    /** Keys above 480 bytes. */
    LONG_KEYS,

    /** Wall clocks, from which history takes its times; see {@link WallClocks}. */
    WALL_CLOCKS,

    /** Values that history omits from their changes. */
    LARGE_VALUES,

    /** Missed ticks, lasting slow disks and the handover policy; see {@link Handovers}. */
    SLOW_SERVERS,

    /** A follower loses the end of its log; see {@link LogLosses}. */
    LOG_LOSS,

    /** The leader stops applying entries while leases are renewed; see {@link Backlogs}. */
    BACKLOGS,
    /** Appends are flushed beside the Raft loop; see {@link SimulatedFlushes}. */
    BACKGROUND_FLUSHES,

    /** The leader's flushes often stall, so that it commits and applies ahead of its disk. */
    LEADER_STALLS,
    /** An operator asks lock holders to step down; see {@link StepDowns}. */
    STEP_DOWN,

    /** The leader sends commit notices; see {@link CommitNoticeInvariants}. */
    COMMIT_NOTICES,

    /** Several leases are renewed by one command. */
    COMBINED_RENEWALS,

    /** Readers and writers whose transactions test locks and counts; see {@link PermitWorkload}. */
    PERMITS,

    /** The servers come to support command version 12, with which history leaves values unrecorded. */
    UNRECORDED_VALUES,

    /** Idle servers sleep through ticks. */
    SLEEP;

    static final Set<Feature> ALL = Set.of(values());
}
