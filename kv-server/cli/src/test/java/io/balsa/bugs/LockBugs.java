package io.balsa.bugs;

import static io.balsa.bugs.Bug.simulated;
import static io.balsa.bugs.Bug.tested;

import io.balsa.bugs.Bug.Patch;
import java.util.List;

/** Planted bugs in mutual exclusion, fencing and lock queues. */
final class LockBugs {
    private static final String MACHINE = "kv/machine/KvStateMachine.java";
    private static final String CONTRACT = "port.http.lock.LockContractTest.";

    private LockBugs() {}

    static List<Bug> all() {
        return List.of(
                simulated(
                                "a former lock holder's fencing token is accepted",
                                "61",
                                "OutcomesFollowTheLog",
                                "FencedWritesRequireTheLock")
                        .from(23)
                        .by(MACHINE, "if (holder == fenced.fence())", "if (holder >= fenced.fence())"),
                simulated("a waiter is reported as the lock holder", "61", "OneHolder")
                        .by(
                                "kv/QueryResult.java",
                                "return holder != null && holder.fence() == lease;",
                                "return holder != null;"),
                simulated(
                                "a new lock holder keeps its wait deadline",
                                "62",
                                "OutcomesFollowTheLog",
                                "ReadsAreCommitted",
                                "WatchesFollowTheLog")
                        .by("kv/machine/LockTable.java", "holds ? moved.withDeadline(deadline) : moved", "moved"),
                tested(
                                "a crashed waiter holds the lock for a full TTL",
                                "62",
                                "kv.machine.LocksTest.lockGrantedToACrashedWaiterPassesOnAtThatWaitersOriginalLeaseDeadline")
                        .by(
                                "kv/machine/LockTable.java",
                                "Math.min(next.deadline(), leases.deadline(next.ttlMillis()))",
                                "leases.deadline(next.ttlMillis())"),
                simulated("an expired waiter acquires the lock", "66", "OutcomesFollowTheLog", "ReadsAreCommitted")
                        .from(6)
                        .by(
                                new Patch(
                                        "kv/machine/LockTable.java",
                                        "previous == null && !leases.isExpired(next)",
                                        "previous == null"),
                                new Patch(
                                        "kv/machine/LockTable.java",
                                        "Math.min(next.deadline(), leases.deadline(next.ttlMillis()))",
                                        "leases.deadline(next.ttlMillis())")),
                tested(
                                "a fencing token is checked before the write is in the log",
                                "61",
                                "node.loop.RaftLoopTest.fencedWriteBehindAnUnappliedReleaseIsRejected")
                        .by(
                                new Patch(
                                        "node/write/LeaseClock.java",
                                        "private final KvStateMachine",
                                        "final KvStateMachine"),
                                new Patch(
                                        "node/write/Proposals.java",
                                        "Proposal rejectedStamp = stamper.stampIfDue();",
                                        """
                                        try {
                                            if (CommandCodec.decode(command) instanceof io.balsa.kv.Command.Fenced fenced
                                                    && leaseClock.stateMachine.query(new io.balsa.kv.Query.Lock(fenced.name()))
                                                            instanceof io.balsa.kv.QueryResult.Lock lock
                                                    && lock.holder() != null
                                                    && lock.holder().fence() == fenced.fence()) {
                                                command = CommandCodec.encode(fenced.command());
                                            }
                                        } catch (io.balsa.kv.MalformedCommandException impossible) {}
                                        Proposal rejectedStamp = stamper.stampIfDue();
                                        """)),
                tested(
                                "a waiter's fencing token is accepted",
                                "61",
                                CONTRACT + "fencingTokenOfAWaiterIsRejectedUntilItHoldsTheLock")
                        .by(MACHINE, "if (holder == fenced.fence())", "if (holder <= fenced.fence())"),
                tested(
                                "a lock is released without checking the fencing token",
                                "67",
                                CONTRACT + "writeWithAStaleFencingTokenIsRejected")
                        .by(
                                MACHINE,
                                "long holder = locks.holder(fenced.name());",
                                "long holder = locks.holder(fenced.name());\n"
                                        + "if (fenced.command() instanceof LeaseCommand.Revoke) { return dispatch(new LeaseCommand.Revoke(holder)); }"),
                tested("a retried lock request is queued twice", "65", CONTRACT + "retriedAcquireKeepsItsQueuePosition")
                        .by(
                                MACHINE,
                                "return idempotency.applyOnce(",
                                "return idempotent.command() instanceof LeaseCommand.Acquire ?"
                                        + " dispatch(idempotent.command()) : idempotency.applyOnce("),
                tested(
                                "fencing tokens restart when a lock becomes free",
                                "61",
                                CONTRACT + "waiterAcquiresTheLockAsSoonAsItIsReleased")
                        .by(
                                "kv/machine/Leases.java",
                                "long id = revision.allocate();\n        long ttl = acquire",
                                "long id = holder == 0 ? 1 : revision.allocate();\n        long ttl = acquire"));
    }
}
