package io.balsa.cli.history;

import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.cli.launch.DoctorCommand;
import io.balsa.client.BalsaClient;
import io.balsa.testkit.LocalNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A real server, with a client and a command line that use it. */
final class HistoryServer implements AutoCloseable {
    final BalsaClient client;

    private final LocalNode server;
    private final String url;

    /** The result of a command. */
    record Run(int exit, String out, String err) {}

    HistoryServer(Path directory) throws IOException, InterruptedException {
        server = new LocalNode(directory, "n1");
        server.start();
        url = server.url;
        client = server.client().build();
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(() -> client.history().enable().enabled());
    }

    long revision() {
        return client.history().status().revision();
    }

    /** Runs a command without a terminal. The arguments are separated by spaces. */
    Run run(String command) {
        return run(command, InputStream.nullInputStream(), false);
    }

    /** Returns the output of {@code balsa doctor}. */
    String doctor() {
        StringWriter out = new StringWriter();
        Balsa.forSingleCommand(new DoctorCommand())
                .setOut(new PrintWriter(out, true))
                .execute("--endpoints", url, "--timeout", "2m");
        return out.toString();
    }

    /** Runs a command on a terminal, and performs an action while the command waits for the answer. */
    Run answer(String command, Runnable meanwhile, String answer) {
        InputStream keyboard = new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                if (pos == 0) {
                    meanwhile.run();
                }
                return super.read(into, offset, length);
            }
        };
        return run(command, keyboard, true);
    }

    private Run run(String command, InputStream in, boolean isTerminal) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
        arguments.addAll(List.of("--endpoints", url, "--timeout", "2m"));
        int exit = Balsa.commandLine(
                        in,
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        () -> isTerminal,
                        arguments.get(0))
                .execute(arguments.toArray(String[]::new));
        return new Run(exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        client.close();
        server.close();
    }
}
