package io.balsa.cli.lock;

import io.balsa.cli.support.DurationConverter;
import io.balsa.client.HealthCheck;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The health check options of {@code balsa elect}. */
final class CheckOptions {
    @Option(
            names = "--check",
            paramLabel = "CMD",
            description = "Shell command that must succeed for this candidate to become or remain the leader."
                    + " Its variable BALSA_LEADER is true or false.")
    private @Nullable String command;

    @Option(
            names = "--check-interval",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Pause between two checks. Default: 2s")
    private @Nullable Duration interval;

    @Option(
            names = "--check-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Time after which a check is killed and counts as failed. Default: 5s")
    private @Nullable Duration timeout;

    @Option(
            names = "--check-failures",
            paramLabel = "N",
            description = "Number of consecutive failed checks after which the candidate leaves. Default: 3")
    private @Nullable Integer failures;

    /** Returns the shell command, or null if there is no check. */
    @Nullable
    String command() {
        return command;
    }

    void validate() {
        if (command == null && (interval != null || timeout != null || failures != null)) {
            throw new IllegalArgumentException(
                    "--check-interval, --check-timeout and --check-failures require --check");
        }
        if (command != null && command.isBlank()) {
            throw new IllegalArgumentException("--check must not be empty");
        }
    }

    HealthCheck healthCheck(Callable<Boolean> probe) {
        HealthCheck check = HealthCheck.of(probe);
        check = interval == null ? check : check.interval(interval);
        check = timeout == null ? check : check.timeout(timeout);
        return failures == null ? check : check.failureThreshold(failures);
    }
}
