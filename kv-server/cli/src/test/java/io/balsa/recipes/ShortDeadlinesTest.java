package io.balsa.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.NotAppliedException;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.testkit.LocalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Lets deadlines expire at about the time when a real server's responses arrive. */
@Tag("slow")
@Timeout(600)
final class ShortDeadlinesTest {
    private static final int WRITERS = 32;
    private static final int WRITES = 600;

    @Test
    void writeReportedAsNotAppliedIsNeverStored(@TempDir Path directory) throws Exception {
        try (LocalNode node = new LocalNode(directory, "n1");
                BalsaClient client = node.client().build()) {
            node.start(LocalNode.peers(node));
            client.put("first", "v");

            List<CompletableFuture<List<String>>> writers = IntStream.range(0, WRITERS)
                    .mapToObj(writer -> RecipeServer.inThread(() -> write(client, writer + "/")))
                    .toList();
            List<String> notApplied =
                    writers.stream().flatMap(writer -> writer.join().stream()).toList();
            client.put("last", "v");

            assertThat(notApplied)
                    .isNotEmpty()
                    .filteredOn(key -> client.get(key).isPresent())
                    .isEmpty();
        }
    }

    /** Writes with a deadline that follows the median latency, and returns the keys reported as not applied. */
    private static List<String> write(BalsaClient client, String prefix) {
        List<String> notApplied = new ArrayList<>();
        long nanos = 100_000;
        for (int i = 0; i < WRITES; i++) {
            try {
                client.put(prefix + i, "v", CallOption.deadline(Duration.ofNanos(nanos)));
                nanos -= nanos / 8;
            } catch (NotAppliedException | UnknownOutcomeException late) {
                nanos += nanos / 8;
                if (late instanceof NotAppliedException) {
                    notApplied.add(prefix + i);
                }
            }
        }
        return notApplied;
    }
}
