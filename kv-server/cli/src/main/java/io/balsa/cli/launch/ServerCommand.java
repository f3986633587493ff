package io.balsa.cli.launch;

import io.balsa.base.logging.LogQueue;
import io.balsa.base.logging.Logging;
import io.balsa.cli.settings.Settings;
import io.balsa.peer.transport.PeerResolver;
import io.balsa.report.health.ControlGroup;
import io.balsa.report.health.OpenFileLimit;
import io.balsa.server.Host;
import io.balsa.server.ServerRunner;
import io.balsa.server.check.ConnectionCapacity;
import io.balsa.server.check.ServiceUserCheck;
import io.balsa.server.check.StartupCheck;
import io.balsa.server.check.StartupReport;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.options.MemoryLimits;
import io.balsa.server.options.ServerOptions;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code balsa server}: runs a server until SIGTERM, SIGINT or a fatal error. */
@Command(
        name = "server",
        description = "Run a server. On SIGTERM or SIGINT, a leader transfers leadership before it shuts down.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Example: a server with TLS and authentication, using certificates from 'balsa cert':",
            "  balsa server --id n1 --data-dir data/n1 --auth \\",
            "    --http 10.0.0.1:8081 --raft 10.0.0.1:9081 --tls-ca certs/ca.pem \\",
            "    --tls-cert certs/n1.pem --tls-key certs/n1-key.pem",
            "",
            "Example: a single-server cluster that accepts only local connections:",
            "  balsa server --id n1 --data-dir data/n1",
            "",
            "Example: the first server of a three-server cluster:",
            "  balsa server --id n1 --data-dir data/n1 \\",
            "    --http 127.0.0.1:8081 --raft 127.0.0.1:9081 \\",
            "    --peers n1=127.0.0.1:9081,n2=127.0.0.1:9082,n3=127.0.0.1:9083",
            "",
            "Example: add a server to an existing cluster:",
            "  balsa server --id n4 --data-dir data/n4 \\",
            "    --http 127.0.0.1:8084 --raft 127.0.0.1:9084 --join",
            "  balsa member add n4=127.0.0.1:9084",
            "",
            "An argument of the form @FILE is replaced by the arguments in that file.",
            "Exit codes: 0 clean shutdown, 2 usage error, 4 startup failed,"
                    + " 70 halted after a disk failure or an internal error."
        })
public final class ServerCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // Set by picocli.
    private CommandSpec spec;

    @Mixin
    private ServerOptions options = new ServerOptions();

    @Override
    public Integer call() throws InterruptedException {
        PeerResolver.shortenJvmCache();
        Logging.use(options.logFormat());
        if (MemoryLimits.ofThisJvm().allowsBufferPool()) {
            // Netty judges by the heap size alone, and would allocate a new buffer for every large read and write.
            System.getProperties().putIfAbsent("io.netty.allocator.lowMemory", "false");
        }
        ServerConfig config = config();
        if (options.isCheckOnly()) {
            return print(withMemoryCheck(
                    config, check(config, MemoryLimits.ofThisJvm().clientBudgetBytes())));
        }
        ServerRunner run = new ServerRunner(config, process());
        Runtime.getRuntime().addShutdownHook(new Thread(() -> ShutdownLimit.run(run::stop), "shutdown-limit"));
        Logging.useQueue();
        StartupCheck.log(withMemoryCheck(config, withUnknownVariables(openFilesCheck())));
        FatalErrorExit.install();
        // Install the signal handlers on another thread, so that they do not delay startup.
        new Thread(() -> ShutdownSignals.exitWith(ServerRunner.EXIT_OK), "signals").start();
        return run.runUntilStopped();
    }

    private static Host process() {
        // The heap limit serves as the memory budget. By default, the JVM derives it from the container's memory, and
        // uses the same limit for direct memory.
        Runtime jvm = Runtime.getRuntime();
        return new Host(
                MemoryLimits.ofThisJvm().clientBudgetBytes(),
                () -> {
                    try {
                        LogQueue.SERVER.flushBeforeExit();
                    } finally {
                        jvm.halt(ServerRunner.EXIT_HALTED);
                    }
                },
                false);
    }

    /** Runs the checks that do not depend on the server's memory. */
    StartupReport check(ServerConfig config) {
        return check(config, Long.MAX_VALUE);
    }

    private StartupReport check(ServerConfig config, long clientBudgetBytes) {
        // This shell has another limit on open files than the service.
        ConnectionCapacity capacity = new ConnectionCapacity(clientBudgetBytes, Long.MAX_VALUE);
        StartupReport report = StartupCheck.run(config, capacity);
        capacity.check(config, report);
        ServiceUserCheck.run(config, report);
        return withUnknownVariables(report);
    }

    /**
     * Adds a warning for each unknown environment variable. It is not an error, because Kubernetes sets variables such
     * as BALSA_SERVER_PORT for a service named balsa-server.
     */
    private StartupReport withUnknownVariables(StartupReport report) {
        if (spec.defaultValueProvider() instanceof Settings sources) {
            sources.unknownVariables()
                    .forEach((name, closest) -> report.ignored(
                            name, "this environment variable is not a setting", "Did you mean " + closest + "?"));
        }
        return report;
    }

    /** Not part of {@link #check}, because {@code balsa doctor} runs with other JVM flags than the server. */
    private static StartupReport withMemoryCheck(ServerConfig config, StartupReport report) {
        long directBytes = MemoryLimits.ofThisJvm().directBytes();
        if (config.store().writeBufferBytes() > directBytes / 2) {
            report.warning(
                    "little-memory",
                    "--write-buffer-mb",
                    "the buffer can take more than half of the JVM's " + (directBytes >> 20)
                            + " MiB of direct memory, so the server may run out of memory",
                    "Lower it, or raise -XX:MaxDirectMemorySize.");
        }
        return report;
    }

    /** Not part of {@link #check}, because a shell has another limit than the service. */
    private static StartupReport openFilesCheck() {
        StartupReport report = new StartupReport();
        OpenFileLimit.of(new ControlGroup(Path.of("/"), "self"))
                .flatMap(limit -> limit.finding("this process"))
                .ifPresent(few -> report.warning(few.name(), few.where(), few.what(), few.mend()));
        return report;
    }

    private int print(StartupReport report) {
        for (StartupReport.Item item : report.items()) {
            spec.commandLine()
                    .getErr()
                    .println("balsa: " + item.severity().name().toLowerCase(Locale.ROOT) + ": " + item.text());
        }
        if (!report.of(StartupReport.Severity.ERROR).isEmpty()) {
            return ServerRunner.EXIT_COULD_NOT_START;
        }
        Path settings = options.settingsFile();
        spec.commandLine().getOut().println("the configuration is valid" + (settings == null ? "" : ": " + settings));
        return 0;
    }

    public ServerConfig config() {
        return options.config();
    }
}
