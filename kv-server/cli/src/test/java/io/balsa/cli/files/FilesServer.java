package io.balsa.cli.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.Txn;
import io.balsa.client.TxnOperation;
import io.balsa.testkit.LocalNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import picocli.CommandLine;

/** A real server without history, and commands that use it. */
public final class FilesServer implements AutoCloseable {
    public final LocalNode node;
    public final BalsaClient client;

    private final List<Run> runs = new ArrayList<>();

    /** A command on its own thread. */
    public static final class Run {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final ByteArrayOutputStream err = new ByteArrayOutputStream();
        private final CompletableFuture<Integer> exit = new CompletableFuture<>();
        private final Thread thread;

        private Run(InputStream in, boolean isTerminal, String... arguments) {
            CommandLine line = Balsa.commandLine(
                    in,
                    new PrintStream(out, true, UTF_8),
                    new PrintStream(err, true, UTF_8),
                    () -> isTerminal,
                    arguments);
            thread = new Thread(() -> exit.complete(line.execute(arguments)));
            thread.start();
        }

        public Run exits(int code) {
            assertThat(exit.orTimeout(2, TimeUnit.MINUTES).join()).as(this::err).isEqualTo(code);
            return this;
        }

        public String out() {
            return out.toString(UTF_8);
        }

        public String err() {
            return err.toString(UTF_8);
        }

        /** Waits for a text in the output. */
        public Run prints(String text) {
            eventually(() -> assertThat(out() + err()).contains(text));
            return this;
        }

        public void stop() {
            eventually(() -> {
                thread.interrupt();
                assertThat(exit).succeedsWithin(Duration.ofSeconds(5));
            });
        }
    }

    public FilesServer(Path directory) throws IOException, InterruptedException {
        node = new LocalNode(directory, "n1");
        node.start(LocalNode.SOLE_VOTER);
        node.awaitReady();
        client = node.client().build();
    }

    public static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(LocalNode.WAIT_MAX)
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    /** Writes keys and values in one transaction, and returns its revision. */
    public long put(String... pairs) {
        TxnOperation[] puts = new TxnOperation[pairs.length / 2];
        Arrays.setAll(puts, i -> Txn.put(pairs[2 * i], pairs[2 * i + 1]));
        return client.commit(Txn.when().then(puts)).revision();
    }

    /** Starts a command for the prefix {@code p} and without a grace period, unless the options specify otherwise. */
    public Run start(String command, Path directory, String... options) {
        return start(InputStream.nullInputStream(), false, command, directory, options);
    }

    public Run start(InputStream in, boolean isTerminal, String command, Path directory, String... options) {
        List<String> arguments = new ArrayList<>(List.of(command, directory.toString()));
        arguments.addAll(List.of(options));
        Map.of("--prefix", "p", "--endpoints", node.url, "--timeout", "1m").forEach((option, value) -> {
            if (!arguments.contains(option)) {
                arguments.addAll(List.of(option, value));
            }
        });
        if (command.equals("pull") && !arguments.contains("--grace")) {
            arguments.addAll(List.of("--grace", "0s"));
        }
        Run run = new Run(in, isTerminal, arguments.toArray(String[]::new));
        runs.add(run);
        return run;
    }

    /** Starts a command on a terminal, and agrees to its question after an action. */
    public Run confirmAfter(Runnable action, String command, Path directory, String... options) throws IOException {
        try (PipedOutputStream keyboard = new PipedOutputStream()) {
            Run run = start(new PipedInputStream(keyboard), true, command, directory, options)
                    .prints("[y/N]");
            action.run();
            keyboard.write("y\n".getBytes(UTF_8));
            return run;
        }
    }

    public Run rollBack(String prefix, long revision, String... options) {
        List<String> arguments = new ArrayList<>(
                List.of("rollback", "--prefix", prefix, "--to=" + revision, "--yes", "--keys-only", "--timeout=1m"));
        arguments.add("--endpoints=" + node.url);
        arguments.addAll(List.of(options));
        return new Run(InputStream.nullInputStream(), false, arguments.toArray(String[]::new));
    }

    /** Runs the command with this name that another one has advised, exactly as printed, and agrees to its question. */
    public Run follow(Run stopped, String name) throws IOException {
        Matcher advice = Pattern.compile("run: balsa (" + name + "(?:'[^']*'|[^;'\n])*+)")
                .matcher(stopped.err());
        assertThat(advice.find()).as(stopped::err).isTrue();
        Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\0' " + advice.group(1)).start();
        String words = new String(shell.getInputStream().readAllBytes(), UTF_8);
        Run run = new Run(new ByteArrayInputStream("y\n".getBytes(UTF_8)), true, words.split("\0", 0));
        runs.add(run);
        return run;
    }

    /** Stops the commands, and deletes the keys and locks. */
    public void reset() {
        runs.forEach(Run::stop);
        runs.clear();
        client.deletePrefix("p");
        eventually(() -> {
            client.locks("").forEach(holder -> client.endLease(holder.fence()));
            assertThat(client.locks("")).isEmpty();
        });
    }

    @Override
    public void close() {
        runs.forEach(Run::stop);
        client.close();
        node.close();
    }
}
