package io.balsa.cli.supervisor;

import io.balsa.client.internal.support.CheckFailedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A shell command that runs repeatedly, such as a health check. One thread runs it, and any thread may close it. */
public final class CheckCommand implements AutoCloseable {
    /**
     * Prints the command's exit code. {@link Process#exitValue} cannot be used: it returns 0 if the {@link Supervisor},
     * which reaps all children, has reaped the shell first.
     */
    private static final String SCRIPT = """
            "$0" -c "$1" >/dev/null </dev/null
            printf %s "$?"
            """;

    private static final String SCRIPT_WITH_OUTPUT = SCRIPT.replace(">/dev/null", ">&2");

    private static final int ERROR_BYTES_MAX = 200;
    private static final int FAILED_STARTS_MAX = 3;
    private static final long POLL_MILLIS = 10;

    private final String command;
    private final boolean showsOutput;
    private final CheckProcesses orphans = new CheckProcesses();

    // Guarded by this.
    private @Nullable Process running;
    private boolean isClosed;
    private int failedStarts;
    private String startFailure = "";

    public CheckCommand(String command) {
        this(command, false);
    }

    private CheckCommand(String command, boolean showsOutput) {
        this.command = command;
        this.showsOutput = showsOutput;
    }

    /** Returns a command that writes all its output to the standard error of this process. */
    public static CheckCommand showingOutput(String command) {
        return new CheckCommand(command, true);
    }

    /**
     * Runs the command with these additional environment variables. Under a {@link Supervisor}, its background
     * processes are killed when it exits, except daemons. An interrupt kills all its processes.
     *
     * @throws IOException unless the command exits with 0
     */
    public void run(Map<String, String> variables) throws IOException, InterruptedException {
        run(variables, Duration.ofNanos(Long.MAX_VALUE));
    }

    /** Like {@link #run(Map)}, but also kills the command and throws once it has run for {@code limit}. */
    public void run(Map<String, String> variables, Duration limit) throws IOException, InterruptedException {
        Process shell = start(variables);
        try (InputStream output = shell.getInputStream();
                InputStream errors = shell.getErrorStream()) {
            String reason = awaitExit(shell, errors, limit);
            String code = new String(output.readNBytes(output.available()), StandardCharsets.UTF_8);
            if (!code.equals("0")) {
                throw new CheckFailedException(code.isEmpty() ? "it was killed" : "exit code " + code, reason);
            }
        } finally {
            kill();
        }
    }

    /** Returns the start of the error output. Does not wait for its end, because a background process may keep it open. */
    private static String awaitExit(Process shell, InputStream errors, Duration limit)
            throws IOException, InterruptedException {
        ByteArrayOutputStream start = new ByteArrayOutputStream();
        long startNanos = System.nanoTime();
        boolean hasExited;
        do {
            hasExited = shell.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
            byte[] more = errors.readNBytes(errors.available());
            start.write(more, 0, Math.min(more.length, ERROR_BYTES_MAX - start.size()));
            if (!hasExited && System.nanoTime() - startNanos > limit.toNanos()) {
                throw new CheckFailedException("it was killed after " + limit.toMillis() + " ms", "");
            }
        } while (!hasExited);
        return start.toString(StandardCharsets.UTF_8).strip();
    }

    private synchronized Process start(Map<String, String> variables) throws IOException {
        if (isClosed) {
            throw new IOException("balsa is exiting");
        }
        ProcessBuilder builder =
                new ProcessBuilder(Posix.SHELL, "-c", showsOutput ? SCRIPT_WITH_OUTPUT : SCRIPT, Posix.SHELL, command);
        builder.redirectError(showsOutput ? ProcessBuilder.Redirect.INHERIT : ProcessBuilder.Redirect.PIPE);
        new Environment(variables).applyTo(builder.environment());
        orphans.mark(builder.environment());
        try {
            synchronized (Spawner.START_LOCK) {
                running = builder.start();
            }
            failedStarts = 0;
            return running;
        } catch (IOException failed) {
            failedStarts++;
            startFailure = String.valueOf(failed.getMessage());
            throw failed;
        }
    }

    /** Throws if the shell has repeatedly failed to start, which says nothing about the service's health. */
    public synchronized void requireStartable() throws IOException {
        if (failedStarts >= FAILED_STARTS_MAX) {
            throw new IOException("cannot start the health check: " + startFailure);
        }
    }

    private synchronized void kill() {
        if (running != null && running.isAlive()) {
            List<ProcessHandle> descendants = running.descendants().toList();
            running.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
            orphans.kill(true);
        } else {
            orphans.kill(false);
        }
    }

    /** Kills a run that is in progress, and prevents further ones. */
    @Override
    public synchronized void close() {
        isClosed = true;
        kill();
    }
}
