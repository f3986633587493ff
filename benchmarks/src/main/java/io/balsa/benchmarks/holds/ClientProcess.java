package io.balsa.benchmarks.holds;

import io.balsa.benchmarks.client.Adapter;
import io.balsa.benchmarks.client.Target;
import io.balsa.benchmarks.cluster.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The client under test, in a dedicated JVM so that its threads, connections and CPU time can be counted. */
public final class ClientProcess implements AutoCloseable {
    /** The lines of the process's input. The response to each is the number of threads. */
    enum Request {
        /** Creates a client, and lets it make a first call. */
        CONNECT,
        /** Starts to take the holds. */
        TAKE,
        /** Waits until the client has all its locks. */
        AWAIT,
        /** Does nothing else. */
        THREADS,
        LEAVE
    }

    private final Process process;

    /** Starts the process. The classes in {@code clientJar} replace those of this build. */
    ClientProcess(Target target, @Nullable Path clientJar, Hold hold, int count) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(hold.name(), Integer.toString(count)));
        arguments.addAll(target.arguments());
        process = ChildJvm.start(List.of("-Xmx512m"), clientJar, ClientProcess.class, arguments);
    }

    /** Runs the process, which exits at the end of its input. The arguments are the hold, count and target. */
    public static void main(String[] arguments) {
        try {
            serve(
                    Hold.valueOf(arguments[0]),
                    Integer.parseInt(arguments[1]),
                    Target.parse(List.of(arguments).subList(2, arguments.length)));
        } catch (Exception | LinkageError failure) { // The client libraries declare Exception.
            System.err.println("the client has failed: " + failure);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void serve(Hold hold, int count, Target target) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        List<Adapter> clients = new ArrayList<>();
        CompletableFuture<?> taken = CompletableFuture.completedFuture(true);
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            switch (Request.valueOf(line)) {
                case CONNECT -> {
                    clients.add(target.connect());
                    var _ = Hold.REGISTRATIONS.count(clients.getFirst());
                }
                case TAKE -> taken = hold.take(clients.getFirst(), count);
                case AWAIT -> taken.get(HoldTrial.WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
                case THREADS -> {}
                case LEAVE -> clients.removeFirst().close();
            }
            System.out.println(ManagementFactory.getThreadMXBean().getThreadCount());
        }
    }

    /** Executes a request, and returns the number of Java threads after it. */
    int send(Request request) throws IOException {
        process.outputWriter().append(request + "\n").flush();
        String line = process.inputReader().readLine();
        if (line == null) {
            throw new IOException("the client has exited during " + request);
        }
        return Integer.parseInt(line);
    }

    long pid() {
        return process.pid();
    }

    /** Returns the number of the process's TCP connections. */
    long connections() throws IOException {
        Path proc = Path.of("/proc", Long.toString(pid()));
        Set<String> files = new HashSet<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(proc.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    files.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException closed) {
                    // It has been closed since it was listed.
                }
            }
        }
        long connections = 0;
        for (Path table : List.of(proc.resolve("net/tcp"), proc.resolve("net/tcp6"))) {
            for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                String inode = line.strip().split(" +", -1)[9];
                connections += files.remove("socket:[" + inode + "]") ? 1 : 0;
            }
        }
        return connections;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
