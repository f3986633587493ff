package io.balsa.bugs;

import static io.balsa.bugs.Bug.tested;

import java.util.List;

/** Planted bugs that make a client rely on a lost lease or lock, or block other clients. */
final class ClientBugs {
    private static final String LEASE = "client/internal/lease/RenewingLease.java";
    private static final String COMMAND_TEST = "process.LockCommandTest.";

    private ClientBugs() {}

    static List<Bug> all() {
        return List.of(
                tested(
                                "renewal stops after the first failure",
                                "64",
                                "client.internal.lease.LeaseTest.renewalContinuesAfterEveryKindOfFailure")
                        .by(LEASE, " && refused.code().equals(\"lease_not_found\")", ""),
                tested(
                                "a lost lease becomes valid after reconnecting",
                                "61",
                                "client.internal.lease.LeaseTest.leaseLossIsFinalAndReportsItsCause")
                        .by(
                                new Bug.Patch(LEASE, "if (isRenewed()) {\n            disarm", "{\n            disarm"),
                                new Bug.Patch(LEASE, "hasEnded() || nowNanos", "nowNanos"),
                                new Bug.Patch(LEASE, "if (!hasEnded()) {\n                // Retry", "{\n// Retry"),
                                new Bug.Patch(LEASE, "? remaining() :", "? remaining().plusMillis(500) :"),
                                new Bug.Patch(
                                        LEASE,
                                        "disarm.run();\n            }\n            leases.ended",
                                        "}\nleases.ended"),
                                new Bug.Patch(
                                        LEASE,
                                        "        if (!hasEnded()) {\n            renewedAtNanos",
                                        "        state = State.ACTING;\n        {\n            renewedAtNanos")),
                tested(
                                "leadership is released while its task still runs",
                                "61",
                                "client.LeaderElectionTest.closingAnElectionHandsOverLeadershipAfterTheLeaderTaskEnds")
                        .by("client/internal/recipe/Campaign.java", "withdraw();", """
                                    if (held != null && thread != Thread.currentThread()) {
                                        held.lease().interruptOnLoss(null);
                                        held.close();
                                        var options = new io.balsa.client.internal.call.CallOptions(
                                                Duration.ofSeconds(5), io.balsa.client.Consistency.LINEARIZABLE,
                                                null, null, null, () -> 0, false);
                                        while (locks.holder(lock.name(), options).map(now -> now.fence()).orElse(0L)
                                                == held.fence()) {}
                                    }
                                    withdraw();"""),
                tested(
                                "an interrupted waiter stays in the lock queue",
                                "62",
                                "client.LockTest.cancelledInterruptedOrTimedOutWaiterLeavesTheQueue")
                        .by(
                                "client/internal/lock/LockAcquisition.java",
                                "queued != null && !isHeld",
                                "queued != null && !isHeld && !Thread.currentThread().isInterrupted()"),
                tested(
                                "a barrier opens without rechecking its parties",
                                "70",
                                "client.BarrierTest.barrierStaysClosedWhenAPartyLeavesJustBeforeItOpens")
                        .by(
                                "client/internal/recipe/BarrierParty.java",
                                "present.forEach(party -> all.add(TxnComparison.exists(party.key(), true)));",
                                ""),
                tested(
                                "only a command's shell is terminated",
                                "68",
                                COMMAND_TEST + "commandThatIgnoresSigtermIsKilledWhenTheLockIsLost")
                        .by(
                                new Bug.Patch(
                                        "cli/supervisor/Job.java",
                                        "signalAll(SIGKILL);",
                                        "posix.libc.kill(pid, SIGKILL.intValue());"),
                                new Bug.Patch(
                                        "cli/supervisor/Job.java",
                                        "exitCode.isEmpty() || !seemsEnded || !groups.alive(withDaemons).isEmpty()",
                                        "exitCode.isEmpty()"),
                                new Bug.Patch(
                                        "cli/supervisor/Job.java", "rearm(graceStart, true);", "watchdog.close();"),
                                new Bug.Patch("cli/supervisor/Job.java", "groups.signal(SIGKILL, withDaemons);", "")),
                tested(
                                "a command starts after a signal cancelled its wait",
                                "68",
                                COMMAND_TEST + "waitingCommandLeavesTheLockQueueOnSigterm")
                        .by(
                                new Bug.Patch(
                                        "cli/lock/LockedCommand.java",
                                        "private List<String> command",
                                        "List<String> command"),
                                new Bug.Patch(
                                        "cli/lock/LockCommand.java",
                                        "        } catch (CancellationException signalled) {\n",
                                        """
                                        } catch (CancellationException signalled) {
                                            try {
                                                new ProcessBuilder(command).start().waitFor();
                                            } catch (java.io.IOException impossible) {}
                                        """)),
                tested(
                                "the lock command exits with 0 after losing the lock",
                                "69",
                                COMMAND_TEST + "commandThatIgnoresSigtermIsKilledWhenTheLockIsLost")
                        .by("cli/lock/LockCommand.java", "orElse(ExitCodes.LOST)", "orElse(ExitCodes.OK)"),
                tested(
                                "lease keepalive exits with 0 after losing the lease",
                                "69",
                                "cli.lease.LeaseCommandTest.keepaliveRenewsUntilTheLeaseIsLostAndExitsWithOne")
                        .by("cli/lease/LeaseCommand.java", "return ExitCodes.NOT_FOUND;", "return ExitCodes.OK;"));
    }
}
