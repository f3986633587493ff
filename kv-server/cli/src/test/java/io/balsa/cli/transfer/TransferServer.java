package io.balsa.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.ListQuery;
import io.balsa.testkit.LocalNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A real server in this process, and the command line for it. */
final class TransferServer implements AutoCloseable {
    final String url;
    final int port;
    final BalsaClient client;
    private final LocalNode server;

    record Result(int exit, String out, String err) {
        Result succeeded() {
            assertThat(exit).as(err).isZero();
            return this;
        }

        void failed(int expected, String... messages) {
            assertThat(err).contains(messages);
            assertThat(exit).as(err).isEqualTo(expected);
        }
    }

    TransferServer(Path directory, String... options) throws IOException, InterruptedException {
        server = new LocalNode(directory, "n1");
        server.start(options);
        url = server.url;
        port = server.httpPort;
        client = server.client().build();
    }

    Result balsa(String... arguments) {
        return run(url, new byte[0], List.of(arguments));
    }

    /** Imports from standard input. */
    Result load(byte[] input, String... options) {
        List<String> arguments = new ArrayList<>(List.of("import", "-"));
        arguments.addAll(List.of(options));
        return run(url, input, arguments);
    }

    Result load(String input, String... options) {
        return load(input.getBytes(StandardCharsets.UTF_8), options);
    }

    static Result run(String endpoint, byte[] input, List<String> arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of("--endpoints", endpoint, "--timeout", "1m"));
        int exit = Balsa.commandLine(
                        new ByteArrayInputStream(input),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        all.get(0))
                .execute(all.toArray(String[]::new));
        return new Result(exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /** Returns all keys with their values in hexadecimal. */
    Map<String, String> contents() {
        Map<String, String> contents = new TreeMap<>();
        client.list(ListQuery.all().withPageSize(1_000))
                .forEach(item ->
                        contents.put(item.key().toString(), HexFormat.of().formatHex(item.valueBytes())));
        return contents;
    }

    static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }

    void clear() {
        client.list(ListQuery.all().withoutValues().withPageSize(1_000))
                .map(item -> client.deleteAsync(item.key()))
                .toList()
                .forEach(deleted -> assertThat(deleted.join()).isTrue());
    }

    @Override
    public void close() {
        client.close();
        server.close();
    }
}
