package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.SpaceQuotaException;
import io.balsa.testkit.LocalNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client can still do while the quota is exceeded. */
class FullQuotaTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @Test
    void permitsAndReadLocksAreGrantedLikeWriteLocks(@TempDir Path directory) throws Exception {
        try (LocalNode node = new LocalNode(directory, "n1")) {
            node.start(LocalNode.SOLE_VOTER, "--quota-mb=1");
            try (BalsaClient client = node.client().build()) {
                client.put("first", "x".repeat(1_000_000));
                client.put("second", "x".repeat(1_000_000));
                await().atMost(WAIT)
                        .untilAsserted(() ->
                                assertThatThrownBy(() -> client.put("k", "v")).isInstanceOf(SpaceQuotaException.class));

                assertThat(client.semaphore("pool", 1).acquire(WAIT)).isNotNull();
                assertThat(client.readWriteLock("table").acquireRead(WAIT)).isNotNull();
            }
        }
    }
}
