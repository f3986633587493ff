package io.balsa.cli.files.pull;

import io.balsa.cli.supervisor.CheckCommand;
import io.balsa.cli.support.ClientOptions;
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
            description = "Shell command that must succeed before a switch. A temporary copy of the new files is in"
                    + " $BALSA_DIR. Include files by relative paths, or the check reads the installed ones. If those"
                    + " then fail both the check and the reload, the next change is installed despite the check.")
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

    boolean hasCheck() {
        return check != null;
    }

    boolean hasReload() {
        return reload != null;
    }

    /** Thread-safe. */
    boolean isRunning() {
        return isRunning;
    }

    /** Returns why the check has failed, or null if it has passed. */
    @Nullable
    String check(Path directory, long revision) throws InterruptedException {
        return run(check, checkTimeout, directory, revision);
    }

    /** Returns why the reload has failed, or null if it has succeeded. */
    @Nullable
    String reload(Path directory, long revision) throws InterruptedException {
        return run(reload, reloadTimeout, directory, revision);
    }

    private @Nullable String run(@Nullable String text, Duration limit, Path directory, long revision)
            throws InterruptedException {
        if (text == null) {
            return null;
        }
        isRunning = true;
        try (CheckCommand command = CheckCommand.showingOutput(text)) {
            command.run(Map.of("BALSA_DIR", directory.toString(), "BALSA_REVISION", Long.toString(revision)), limit);
            return null;
        } catch (IOException failure) {
            return String.valueOf(failure.getMessage());
        } finally {
            isRunning = false;
        }
    }
}
