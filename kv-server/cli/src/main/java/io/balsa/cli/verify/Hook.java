package io.balsa.cli.verify;

import io.balsa.cli.supervisor.Environment;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The operator's shell command for injecting a fault into a server and repairing it. It is run as
 * {@code CMD n1 restart}, and must return when the server is running or starting again.
 */
final class Hook {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String command;
    private final Map<String, String> environment;

    /** Creates a hook. The variables in {@code environment} tell it how to reach the cluster. */
    Hook(String command, Map<String, String> environment) {
        this.command = command;
        this.environment = environment;
    }

    /**
     * Runs the hook to completion, even after Ctrl-C, because an interrupted restart would leave a server down. Its
     * output goes to standard error.
     *
     * @throws IOException if the hook cannot be started, fails or times out
     */
    void run(String server, String action) throws IOException, InterruptedException {
        // A server started by the hook inherits its streams, so they must not be pipes to this process.
        ProcessBuilder shell = new ProcessBuilder(
                        "/bin/sh", "-c", "exec >&2; trap '' INT; " + command + " \"$@\"", "balsa", server, action)
                .redirectInput(new File("/dev/null"))
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        new Environment(environment).applyTo(shell.environment());
        Process process = shell.start();
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
            throw new IOException("timed out after " + TIMEOUT.toSeconds() + " s and was terminated");
        }
        if (process.exitValue() != 0) {
            throw new IOException("exit code " + process.exitValue());
        }
    }
}
