package io.balsa.cli.lock;

import io.balsa.cli.supervisor.Supervisor;
import io.balsa.cli.supervisor.Supervisor.Leftovers;
import io.balsa.cli.support.DurationConverter;
import io.balsa.cli.support.ExitCodes;
import io.balsa.client.BalsaException;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code balsa lock}. */
@Command(
        name = "lock",
        mixinStandardHelpOptions = true,
        description = {
            "Run a command while holding a lock, and release the lock when its whole process group has exited.",
            "If the lock is lost, or balsa is killed or suspended, the command's processes get SIGTERM, then SIGKILL before"
                    + " the lock expires. Inside the command, balsa put, del and txn write only while the lock is held.",
            "SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2 and SIGALRM are forwarded."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa lock backup --value \"$(hostname)\" -- pg_dump -f /backup/all.sql",
            "  balsa lock cleanup --wait 1s -- ./cleanup  # skip while it runs elsewhere",
            "",
            "Exit codes: the exit code of the command, or 123 lock lost, 124 lock"
                    + " not acquired within --wait, 125 Balsa error, 126 command not"
                    + " executable, 127 command not found, 128+N terminated by signal N."
        })
public final class LockCommand extends LockedCommand {
    /** Effectively no timeout. */
    private static final Duration FOREVER = Duration.ofDays(36_500);

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Maximum time to wait for the lock, such as 0s, 30s or 5m. Default: no limit")
    private @Nullable Duration wait;

    @Override
    boolean needsServers() {
        return true;
    }

    @Override
    int run(DistributedLock lock, Supervisor supervisor) throws InterruptedException {
        try (Held held = acquire(lock, supervisor)) {
            if (held == null) {
                return supervisor.requestedExit().orElse(ExitCodes.NOT_HELD);
            }
            return runUnder(held, supervisor, Leftovers.AWAIT).orElse(ExitCodes.LOST);
        }
    }

    /** Acquires the lock. Returns null if the wait timed out or a signal ended it. */
    private @Nullable Held acquire(DistributedLock lock, Supervisor supervisor) throws InterruptedException {
        CompletableFuture<Held> pending = lock.acquireAsync(wait == null ? FOREVER : wait);
        supervisor.cancelOnExitRequest(pending);
        try {
            return pending.get();
        } catch (CancellationException signalled) {
            return null;
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof BalsaException failure
                    && !List.of("lock_held", "deadline").contains(failure.code())) {
                throw failure;
            }
            printError(failed.getCause() == null ? null : failed.getCause().getMessage());
            return null;
        }
    }
}
