package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.balsa.cli.Balsa;
import io.balsa.cli.launch.DoctorCommand;
import io.balsa.cli.launch.ServerCommand;
import io.balsa.cli.settings.Settings;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.node.loop.RaftThread;
import io.balsa.process.Ports;
import io.balsa.raft.NodeId;
import io.balsa.server.Host;
import io.balsa.server.Server;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.datadir.DataDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * The fixture for a real server in the test's JVM. It has free ports and a config file, whose settings the options of each
 * method override. Unless a test sets timeouts, it starts with {@link #STEADY}.
 */
public final class LocalNode implements AutoCloseable {
    public static final Duration WAIT_MAX = Duration.ofMinutes(2);

    /** Election timeouts that outlast the stalls of a busy machine. */
    public static final String STEADY = "--election-ms=2000-3000";

    /** For a sole voter, which cannot lose an election, but waits for a timeout after each restart. */
    public static final String SOLE_VOTER = "--preset=standard";

    public record Run(int exit, String output) {}

    public final String id;
    public final Path data;
    public final Path file;
    public final int httpPort = Ports.free();
    public final int raftPort = Ports.free();
    public final String http = "127.0.0.1:" + httpPort;
    public final String url = "http://" + http;
    public final String raft = "127.0.0.1:" + raftPort;
    private volatile @Nullable Server server;
    private long memoryBytes = Runtime.getRuntime().maxMemory();

    public LocalNode(Path parent, String id) throws IOException {
        this.id = id;
        data = Files.createDirectories(parent).resolve(id);
        file = Files.write(
                parent.resolve(id + ".conf"),
                List.of(
                        "id = " + id,
                        "data-dir = " + data,
                        "http = " + http,
                        "raft = " + raft,
                        "log-map-gb = 1",
                        "state-map-gb = 1",
                        "min-free-mb = 0"));
    }

    public static String peers(LocalNode... nodes) {
        return Stream.of(nodes).map(node -> node.id + "=" + node.raft).collect(Collectors.joining(",", "--peers=", ""));
    }

    public ServerConfig config(String... options) {
        ServerCommand command = new ServerCommand();
        String[] arguments = with(options, "--config=" + file);
        line(command, Map.of(), arguments).parseArgs(arguments);
        return command.config();
    }

    /** From its next start on, the server derives its buffer limits from this heap size. */
    public void limitMemory(long bytes) {
        memoryBytes = bytes;
    }

    /** Starts the server, and returns what was logged meanwhile. */
    public String start(String... options) throws IOException, InterruptedException {
        return startUntilLogged("", options);
    }

    public String startUntilLogged(String text, String... options) throws IOException, InterruptedException {
        return runUntilLogged(
                text, () -> server = Server.start(config(steady(options)), Host.embedded(memoryBytes), 0));
    }

    /** A step of a test that may block. */
    public interface Action {
        void run() throws IOException, InterruptedException;
    }

    /** Runs an action, waits until a server in this JVM has logged {@code text}, and returns what was logged meanwhile. */
    public static String runUntilLogged(String text, Action action) throws IOException, InterruptedException {
        StringWriter log = new StringWriter();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                log.write(event + "\n");
            }
        };
        appender.start();
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(appender);
        try {
            action.run();
            await().pollDelay(Duration.ZERO)
                    .atMost(WAIT_MAX)
                    .untilAsserted(() -> assertThat(log.toString()).contains(text));
        } finally {
            root.detachAppender(appender);
        }
        return log.toString();
    }

    private static String[] steady(String... options) {
        boolean hasTimeouts =
                Stream.of(options).anyMatch(option -> option.matches("--(election-ms|heartbeat-ms|preset).*"));
        return hasTimeouts ? options : with(options, STEADY);
    }

    /** Waits until {@code /readyz} would succeed. */
    public void awaitReady() {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(WAIT_MAX)
                .until(Objects.requireNonNull(server, "not started")::isReady);
    }

    public boolean isRunning() {
        return server != null;
    }

    /** Returns the running server's Raft thread, which has operations that no route offers. */
    public RaftThread raftThread() throws ReflectiveOperationException {
        Field field = Server.class.getDeclaredField("raftThread");
        field.setAccessible(true);
        return (RaftThread) field.get(Objects.requireNonNull(server, "not started"));
    }

    public List<Executor> eventLoops() {
        return Objects.requireNonNull(server, "not started").eventLoops();
    }

    /** Returns a builder for a client of this server, with timeouts that outlast a busy machine. */
    public ClientBuilder client() {
        return BalsaClient.builder().endpoints(url).connectTimeout(WAIT_MAX).deadline(WAIT_MAX);
    }

    public Run check(String... options) {
        return check(Map.of(), options);
    }

    public Run check(Map<String, String> environment, String... options) {
        String[] arguments = with(options, "--config=" + file, "--check");
        return run(line(new ServerCommand(), environment, arguments), arguments);
    }

    public Run doctor(String... options) {
        return run(Balsa.forSingleCommand(new DoctorCommand()), with(options, "--config=" + file, "--"));
    }

    /** Runs a client command against this server until it succeeds: membership changes are accepted one at a time. */
    public String balsa(String... command) {
        String[] arguments = with(new String[] {"--endpoints=http://" + http, "--timeout=1m"}, command);
        return await().atMost(WAIT_MAX)
                .until(() -> run(Balsa.commandLine(Map.of(), arguments), arguments), run -> run.exit() == 0)
                .output();
    }

    public void awaitVoters(int count) {
        await().atMost(WAIT_MAX)
                .untilAsserted(() -> assertThat(DataDirectory.inspect(data, null, NodeId.parse(id))
                                .members()
                                .voters())
                        .hasSize(count));
    }

    public static Run run(CommandLine line, String... arguments) {
        StringWriter output = new StringWriter();
        int exit = line.setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(arguments);
        return new Run(exit, output.toString());
    }

    private static CommandLine line(ServerCommand command, Map<String, String> environment, String... arguments) {
        CommandLine line = Balsa.forSingleCommand(command);
        Settings.apply(line, List.of(arguments), environment);
        return line;
    }

    private static String[] with(String[] last, String... first) {
        List<String> all = new ArrayList<>(List.of(first));
        all.addAll(List.of(last));
        return all.toArray(String[]::new);
    }

    @Override
    public void close() {
        stop();
    }

    /** Stops the server. It can be started again. */
    public void stop() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    /** Stops the server like {@code kill -9}. It can be started again. */
    public void kill() {
        if (server != null) {
            server.crash();
            server.abandon();
            server = null;
        }
    }
}
