package io.balsa.cli.verify;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The operator's own way to break servers and to mend them. The shell runs it as {@code CMD n1 restart}; it returns when the server is up again, or
 * on its way to that.
 */
final class Hook {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final String command;
    private final Map<String, String> environment;

    /** @param environment by which it finds the cluster */
    Hook(String command, Map<String, String> environment) {
        this.command = command;
        this.environment = environment;
    }

    /**
     * Runs it to its end, also after Ctrl-C: half of a restart is a server that is down. What it says goes to standard error.
     *
     * @throws IOException when it cannot be run, fails or takes too long
     */
    void run(String server, String action) throws IOException, InterruptedException {
        // A server that it starts keeps the streams, so they must not be pipes to this process.
        ProcessBuilder shell = new ProcessBuilder(
                        "/bin/sh", "-c", "exec >&2; trap '' INT; " + command + " \"$@\"", "balsa", server, action)
                .redirectInput(new File("/dev/null"))
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        shell.environment().putAll(environment);
        Process process = shell.start();
        if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
            throw new IOException("timed out after " + PATIENCE.toSeconds() + " s and was terminated");
        }
        if (process.exitValue() != 0) {
            throw new IOException("exit code " + process.exitValue());
        }
    }
}
