package io.balsa.cli.lock;

import io.balsa.base.platform.Platform;
import io.balsa.base.platform.ProgramFiles;
import io.balsa.cli.supervisor.Messages;
import io.balsa.cli.supervisor.OverwriteExit;
import io.balsa.cli.supervisor.Supervisor;
import io.balsa.cli.supervisor.Supervisor.Leftovers;
import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.DurationConverter;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a command while a lock is held, for {@code balsa lock} and {@code balsa elect}. */
abstract class LockedCommand extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the lock or election.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "CMD",
            description = "Command and arguments to run, given after --. They are not interpreted by a shell.")
    private List<String> command = List.of();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            defaultValue = "15s",
            converter = DurationConverter.class,
            description = "Time to live of the lock. If this machine fails, the lock is"
                    + " released after this time. Default: ${DEFAULT-VALUE}")
    private Duration ttl = Duration.ofSeconds(15);

    @Option(
            names = "--value",
            paramLabel = "TEXT",
            description = "Value that identifies the holder to other clients, such as an address.")
    private String value = "";

    private volatile boolean isProgramRunning;
    private final ProgramFiles files = new ProgramFiles();
    private @Nullable Messages messages;

    /** Acquires the lock and runs the command, possibly repeatedly. Returns the exit code. */
    abstract int run(DistributedLock lock, Supervisor supervisor) throws IOException, InterruptedException;

    /**
     * Returns whether to exit with an error if the lock's holder cannot be looked up at startup. If false, the failure
     * is only printed, and the command also continues in a cluster that replaces its own.
     */
    abstract boolean needsServers();

    /** Throws {@link IllegalArgumentException} for unusable options, before any server is contacted. */
    void checkOptions() {}

    @Override
    public final Integer call() throws InterruptedException {
        checkOptions();
        Platform.CURRENT.requireIntactArguments(command);
        Messages output = new Messages(err());
        messages = output;
        Supervisor supervisor;
        try {
            supervisor = new Supervisor(ttl, this::printError);
        } catch (IOException unsupported) {
            try (output) {
                output.print("the command was not started, because balsa could not stop it after losing the lock: "
                        + unsupported.getMessage());
            }
            return ExitCodes.BALSA_FAILED;
        }
        // The messages are flushed first, because closing the supervisor may kill this process.
        try (supervisor;
                output;
                OverwriteExit overwriteExit = new OverwriteExit()) {
            overwriteExit.start(files, output, () -> isProgramRunning);
            return connectAndRun(supervisor);
        }
    }

    private int connectAndRun(Supervisor supervisor) throws InterruptedException {
        try (BalsaClient client =
                options.builder().followReplacement(!needsServers()).build()) {
            DistributedLock lock = client.lock(name).ttl(ttl).value(value);
            printHolder(lock);
            return run(lock, supervisor);
        } catch (BalsaException | IOException failure) {
            printError(failure.getMessage());
            return ExitCodes.BALSA_FAILED;
        } catch (Error failure) {
            String change = files.explain(failure);
            if (change != null) {
                OverwriteExit.halt(Objects.requireNonNull(messages), change);
            }
            throw failure;
        }
    }

    private void printHolder(DistributedLock lock) {
        try {
            Optional<Holder> holder = lock.holder();
            holder.ifPresent(other -> printError("waiting for the lock " + name + ", held with fencing token "
                    + other.fence() + (other.value().isEmpty() ? "" : " by " + other.value())));
        } catch (BalsaException failure) {
            if (needsServers()) {
                throw failure;
            }
            printError("could not look up the current leader, joining the election anyway: " + failure.getMessage());
        }
    }

    final void printError(@Nullable String message) {
        Objects.requireNonNull(messages).print(message);
    }

    /** Returns the environment variables with which a child process reaches the same cluster. */
    final Map<String, String> connectionVariables() {
        return options.environment();
    }

    /**
     * Runs the command and returns its exit code, or empty if the lock was lost. In both cases, all its processes have
     * exited.
     */
    final OptionalInt runUnder(Held held, Supervisor supervisor, Leftovers leftovers) throws InterruptedException {
        Map<String, String> variables = new HashMap<>(connectionVariables());
        variables.put(FenceOptions.LOCK, held.name());
        variables.put(FenceOptions.FENCE, Long.toString(held.fence()));
        isProgramRunning = true;
        try {
            return supervisor.run(command, variables, held, leftovers);
        } finally {
            isProgramRunning = false;
        }
    }
}
