package io.balsa.clientsim;

/** What the simulation checks. */
enum Property {
    /** The history is linearizable, and each write took effect as often as its outcome allows. */
    TRUE_OUTCOMES,
    /** A client leaves its cluster only for a restored one, and never returns. */
    STAYS_IN_ITS_CLUSTER,
    ONE_OPERATION_ONE_CLUSTER,
    /** No lock, election, partition or semaphore has too many holders, and no party passes a barrier alone. */
    EXCLUSION,
    /** A leader that was asked to step down releases its lock after its next renewal. */
    LEADER_STEPS_DOWN,
    /** The shares of a group's workers differ by at most one, and include every partition. */
    EVEN_SHARES,
    /** A join moves only the partitions that the worker gets, and a departure only those that it had. */
    STICKY_SHARES,
    /** A task saves its progress, is interrupted only after its grace period, and delays no other partition. */
    GRACEFUL_HANDOVER,
    SHORT_OUTAGE_LOSES_NO_LOCK,
    /** No registration is deleted, and no waiter loses its queue entry, in an outage that the servers' leases survive. */
    OUTAGE_LOSES_NO_ENTRY,
    /** An unreachable holder reports its loss, and the lease of an unreachable client expires. */
    UNRENEWED_LEASE_ENDS,
    /** A failed acquisition leaves no holder and no waiter, and a closed registration no key. */
    NOTHING_IS_ABANDONED,
    /** With write sessions, a killed server or a transfer fails no key call. */
    FAILOVER_FAILS_NO_CALL,
    /** A slow link, a slow flush or an unavailable status fails no key call whose deadline allows for it. */
    HINDRANCE_FAILS_NO_CALL,
    /** A listener's copy equals its cache, and both equal the store. */
    COPIES_AGREE,
    BOUNDED_THREADS,
    BOUNDED_CONNECTIONS,
    BOUNDED_REQUESTS,
    /** After the faults, every operation succeeds. */
    WORKS_AGAIN,
    NO_UNEXPECTED_EXCEPTION
}
