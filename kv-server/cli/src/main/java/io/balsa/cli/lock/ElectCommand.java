package io.balsa.cli.lock;

import io.balsa.cli.supervisor.Supervisor;
import io.balsa.cli.supervisor.Supervisor.Leftovers;
import io.balsa.cli.support.ExitCodes;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import io.balsa.client.internal.support.Tenure;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code balsa elect}. */
@Command(
        name = "elect",
        mixinStandardHelpOptions = true,
        description = {
            "Join a leader election, and run a service while elected.",
            "If leadership is lost or --check fails, balsa stops the service in the same way as"
                    + " 'balsa lock', and rejoins the election after a delay. If the"
                    + " service exits, balsa stops its remaining processes and exits."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa elect scheduler --value 10.0.0.7:8080 -- ./scheduler",
            "  balsa locks scheduler              # show the leader",
            "  balsa locks scheduler --history    # and its predecessors",
            "",
            "Exit codes: the exit code of the service, or one of those listed by 'balsa lock --help'."
        })
public final class ElectCommand extends LockedCommand {
    private static final long DELAY_MILLIS_MIN = 250;
    private static final long DELAY_MILLIS_MAX = 30_000;

    /** If the command ran this long before it lost the lock, the backoff for rejoining the election is reset. */
    private static final long STABLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    @Mixin
    private final CheckOptions check = new CheckOptions();

    @Override
    void checkOptions() {
        check.validate();
    }

    @Override
    boolean needsServers() {
        return false;
    }

    @Override
    int run(DistributedLock lock, Supervisor supervisor) throws IOException, InterruptedException {
        try (Candidate candidate = new Candidate(lock, check, connectionVariables())) {
            return serveTerms(candidate, supervisor);
        }
    }

    private int serveTerms(Candidate candidate, Supervisor supervisor) throws IOException, InterruptedException {
        long delayMillis = DELAY_MILLIS_MIN;
        while (supervisor.requestedExit().isEmpty()) {
            try (Held held = candidate.nextTerm(supervisor, this::printError)) {
                if (held == null) {
                    break;
                }
                long start = System.nanoTime();
                OptionalInt exit = runUnder(held, supervisor, Leftovers.STOP);
                if (exit.isPresent()) {
                    return exit.getAsInt();
                }
                if (System.nanoTime() - start > STABLE_NANOS
                        || (held instanceof Tenure tenure && tenure.isAskedToStepDown())) {
                    delayMillis = DELAY_MILLIS_MIN;
                }
            }
            backOff(delayMillis, supervisor);
            delayMillis = Math.min(2 * delayMillis, DELAY_MILLIS_MAX);
        }
        return supervisor.requestedExit().orElse(ExitCodes.BALSA_FAILED);
    }

    private void backOff(long millis, Supervisor supervisor) {
        CompletableFuture<Boolean> delay = new CompletableFuture<>();
        supervisor.cancelOnExitRequest(delay);
        if (!delay.isCancelled()) {
            printError("rejoining the election in " + millis + " ms");
            delay.completeOnTimeout(true, millis, TimeUnit.MILLISECONDS)
                    .exceptionally(cancelled -> false)
                    .join();
        }
    }
}
