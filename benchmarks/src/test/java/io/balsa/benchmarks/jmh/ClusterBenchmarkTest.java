package io.balsa.benchmarks.jmh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.PreconditionFailedException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the benchmark's methods against a running cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
final class ClusterBenchmarkTest {
    private final EmbeddedServers servers = new EmbeddedServers(1);
    private final BalsaClient other = BalsaClient.connect(servers.urls().get(0));

    ClusterBenchmarkTest() throws Exception {}

    @BeforeAll
    void writeAnotherKey() {
        other.put("other", "value");
    }

    @AfterAll
    void stop() throws Exception {
        other.close();
        servers.close();
    }

    private ClusterBenchmark open(Operation operation, int inFlight, int keys) throws Exception {
        ClusterBenchmark benchmark = new ClusterBenchmark();
        benchmark.servers = servers.urls().get(0);
        benchmark.operation = operation;
        benchmark.inFlight = inFlight;
        benchmark.keys = keys;
        benchmark.open();
        return benchmark;
    }

    @ParameterizedTest
    @EnumSource
    void leavesOnlyTheKeysOfOthers(Operation operation) throws Exception {
        ClusterBenchmark benchmark = open(operation, 3, 1001);
        benchmark.startCallers();
        benchmark.throughput();
        benchmark.latency();
        other.put("other", "a concurrent write");
        benchmark.stopCallers();
        benchmark.close();

        assertThat(other.list(ListQuery.all())).extracting(KeyValue::key).containsExactly(Key.of("other"));
        assertThat(other.locks("")).isEmpty();
    }

    @Test
    void failedCallIsThrownAfterTheKeysAreDeleted() throws Exception {
        ClusterBenchmark benchmark = open(Operation.CAS, 1, 1);
        other.put(other.listPage(ListQuery.prefix("jmh-")).items().get(0).key(), "a conflict");
        benchmark.startCallers();

        assertThatThrownBy(benchmark::throughput).hasRootCauseInstanceOf(PreconditionFailedException.class);
        assertThat(other.list(ListQuery.prefix("jmh-"))).isEmpty();
    }
}
