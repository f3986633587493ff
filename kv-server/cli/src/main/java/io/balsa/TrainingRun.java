package io.balsa;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.Lease;
import io.balsa.client.ListQuery;
import io.balsa.client.Txn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Exercises the code that belongs in the class archives and the AOT cache. {@code deploy/local/archives.bash} runs it
 * against a temporary cluster of the servers n1 and n2. This is not a public interface.
 */
final class TrainingRun {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int ROUNDS = 60;
    private static final int BATCH = 48;

    private TrainingRun() {}

    /** Accepts {@code commands DIRECTORY OPTION...} or {@code load URL...}. */
    public static void main(String[] args) throws IOException {
        List<String> words = List.of(args);
        if (args[0].equals("commands")) {
            System.exit(runCommands(Path.of(args[1]), words.subList(2, args.length)));
        }
        runLoad(words.subList(1, args.length));
    }

    /** Runs the usual commands in this JVM, until one fails. Returns the last exit code. */
    private static int runCommands(Path scratch, List<String> options) throws IOException {
        Path pushed = Files.createDirectories(scratch.resolve("pushed"));
        Files.writeString(pushed.resolve("app.conf"), "color = blue\n");
        List<List<String>> commands = List.of(
                // This one is first, because a one-shot command would select another buffer allocator for all.
                List.of("lock", "job", "--", "true"),
                List.of("put", "greeting", "hello"),
                List.of("get", "greeting"),
                List.of("list", "--output=json"),
                List.of("del", "greeting"),
                List.of("push", pushed.toString(), "--prefix=app", "--yes"),
                List.of("pull", scratch.resolve("pulled").toString(), "--prefix=app"),
                List.of("status"));
        for (List<String> command : commands) {
            List<String> line = new ArrayList<>(command);
            line.addAll(1, options);
            int code = Main.execute(line.toArray(String[]::new));
            if (code != 0) {
                return code;
            }
        }
        return 0;
    }

    /** Makes the usual calls at each server, once while it leads and once while it follows. */
    private static void runLoad(List<String> endpoints) {
        try (BalsaClient client =
                BalsaClient.builder().endpoints(endpoints).deadline(TIMEOUT).build()) {
            for (int i = 0; i < endpoints.size(); i++) {
                var _ = client.cached("key"); // The watches are spread over the servers.
            }
            for (String leader : List.of("n1", "n2")) {
                client.transferLeadership(leader);
                for (int round = 0; round < ROUNDS; round++) {
                    makeCalls(client, "key/" + round);
                }
            }
        }
    }

    private static void makeCalls(BalsaClient client, String key) {
        for (int i = 0; i < 3; i++) {
            client.put(key, "value");
            client.get(key);
        }
        client.commit(Txn.when(Txn.present(key)).then(Txn.put(key, "changed")));
        client.listPage(ListQuery.prefix("key"));
        client.delete(key);
        client.lock("job").acquire(TIMEOUT).close();
        try (Lease lease = client.lease(TIMEOUT)) {
            client.put(key, "value", CallOption.lease(lease));
        }
        CompletableFuture.allOf(IntStream.range(0, BATCH)
                        .mapToObj(i -> startBatchedCall(client, i))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private static CompletableFuture<?> startBatchedCall(BalsaClient client, int number) {
        String key = "batch/" + number;
        return switch (number % 4) {
            case 0 -> client.putAsync(key, "value");
            case 1 -> client.getAsync("batch/0");
            case 2 -> client.commitAsync(Txn.when(Txn.present("batch/0")).then(Txn.put(key, "value")));
            default -> client.lock("batch/" + number % 3).acquireAsync(TIMEOUT).thenAccept(Held::close);
        };
    }
}
