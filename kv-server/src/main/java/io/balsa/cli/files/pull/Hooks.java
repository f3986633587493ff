package io.balsa.cli.files.pull;

import io.balsa.cli.supervisor.CheckCommand;
import io.balsa.cli.support.ClientOptions;
import io.balsa.cli.support.ExitCodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The check and reload commands. Filled by picocli. */
final class Hooks {
    @Option(
            names = "--check",
            paramLabel = "CMD",
            description = "Shell command that must succeed before a switch. The new files are in $BALSA_DIR.")
    private @Nullable String check;

    @Option(
            names = "--check-timeout",
            paramLabel = "TIME",
            converter = ClientOptions.TimeConverter.class,
            description = "Time after which the check is killed and counts as failed. Default: 30s")
    private Duration checkTimeout = Duration.ofSeconds(30);

    @Option(
            names = "--reload",
            paramLabel = "CMD",
            description = "Shell command to run after a switch. If it fails, the new files stay, and it runs again"
                    + " after the next change or start.")
    private @Nullable String reload;

    @Option(
            names = "--reload-timeout",
            paramLabel = "TIME",
            converter = ClientOptions.TimeConverter.class,
            description = "Time after which the reload is killed and counts as failed. Default: 2m")
    private Duration reloadTimeout = Duration.ofMinutes(2);

    private volatile boolean isRunning;

    void validate() {
        if ((check != null && check.isBlank()) || (reload != null && reload.isBlank())) {
            throw new IllegalArgumentException("--check and --reload must not be empty");
        }
    }

    boolean isEmpty() {
        return check == null && reload == null;
    }

    boolean hasReload() {
        return reload != null;
    }

    /** Thread-safe. */
    boolean isRunning() {
        return isRunning;
    }

    void check(Path directory, long revision) throws PullException, InterruptedException {
        try {
            run(check, checkTimeout, directory, revision);
        } catch (IOException failure) {
            throw new PullException(
                    ExitCodes.CONDITION_FAILED,
                    "the check of revision " + revision + " failed: " + failure.getMessage() + "; no file was changed");
        }
    }

    void reload(Path directory, long revision) throws PullException, InterruptedException {
        try {
            run(reload, reloadTimeout, directory, revision);
        } catch (IOException failure) {
            throw new PullException(
                    ExitCodes.RELOAD_FAILED,
                    "the reload of revision " + revision + " failed: " + failure.getMessage()
                            + "; its files stay until you push a fix or roll back");
        }
    }

    private void run(@Nullable String text, Duration limit, Path directory, long revision)
            throws IOException, InterruptedException {
        if (text == null) {
            return;
        }
        isRunning = true;
        try (CheckCommand command = CheckCommand.showingOutput(text)) {
            command.run(Map.of("BALSA_DIR", directory.toString(), "BALSA_REVISION", Long.toString(revision)), limit);
        } finally {
            isRunning = false;
        }
    }
}
