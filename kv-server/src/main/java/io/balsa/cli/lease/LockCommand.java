package io.balsa.cli.lease;

import io.balsa.cli.supervisor.Supervisor;
import io.balsa.cli.supervisor.Supervisor.Leftovers;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.TtlConverter;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import java.time.Duration;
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
            "  balsa lock backup -- pg_dump -f /backup/all.sql",
            "  balsa lock nightly --wait 1s -- ./report  # one of three machines runs it",
            "",
            "Exit codes: that of the command; 123 the lock was lost, 124 it was not free within --wait, 125 Balsa failed,"
                    + " 126 the command cannot be run, 127 it was not found, 128+N ended by signal N."
        })
public final class LockCommand extends LockedCommand {
    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = TtlConverter.class,
            description = "How long to wait for the lock, like 0s, 30s or 5m. Default: for ever")
    private @Nullable Duration wait;

    @Override
    boolean needsServers() {
        return true;
    }

    @Override
    int run(DistributedLock lock, Supervisor supervisor) throws InterruptedException {
        try (Held held = acquire(lock, wait == null ? FOR_EVER : wait, supervisor)) {
            if (held == null) {
                return supervisor.requestedExit().orElse(ExitCodes.NOT_HELD);
            }
            return runUnder(held, supervisor, Leftovers.AWAIT).orElse(ExitCodes.LOST);
        }
    }
}
