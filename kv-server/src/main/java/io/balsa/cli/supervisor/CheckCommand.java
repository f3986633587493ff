package io.balsa.cli.supervisor;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A shell command that runs repeatedly alongside the supervised job. One thread runs it, and any thread may close it. */
public final class CheckCommand implements AutoCloseable {
    /**
     * Prints the command's exit code and the start of its error output. {@link Process#exitValue} cannot be used: it
     * returns 0 if the {@link Supervisor}, which reaps all children, has reaped the shell first.
     */
    private static final String SCRIPT = """
            errors=$("$0" -c "$1" 2>&1 >/dev/null </dev/null)
            printf '%s%.200s' "$?" "${errors:+: $errors}"
            """;

    private final String command;

    // Guarded by this.
    private @Nullable Process running;
    private boolean isClosed;

    public CheckCommand(String command) {
        this.command = command;
    }

    /**
     * Runs the command with these additional environment variables. An interrupt kills it and its descendants.
     *
     * @throws IOException unless the command exits with 0
     */
    public void run(Map<String, String> variables) throws IOException, InterruptedException {
        Process shell = start(variables);
        try (InputStream output = shell.getInputStream()) {
            shell.waitFor();
            String result = new String(output.readNBytes(output.available()), StandardCharsets.UTF_8);
            if (!result.equals("0") && !result.startsWith("0:")) {
                throw new IOException(result.isEmpty() ? "it was killed" : "exit code " + result);
            }
        } finally {
            kill();
        }
    }

    private synchronized Process start(Map<String, String> variables) throws IOException {
        if (isClosed) {
            throw new IOException("balsa is exiting");
        }
        ProcessBuilder builder = new ProcessBuilder(Posix.SHELL, "-c", SCRIPT, Posix.SHELL, command)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        new Environment(variables).applyTo(builder.environment());
        running = builder.start();
        return running;
    }

    private synchronized void kill() {
        if (running != null && running.isAlive()) {
            List<ProcessHandle> descendants = running.descendants().toList();
            running.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /** Kills a run that is in progress, and prevents further ones. */
    @Override
    public synchronized void close() {
        isClosed = true;
        kill();
    }
}
