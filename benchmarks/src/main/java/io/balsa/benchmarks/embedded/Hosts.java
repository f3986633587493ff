package io.balsa.benchmarks.embedded;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Usage;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Three host processes that form one cluster. They exit when this process does. Not thread-safe. */
final class Hosts implements AutoCloseable {
    static final int COUNT = 3;
    private static final long REPLY_TIMEOUT_SECONDS = 120;

    private final Path directory;
    private final List<Process> processes = new ArrayList<>();
    private final Map<String, BlockingQueue<Reply>> replies = new ConcurrentHashMap<>();

    /**
     * How to start a host.
     *
     * @param jars the build directory of {@code benchmarks/hosts}
     */
    record Launch(Path jars, List<String> javaOptions, int ttlSeconds) {}

    /** A host's result for a command, and the {@link System#nanoTime} at which it arrived. */
    record Reply(int host, long value, long nanos) {}

    /** Starts the hosts, each in a new subdirectory of {@code directory}. */
    Hosts(Library library, Launch launch, Path directory) throws IOException {
        this.directory = directory;
        List<Address> addresses = Address.allocate(COUNT, directory);
        String ports = addresses.stream()
                .map(address -> Integer.toString(address.peerPort()))
                .collect(Collectors.joining(","));
        Path jars = launch.jars().toAbsolutePath();
        for (Address address : addresses) {
            int host = processes.size();
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(launch.javaOptions());
            command.addAll(List.of(
                    "-cp",
                    jars.resolve("hosts.jar") + File.pathSeparator + jars.resolve(library.id()) + "/*",
                    "io.balsa.benchmarks.hosts.Host",
                    library.id(),
                    Integer.toString(host),
                    ports,
                    Integer.toString(launch.ttlSeconds())));
            Process process = new ProcessBuilder(command)
                    .directory(Files.createDirectories(address.directory()).toFile())
                    .redirectError(address.directory().resolve("log").toFile())
                    .start();
            processes.add(process);
            Thread reader = new Thread(() -> readReplies(host, process), "replies-" + address.id());
            reader.setDaemon(true);
            reader.start();
        }
    }

    private void readReplies(int host, Process process) {
        try (BufferedReader output = process.inputReader()) {
            for (String line; (line = output.readLine()) != null; ) {
                String[] words = line.split(" ", -1);
                if (line.matches("[a-z-]+ \\d+")) {
                    repliesTo(words[0]).add(new Reply(host, Long.parseLong(words[1]), System.nanoTime()));
                } else {
                    System.err.println("host " + (host + 1) + ": " + line);
                }
            }
        } catch (IOException closed) {
            // Killing a process closes its output. A host that died by itself is reported by await().
        }
    }

    private BlockingQueue<Reply> repliesTo(String command) {
        return replies.computeIfAbsent(command, unused -> new LinkedBlockingQueue<>());
    }

    void send(int host, String line) throws IOException {
        var input = processes.get(host).outputWriter();
        input.write(line + "\n");
        input.flush();
    }

    /** Waits for the next reply of any host to the command with this name. */
    Reply await(String command) throws IOException, InterruptedException {
        for (int second = 0; second < REPLY_TIMEOUT_SECONDS; second++) {
            Reply reply = repliesTo(command).poll(1, TimeUnit.SECONDS);
            if (reply != null) {
                return reply;
            }
            if (processes.stream().anyMatch(process -> !process.isAlive() && process.exitValue() == 1)) {
                throw new IOException("a host failed; see the logs in " + directory);
            }
        }
        throw new IOException(
                "no reply to '" + command + "' within " + REPLY_TIMEOUT_SECONDS + " s; see the logs in " + directory);
    }

    /** Runs a command on all hosts concurrently, and returns the results in the order of the hosts. */
    long[] onAll(String line) throws IOException, InterruptedException {
        for (int host = 0; host < COUNT; host++) {
            send(host, line);
        }
        long[] results = new long[COUNT];
        for (int i = 0; i < COUNT; i++) {
            Reply reply = await(line.split(" ", -1)[0]);
            results[reply.host()] = reply.value();
        }
        return results;
    }

    List<Usage> usage() throws IOException {
        List<Usage> usage = new ArrayList<>();
        for (Process process : processes) {
            usage.add(Usage.of(process.pid()));
        }
        return usage;
    }

    /** Sends SIGKILL. */
    void kill(int host) {
        processes.get(host).destroyForcibly();
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }
}
