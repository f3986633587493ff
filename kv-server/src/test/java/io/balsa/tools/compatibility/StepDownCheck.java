package io.balsa.tools.compatibility;

import io.balsa.client.BalsaClient;
import io.balsa.client.DistributedLock;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Moves the leadership from the released {@code balsa elect} to the current one and back. */
final class StepDownCheck {
    /** Takes a second to stop. */
    private static final String PROGRAM =
            "trap 'sleep 1; echo stop $1 >>\"$0\"; exit' TERM; echo start $1 >>\"$0\"; sleep 600 & wait";

    private StepDownCheck() {}

    /** Returns the violations. */
    static List<String> run(ServerProcess server, Build released, Build current, Path work)
            throws IOException, InterruptedException {
        Path events = Files.createFile(work.resolve("leaders.txt"));
        List<Process> candidates = new ArrayList<>();
        try (BalsaClient client = BalsaClient.builder()
                .endpoints(server.http().toString())
                .deadline(Duration.ofMinutes(1))
                .build()) {
            DistributedLock lock = client.lock("moved");
            candidates.add(elect(released, "old", server, events));
            Build.await("the old candidate leads", () -> Files.size(events) > 0);
            candidates.add(elect(current, "new", server, events));
            for (int expected : List.of(3, 5)) {
                Build.await(
                        "a candidate waits",
                        () -> !lock.info().orElseThrow().queue().isEmpty());
                lock.requestStepDown(lock.holder().orElseThrow().fence(), Duration.ofMinutes(1));
                Build.await(
                        "the successor starts", () -> Files.readAllLines(events).size() >= expected);
            }
            List<String> seen = Files.readAllLines(events);
            return seen.equals(List.of("start old", "stop old", "start new", "stop new", "start old"))
                    ? List.of()
                    : List.of("the leaders' work was not in turn: " + seen);
        } finally {
            candidates.forEach(Process::destroy);
            for (Process candidate : candidates) {
                candidate.waitFor();
            }
        }
    }

    private static Process elect(Build build, String name, ServerProcess server, Path events) throws IOException {
        List<String> command = new ArrayList<>(build.java());
        command.addAll(List.of(
                "elect", "moved", "--endpoints=" + server.http(), "--", "sh", "-c", PROGRAM, events.toString(), name));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(events.resolveSibling("elect-" + name + ".log").toFile())
                .start();
    }
}
