package io.balsa.port.etcd.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.etcd.EtcdClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs etcdctl against some servers in turn, and records a transcript with IDs and remaining times masked. */
final class Etcdctl {
    private final Path program;
    private final List<Integer> ports;
    private final List<String> transcript = new ArrayList<>();
    private int started;

    Etcdctl(Path program, List<Integer> ports) {
        this.program = program;
        this.ports = ports;
    }

    List<String> transcript() {
        return transcript.stream()
                .map(line -> line.replaceAll("\\b[0-9a-f]{14,20}\\b", "ID")
                        .replaceAll("(\"raft_term\":|\"RaftTerm\" : )\\d+", "$1TERM")
                        .replaceAll("remaining\\(\\d+s\\)", "remaining(TIME)"))
                .toList();
    }

    /** Starts a command whose arguments are separated by spaces. The caller ends the process. */
    Process start(String command) throws IOException {
        transcript.add("$ etcdctl " + command);
        List<String> line = new ArrayList<>(List.of(
                program.toString(),
                "--endpoints=127.0.0.1:" + ports.get(started++ % ports.size()),
                "--dial-timeout=2m",
                "--command-timeout=2m",
                "--keepalive-timeout=2m"));
        line.addAll(List.of(command.split(" ", -1)));
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
        Process process = builder.start();
        // Ends a blocked read of its output.
        CompletableFuture.delayedExecutor(EtcdClient.WAIT_MAX.toSeconds(), TimeUnit.SECONDS)
                .execute(process::destroyForcibly);
        return process;
    }

    /** Runs a command to its end, and returns its output. */
    List<String> run(String command, String... input) throws IOException, InterruptedException {
        Process process = start(command);
        try (OutputStream out = process.getOutputStream()) {
            for (String line : input) {
                out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            }
        }
        List<String> output = read(process, Integer.MAX_VALUE);
        transcript.add("exit " + process.waitFor());
        return output;
    }

    /** Records the first lines of a long-running command, and then stops it. */
    void follow(String command, int lines) throws IOException, InterruptedException {
        Process process = start(command);
        try {
            assertThat(read(process, lines)).as(command).hasSize(lines);
        } finally {
            stop(process);
        }
    }

    /** Records up to this many lines of output, without the client library's log. */
    List<String> read(Process process, int lines) {
        List<String> output = process.inputReader(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.startsWith("{\"level\":"))
                .limit(lines)
                .toList();
        transcript.addAll(output);
        return output;
    }

    /** Sends SIGTERM, on which etcdctl unlocks or resigns, and waits. */
    static void stop(Process process) throws InterruptedException {
        process.toHandle().destroy();
        process.waitFor();
    }
}
