package io.balsa.tools.faults;

import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Makes the leader's disk return errors. The leader must halt with a message, and the other servers must continue. */
final class FailingDisk implements Scenario {
    enum Cause {
        IO_ERROR,
        READ_ONLY
    }

    /** The allowed log growth after the fault. Proposed entries briefly count as appended before their write fails. */
    private static final int ENTRIES_MAX = 100;

    private final Cause cause;

    FailingDisk(Cause cause) {
        this.cause = cause;
    }

    @Override
    public String name() {
        return cause == Cause.IO_ERROR ? "io-error" : "read-only";
    }

    @Override
    public String description() {
        return cause == Cause.IO_ERROR
                ? "the leader's flushes, or its writes, fail with EIO (strace): it halts with a message"
                : "an error makes the leader's file system read-only: it halts with a message";
    }

    @Override
    public List<String> requiredTools() {
        return cause == Cause.IO_ERROR ? List.of("strace") : List.of("e2fsck");
    }

    @Override
    public PlantedBug control() {
        return PlantedBug.IGNORES_FAILED_COMMIT;
    }

    @Override
    public String expectedControlFailure() {
        return "fault ignored: ";
    }

    @Override
    public void round(Trial trial, int number) throws IOException, InterruptedException {
        ProcessCluster cluster = trial.cluster();
        trial.load().awaitAcknowledged(50);
        ServerProcess leader = cluster.awaitLeader();
        trial.testbed().expectFailures(leader, FaultyServer.STORAGE_HALT);
        FaultyServer faulty = new FaultyServer(trial, leader);
        if (cause == Cause.IO_ERROR) {
            Process tracer = inject(leader, number % 2 == 0 ? "fdatasync" : "pwrite64");
            try {
                injectAndCheck(trial, leader, faulty, () -> {});
            } finally {
                tracer.destroy();
                tracer.waitFor(10, TimeUnit.SECONDS);
            }
        } else {
            injectAndCheck(trial, leader, faulty, trial.testbed().disk(leader)::becomeReadOnly);
        }
        if (leader.isAlive()) {
            leader.kill();
        }
        if (cause == Cause.READ_ONLY) {
            trial.testbed().disk(leader).repair();
        }
        cluster.startAll();
        trial.load().awaitAcknowledged(50);
    }

    private static void injectAndCheck(Trial trial, ServerProcess leader, FaultyServer faulty, Trial.Fault fault)
            throws IOException, InterruptedException {
        if (trial.isControl()) {
            fault.inject();
        } else {
            trial.injectAndMeasure(trial.cluster().othersThan(leader), () -> {
                fault.inject();
                Wait.becomesTrue(Duration.ofSeconds(10), () -> !leader.isAlive());
            });
        }
        faulty.awaitReaction(false, ENTRIES_MAX);
    }

    /** Attaches strace to the server, so that the system call fails with EIO until the returned process ends. */
    private static Process inject(ServerProcess server, String call) throws IOException {
        return new ProcessBuilder(
                        "strace",
                        "-f",
                        "-qq",
                        "-o",
                        "/dev/null",
                        "-p",
                        String.valueOf(server.pid()),
                        "-e",
                        "trace=" + call,
                        "-e",
                        "inject=" + call + ":error=EIO")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }
}
