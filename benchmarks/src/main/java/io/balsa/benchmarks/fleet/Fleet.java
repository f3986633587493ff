package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Usage;
import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The {@link Generator} processes of one fleet. */
final class Fleet implements AutoCloseable {
    /** With up to eight connections for each instance under overload, a generator stays below 20,000 open files. */
    private static final int INSTANCES_PER_GENERATOR = 2_500;

    final int size;
    final int elections;
    private final List<Process> generators = new ArrayList<>();

    Fleet(InstanceKind kind, String secrets, int size, int elections, Duration rampUp, List<Address> servers)
            throws IOException {
        this.size = size;
        this.elections = Math.min(size, elections);
        int count = (size + INSTANCES_PER_GENERATOR - 1) / INSTANCES_PER_GENERATOR;
        for (int index = 0; index < count; index++) {
            List<String> command = new ArrayList<>(List.of(
                    ProcessHandle.current().info().command().orElse("java"),
                    "-Xmx1g",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1", // C2 would take more CPU from the servers than it saves.
                    "-cp",
                    System.getProperty("java.class.path"),
                    Generator.class.getName()));
            Stream.of(kind, secrets, size, count, index, rampUp.toMillis(), elections)
                    .forEach(value -> command.add(value.toString()));
            servers.forEach(server -> command.add(Integer.toString(server.clientPort())));
            generators.add(new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start());
        }
    }

    Census census(long sinceNanos, int change) throws IOException {
        Census total = new Census(0, 0, 0, 0, 0, Long.MIN_VALUE, 0);
        for (Process generator : generators) {
            Writer input = generator.outputWriter();
            input.write(sinceNanos + " " + change + "\n");
            input.flush();
            String line = generator.inputReader().readLine();
            if (line == null) {
                throw new IOException("a generator has exited");
            }
            total = total.plus(Census.parse(line));
        }
        return total;
    }

    double cpuSeconds() throws IOException {
        double seconds = 0;
        for (Process generator : generators) {
            seconds += Usage.of(generator.pid()).cpuSeconds();
        }
        return seconds;
    }

    @Override
    public void close() {
        generators.forEach(generator -> generator.destroyForcibly().onExit().join());
    }
}
