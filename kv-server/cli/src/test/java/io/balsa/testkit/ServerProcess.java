package io.balsa.testkit;

import io.balsa.process.SlowDisk;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A server that runs as a child process and can be restarted with the same ports and data directory. */
public final class ServerProcess {
    private static final long EXIT_SECONDS_MAX = 60;

    private final String id;
    private final URI http;
    private List<String> java;
    private final List<String> arguments;
    private final File log;
    private @Nullable Process process;
    private @Nullable SlowDisk disk;
    private final Exits exits = new Exits();

    /** Prepares a process that runs {@code balsa server} with these arguments. */
    public ServerProcess(String id, int httpPort, List<String> arguments, Path log) {
        this(id, httpPort, java(), arguments, log);
    }

    /**
     * Configures a server without starting it.
     *
     * @param java the command that runs {@code balsa}
     * @param arguments the arguments of {@code balsa server}
     * @param log the file to which its output is appended
     */
    public ServerProcess(String id, int httpPort, List<String> java, List<String> arguments, Path log) {
        this.id = id;
        this.http = URI.create("http://127.0.0.1:" + httpPort);
        this.java = List.copyOf(java);
        this.arguments = new ArrayList<>(arguments);
        this.log = log.toFile();
    }

    /** Configures a server that has only an ID, a data directory and its two addresses. */
    public static ServerProcess of(List<String> java, String id, Path data, int httpPort, String raft, Path log) {
        List<String> arguments =
                List.of("--id", id, "--data-dir", data.toString(), "--http", "127.0.0.1:" + httpPort, "--raft", raft);
        return new ServerProcess(id, httpPort, java, arguments, log);
    }

    private static List<String> command(List<String> java, String subcommand, List<String> arguments) {
        List<String> command = new ArrayList<>(java);
        command.add(subcommand);
        command.addAll(arguments);
        return command;
    }

    /** The exit code and output of a {@code balsa} command. */
    public record Run(int exit, String output) {}

    public static Run balsa(String subcommand, List<String> arguments) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command(java(), subcommand, arguments))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output);
    }

    /**
     * Writes a {@code balsa} launcher for the classes under test into {@code directory}, and adds that to the shell's
     * PATH.
     */
    public static void addBalsaToPath(ProcessBuilder shell, Path directory) throws IOException {
        Path script = directory.resolve("balsa");
        Files.writeString(script, "#!/bin/sh\nexec '" + String.join("' '", java()) + "' \"$@\"\n");
        if (!script.toFile().setExecutable(true)) {
            throw new IOException("cannot make " + script + " executable");
        }
        shell.environment().merge("PATH", directory.toString(), (path, first) -> first + File.pathSeparator + path);
    }

    /** Returns the command that runs {@code balsa} from the classes under test. */
    public static List<String> java() {
        return ServerJvm.command();
    }

    /** Returns the server's output so far. */
    public String logged() throws IOException {
        return Files.readString(log.toPath());
    }

    Path log() {
        return log.toPath();
    }

    Exits exits() {
        return exits;
    }

    public String id() {
        return id;
    }

    /** Returns the base URL of the HTTP API. */
    public URI http() {
        return http;
    }

    /** Runs the server on this disk from its next start on, or without delays if it is null. */
    public void useDisk(@Nullable SlowDisk disk) {
        this.disk = disk;
    }

    /** Returns the disk that was passed to {@link #useDisk}. */
    public SlowDisk disk() {
        return Objects.requireNonNull(disk, id + " has no slow disk");
    }

    public void start() throws IOException {
        if (isAlive()) {
            throw new IllegalStateException(id + " is running already");
        }
        List<String> command = command(java, "server", arguments);
        process = new ProcessBuilder(disk == null ? command : disk.wrap(command))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                .start();
        exits.started(process);
        Orphans.prevent(process);
    }

    /** Adds arguments for later starts. */
    public void addArguments(String... more) {
        arguments.addAll(List.of(more));
    }

    /** Returns the arguments of {@code balsa server}. */
    public List<String> arguments() {
        return List.copyOf(arguments);
    }

    /** Runs {@code balsa} with this command from the next start on. */
    public void useJava(List<String> command) {
        java = List.copyOf(command);
    }

    /** Waits until the server is ready, and fails if it exits. */
    public void awaitReady(KvHttp kv, Duration limit) {
        Wait.until(this + " is ready", limit, () -> {
            checkAlive();
            return kv.isReady(http);
        });
    }

    void checkAlive() {
        if (!isAlive()) {
            throw new AssertionError(this + " exited with code " + awaitExit());
        }
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Returns the ID of the most recently started process. */
    public long pid() {
        return running().pid();
    }

    /** Sends SIGKILL, and waits for the process to exit. */
    public void kill() {
        killAsync();
        awaitExit();
    }

    /** Sends SIGKILL without waiting. */
    public void killAsync() {
        exits.expect(Exits.KILLED);
        running().destroyForcibly();
    }

    /** Sends SIGTERM, and returns the exit code. */
    public int terminate() {
        exits.expect(Exits.TERMINATED);
        running().destroy();
        return awaitExit();
    }

    /** Like {@link #terminate}, for a server that cannot shut down gracefully. */
    public int terminateHung() {
        exits.expect(Exits.HALTED);
        return terminate();
    }

    /** Sends SIGSTOP. */
    public void pause() {
        signal("STOP");
    }

    /** Sends SIGCONT. */
    public void resume() {
        signal("CONT");
    }

    public int awaitExit() {
        Process ending = running();
        try {
            if (!ending.waitFor(EXIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                signal("QUIT"); // Writes a thread dump to the log.
                ending.waitFor(1, TimeUnit.SECONDS);
                throw new AssertionError(id + " did not exit within " + EXIT_SECONDS_MAX + " s; see " + log);
            }
            return ending.exitValue();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    public void signal(String name) {
        try {
            if (!Signals.send(name, pid())) {
                throw new AssertionError("kill -" + name + " " + id + " failed");
            }
        } catch (IOException failed) {
            throw new AssertionError(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    private Process running() {
        return Objects.requireNonNull(process, id + " was never started");
    }

    @Override
    public String toString() {
        return id + " (log: " + log + ")";
    }
}
