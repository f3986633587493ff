package io.balsa.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Watch;
import io.balsa.client.Watched;
import io.balsa.testkit.LocalNode;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A watch that a server rejects as invalid ends with that error, and is not retried like an outage. */
final class InvalidWatchTest {
    private static Watched keys(int count, int length) {
        return IntStream.range(0, count)
                .mapToObj(i -> Watched.key(i + "k".repeat(length)))
                .reduce(Watched::and)
                .orElseThrow();
    }

    @Test
    void watchPastALimitFails(@TempDir Path directory) throws Exception {
        try (LocalNode node = new LocalNode(directory, "n1");
                BalsaClient client = node.client().build()) {
            node.start(LocalNode.SOLE_VOTER);
            assertThatThrownBy(() -> client.watch(keys(65, 1), _ -> {}))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageNotContaining("initial()");
            for (Watch watch : List.of(
                    client.watch(keys(65, 1).initial(), _ -> {}),
                    client.watch(keys(1, 4_097).initial(), _ -> {}),
                    client.watch(keys(64, 4_000).initial(), _ -> {}),
                    client.lock("n".repeat(256)).onChange(_ -> {}))) {
                assertThat(watch.failed())
                        .succeedsWithin(LocalNode.WAIT_MAX)
                        .satisfies(
                                failure -> assertThat(failure.code()).isIn("bad_request", "too_large", "uri_too_long"));
            }
        }
    }
}
