package io.balsa.cli.files.pull;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.base.arguments.Arguments;
import io.balsa.base.platform.Platform;
import io.balsa.base.platform.ProgramFiles;
import io.balsa.cli.files.FileErrors;
import io.balsa.cli.files.FilePrefix;
import io.balsa.cli.files.SizeLimit;
import io.balsa.cli.plan.Values;
import io.balsa.cli.supervisor.Messages;
import io.balsa.cli.supervisor.OverwriteExit;
import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.CommandText;
import io.balsa.cli.support.DurationConverter;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Interruption;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.ClientBuilder;
import io.balsa.client.Consistency;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa pull}. */
@Command(
        name = "pull",
        mixinStandardHelpOptions = true,
        description = {
            "Write the keys of one revision to a directory as files, and switch to them atomically.",
            "The key PREFIX/a/b.conf becomes the file a/b.conf, with mode 0640. Files that this command did not create"
                    + " are never changed. A prefix is limited to " + SizeLimit.TEXT + ". The check and the reload get"
                    + " the variables BALSA_DIR and BALSA_REVISION, and write to standard error."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa pull /etc/app --prefix config/app",
            "  balsa pull /etc/app --prefix config/app --watch --lock app --reload ./reload",
            "",
            "Exit codes: 1 no keys, 3 the check failed, the lock timed out, or the change is held back or incomplete,"
                    + " 4 another failure, 7 the reload failed."
        })
public final class PullCommand extends ClusterCommand {
    private static final long RETRY_SECONDS_MAX = 30;

    @Parameters(paramLabel = "DIR", description = "Directory for the files of this prefix. It is created if necessary.")
    private String directory = "";

    @Option(
            names = "--prefix",
            required = true,
            paramLabel = "PREFIX",
            converter = FilePrefix.Converter.class,
            description = "Prefix of the keys. A trailing slash is optional.")
    private @Nullable FilePrefix prefix;

    @Option(names = "--watch", description = "Follow changes until interrupted, and retry after failures.")
    private boolean watch;

    @Option(
            names = "--lock",
            paramLabel = "NAME",
            description = "Switch and reload one host at a time. A change whose reload fails does not reach further"
                    + " hosts. A host without files does not wait.")
    private @Nullable String lock;

