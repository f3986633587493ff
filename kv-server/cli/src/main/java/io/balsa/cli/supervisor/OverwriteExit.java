package io.balsa.cli.supervisor;

import io.balsa.base.platform.Daemons;
import io.balsa.base.platform.ProgramFiles;
import io.balsa.cli.support.ExitCodes;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Halts a supervising command once its jar has been overwritten and no program is running. Without its classes,
 * the client would retry forever, and could not even be closed.
 */
public final class OverwriteExit implements AutoCloseable {
    private static final long INTERVAL_SECONDS = 2;

    private final CountDownLatch closed = new CountDownLatch(1);

    public void start(ProgramFiles files, Messages messages, BooleanSupplier isProgramRunning) {
        Daemons.start("balsa-files", () -> watch(files, messages, isProgramRunning));
    }

    private void watch(ProgramFiles files, Messages messages, BooleanSupplier isProgramRunning) {
        messages.loadClasses();
        try {
            // Halts only after two consecutive checks have found the jar overwritten. If the supervised program has
            // just ended, this gives the command time to exit normally, with the program's exit code.
            String previous = null;
            while (!closed.await(INTERVAL_SECONDS, TimeUnit.SECONDS)) {
                String overwrite = isProgramRunning.getAsBoolean() ? null : files.overwrite();
                if (overwrite != null && previous != null) {
                    halt(messages, overwrite);
                }
                previous = overwrite;
            }
        } catch (InterruptedException exiting) {
            Thread.currentThread().interrupt();
        }
    }

    public static void halt(Messages messages, String reason) {
        try (messages) {
            messages.print(reason);
        } finally {
            Runtime.getRuntime().halt(ExitCodes.BALSA_FAILED);
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
