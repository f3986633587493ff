package io.balsa.benchmarks.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.KafkaServers;
import io.balsa.benchmarks.cluster.MongoServers;
import io.balsa.benchmarks.cluster.RedisServers;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.cluster.Tuning;
import io.balsa.benchmarks.driver.DriverKind.Route;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Values;
import io.balsa.cli.load.Completion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** With the real servers, where they are installed. */
@Timeout(300)
@Tag("on-demand")
final class FailOverDriversTest {
    private static final Duration SERVING_MAX = Duration.ofSeconds(60);

    private static final int TIMEOUT_MILLIS = 5_000;

    @TempDir
    Path work;

    @Test
    void redisWritesAreReadableAfterFailover() throws Exception {
        writesOutliveTheLeader(new RedisServers(), DriverKind.JEDIS);
    }

    @Test
    void kafkaControllerWritesAreReadableAfterFailover() throws Exception {
        writesOutliveTheLeader(new KafkaServers(Path.of("target/kafka"), "java"), DriverKind.KAFKA_ADMIN);
    }

    @Test
    void mongoDbWritesAreReadableAfterFailover() throws Exception {
        writesOutliveTheLeader(new MongoServers(), DriverKind.MONGODB_SYNC);
    }

    private void writesOutliveTheLeader(ServerKind servers, DriverKind kind) throws Exception {
        String missing = servers.missing();
        assumeTrue(missing == null, missing);
        try (Cluster cluster = Cluster.start(servers, 3, Tuning.TIGHT, work)) {
            awaitServing(cluster);
            Route route = Route.throughFailures(cluster.addresses(), TIMEOUT_MILLIS, TIMEOUT_MILLIS);
            Values values = new Values(32);
            values.beginWith("kept-");
            try (Driver driver = kind.open(route, 1, values)) {
                assertThat(driver.supports(Kind.PUT)).isTrue();
                put(driver, 42);
                int leader = cluster.awaitLeader();
                if (kind == DriverKind.JEDIS) {
                    awaitCopies(cluster.addresses().get(leader));
                }
                cluster.kill(leader);
                assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
                put(driver, 43);
                try (Reader reader = kind.openReader(route)) {
                    assertThat(read(reader, 42)).startsWith("kept-").hasSize(32);
                    assertThat(read(reader, 43)).startsWith("kept-").hasSize(32);
                    assertThat(read(reader, 44)).isEmpty();
                }
            }
        }
    }

    private static void awaitServing(Cluster cluster) {
        await().atMost(SERVING_MAX).until(() -> cluster.serves(0) && cluster.serves(1) && cluster.serves(2));
    }

    /** Redis acknowledges a write before its replicas have it, so that this one might die with the primary. */
    private static void awaitCopies(Address primary) {
        try (Jedis connection = new Jedis("127.0.0.1", primary.clientPort())) {
            // Replicas copy in order, and are waited for up to the last write of the same connection.
            connection.set("last", "1");
            assertThat(connection.waitReplicas(2, TIMEOUT_MILLIS)).isEqualTo(2);
        }
    }

    /** Tries until it succeeds, as a client does. */
    private static void put(Driver driver, long key) throws Exception {
        String failure = "not tried";
        while (!failure.isEmpty()) {
            CompletableFuture<String> answer = new CompletableFuture<>();
            driver.start(0, Kind.PUT, key, new Completion() {
                @Override
                public void done() {
                    answer.complete("");
                }

                @Override
                public void conflict() {
                    answer.complete("conflict");
                }

                @Override
                public void failed(String why) {
                    answer.complete(why);
                }
            });
            failure = answer.get(1, TimeUnit.MINUTES);
        }
    }

    private static String read(Reader reader, long key) throws Exception {
        return reader.read(key).get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
}