    @Option(
            names = "--lock-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Time after which the wait for the lock counts as a failure. Default: no limit")
    private @Nullable Duration lockTimeout;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "Time for which a replaced version stays readable. A program that walks DIR sees both versions"
                            + " meanwhile, and the reload waits. Default: 1s")
    private Duration grace = Duration.ofSeconds(1);

    @Mixin
    private final Hooks hooks = new Hooks();

    private final Semaphore events = new Semaphore(0);

    @Override
    public Integer call() throws InterruptedException {
        validate();
        Path path = Arguments.file(directory);
        ClientBuilder builder = options.builder()
                .consistency(Consistency.LINEARIZABLE)
                .followReplacement(watch)
                .releaseLocksOnClose(false);
        try (Messages messages = new Messages(err());
                OverwriteExit overwriteExit = new OverwriteExit()) {
            overwriteExit.start(new ProgramFiles(), messages, hooks::isRunning);
            try (BalsaClient client = builder.build();
                    TargetDirectory target = TargetDirectory.open(path, grace);
                    Puller puller = puller(client, target, messages)) {
                return run(puller, target, messages);
            } catch (IOException failure) {
                messages.print(FileErrors.describe(failure));
                return failure instanceof PullException known ? known.exitCode : ExitCodes.NOT_APPLIED;
            }
        }
    }

    private void validate() {
        if (!Platform.CURRENT.switchesLinks()) {
            throw new IllegalArgumentException(
                    "pull does not work on Windows, because it needs symbolic links; use WSL 2");
        }
        if (directory.isEmpty()) {
            throw new IllegalArgumentException("DIR must not be empty; use . for the current directory");
        }
        if (lock != null && (lock.isEmpty() || lock.getBytes(UTF_8).length > RolloutLock.NAME_BYTES_MAX)) {
            throw new IllegalArgumentException("--lock needs a name of 1 to " + RolloutLock.NAME_BYTES_MAX + " bytes");
        }
        if (lockTimeout != null && (lock == null || lockTimeout.compareTo(RolloutLock.YEAR) > 0)) {
            throw new IllegalArgumentException("--lock-timeout requires --lock, and must not exceed 365d");
        }
        if (grace.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("--grace must not exceed 1h");
        }
        hooks.validate();
    }

    private Puller puller(BalsaClient client, TargetDirectory target, Messages messages) {
        // The messages go to a service's log, and their reader has a different environment.
        Reporter reporter =
                new Reporter(client, CommandText.of(line()).withVariables(System.getenv()), messages::print);
        PrefixSource source = new PrefixSource(client, Objects.requireNonNull(prefix), events::release, reporter);
        Duration waitMax = Objects.requireNonNullElse(lockTimeout, RolloutLock.YEAR);
        RolloutLock rollout = lock == null
                ? null
                : new RolloutLock(client, lock, hostName() + ":" + target.root(), waitMax, events::release, reporter);
        return new Puller(source, target, hooks, rollout, reporter);
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException unresolved) {
            return String.valueOf(unresolved.getMessage()).split(":", 2)[0]; // The message starts with the name.
        }
    }

    /** Takes a step after each event. A signal lets the current step finish, so that it interrupts no reload. */
    private int run(Puller puller, TargetDirectory target, Messages messages) throws IOException, InterruptedException {
        Interruption interruption = Interruption.listen(() -> {
            puller.stop();
            events.release();
        });
        boolean isUpToDate = false;
        long retrySeconds = 1;
        String reported = null;
        while (!interruption.isInterrupted()) {
            target.requireNotLost();
            try {
                Puller.Result result = puller.step();
                boolean hasEvent = awaitGrace(target);
                if (result != null) {
                    if (result.changed() || !isUpToDate) {
                        print(result);
                    }
                    if (!watch) {
                        return ExitCodes.OK;
                    }
                    retrySeconds = 1;
                }
                isUpToDate = result != null;
                reported = null;
                var _ = hasEvent || awaitEvent(target, Long.MAX_VALUE);
            } catch (IOException | BalsaException failure) {
                if (!watch) {
                    throw failure;
                }
                String message = FileErrors.describe(failure);
                if (!message.equals(reported)) {
                    messages.print(message);
                }
                isUpToDate = false;
                // Each transaction of a large push is an event, and would repeat the message.
                reported = awaitEvent(target, retrySeconds) ? message : null;
                retrySeconds = Math.min(2 * retrySeconds, RETRY_SECONDS_MAX);
            }
            events.drainPermits();
        }
        return interruption.exitCode(ExitCodes.OK);
    }

    /** Deletes the replaced versions when they are due. Returns true early if a watch has an event to handle. */
    private boolean awaitGrace(TargetDirectory target) throws IOException, InterruptedException {
        for (long nanos = target.graceNanos(); nanos >= 0; nanos = target.graceNanos()) {
            boolean hasEvent = events.tryAcquire(nanos, TimeUnit.NANOSECONDS);
            if (target.graceNanos() == 0) {
                target.cleanUp();
            }
            if (hasEvent && watch) {
                return true;
            }
        }
        return false;
    }

    /** Returns true after an event, and false after the time or the loss of the directory. */
    private boolean awaitEvent(TargetDirectory target, long seconds) throws InterruptedException {
        for (long waited = 0; waited < seconds && !target.isLost(); waited++) {
            if (events.tryAcquire(1, TimeUnit.SECONDS)) {
                return true;
            }
        }
        return false;
    }

    private void print(Puller.Result result) throws IOException {
        long revision = result.files().revision();
        int count = result.files().files().size();
        String state = result.changed() ? "switched to" : "up to date at";
        print(state + " revision " + revision + " (" + Values.count(count, "file") + ")", json -> {
            json.writeNumberProperty("revision", revision);
            json.writeNumberProperty("files", count);
            json.writeBooleanProperty("changed", result.changed());
        });
    }
}
