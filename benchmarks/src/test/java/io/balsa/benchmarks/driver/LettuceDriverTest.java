package io.balsa.benchmarks.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.StandaloneRedis;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.driver.DriverKind.Route;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Values;
import io.balsa.cli.load.Completion;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("on-demand")
class LettuceDriverTest {
    @TempDir
    private Path work;

    @Test
    void singleRedisKeepsAcknowledgedWritesAfterAKill() throws Exception {
        StandaloneRedis redis = new StandaloneRedis();
        String missing = redis.missing();
        assumeTrue(missing == null, missing);
        try (Cluster cluster = Cluster.start(redis, 3, Tuning.DEFAULT, work)) {
            assertThat(cluster.addresses()).hasSize(1);
            Route route = Route.toLeader(cluster.addresses(), cluster.awaitLeader());
            Values values = new Values(32);
            values.beginWith("kept-");
            try (Driver driver = DriverKind.LETTUCE.open(route, 1, values)) {
                put(driver);
            }
            cluster.kill(0);
            cluster.restart(0);
            cluster.awaitLeader();
            try (Reader reader = DriverKind.LETTUCE.openReader(route)) {
                assertThat(reader.read(42).get(10, TimeUnit.SECONDS))
                        .startsWith("kept-")
                        .hasSize(32);
                assertThat(reader.read(43).get(10, TimeUnit.SECONDS)).isEmpty();
            }
        }
    }

    private static void put(Driver driver) throws Exception {
        CompletableFuture<Void> done = new CompletableFuture<>();
        driver.start(0, Kind.PUT, 42, new Completion() {
            @Override
            public void done() {
                done.complete(null);
            }

            @Override
            public void conflict() {
                failed("conflict");
            }

            @Override
            public void failed(String reason) {
                done.completeExceptionally(new AssertionError(reason));
            }
        });
        done.get(10, TimeUnit.SECONDS);
    }
}
