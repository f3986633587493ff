package io.balsa.spring;

import static io.balsa.spring.ConfigFiles.MARKER;
import static io.balsa.spring.ConfigFiles.details;
import static io.balsa.spring.Instance.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.Txn;
import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application gets all of a push that needs several transactions, or none of it. */
@BalsaCluster(nodes = 1)
@Timeout(180)
class ConfigIncompletePushIT {
    private final TestCluster cluster;
    private final ConfigFiles files;
    private final Warnings warnings = new Warnings();

    ConfigIncompletePushIT(TestCluster cluster) {
        this.cluster = cluster;
        files = new ConfigFiles(cluster);
    }

    @Test
    void aRunningApplicationKeepsItsValuesAndSaysWhy() throws Exception {
        files.push(Map.of("application.yml", "host: db1", "application.properties", "port=5432"));
        try (Instance instance = files.start(List.of(), warnings)) {
            files.beginPush();
            files.push("application.yml", "host: db2");
            files.push(MARKER, "repeated/\n");
            eventually(() -> details(instance).contains("a push or rollback of 'repeated/?' is incomplete"));
            assertThat(instance.resolve("${host}:${port}")).isEqualTo("db1:5432");

            cluster.client().delete(files.key("application.properties"));
            eventually(() -> !warnings.messages.isEmpty());
            long revision = files.endPush();
            assertThat(files.nextEvent()).isEqualTo(new ConfigChangedEvent(revision, Set.of("host", "port")));
            assertThat(instance.resolve("${host}:${port:none}")).isEqualTo("db2:none");
            assertThat(details(instance)).doesNotContain("problems");
            assertThat(warnings.messages).singleElement().asString().endsWith("If it was interrupted, repeat it");
        }
    }

    /** Sixteen prefixes leave no room for their markers among the selectors of the watch. */
    @ParameterizedTest
    @ValueSource(ints = {2, 16})
    @Tag("slow")
    void theMarkerOfOneImportHoldsBackAll(int count) throws Exception {
        files.push(Map.of("0/orders.yml", "host: db1", "1/application.yml", "port: 5432"));
        String others = IntStream.range(1, count)
                .mapToObj(index -> "optional:balsa:" + files.key(index + "/"))
                .collect(Collectors.joining(","));
        try (Instance instance = files.start("spring.config.import=balsa:" + files.key("0/orders.yml,") + others)) {
            files.push(Map.of("0/" + MARKER, "first", "1/" + MARKER, "first", "1/sub/" + MARKER, "unrelated"));
            files.push(Map.of("0/orders.yml", "host: db2", "1/application.yml", "port: 6432"));
            cluster.client().delete(files.key("1/" + MARKER));
            files.push("0/" + MARKER, "second");
            eventually(() -> details(instance).contains("'second' is incomplete"));
            assertThat(instance.resolve("${host}:${port}")).isEqualTo("db1:5432");

            long revision = cluster.client()
                    .commit(Txn.when().then(Txn.delete(files.key("0/" + MARKER))))
                    .revision();
            assertThat(files.nextEvent()).isEqualTo(new ConfigChangedEvent(revision, Set.of("host", "port")));
        }
    }

    @Test
    @Tag("slow")
    void startupWaitsForThePushUntilTheDeadline() throws Exception {
        files.beginPush();
        files.push("application.yml", "host: db1");
        for (String optional : List.of("", "optional:")) {
            assertThatThrownBy(() -> files.start(
                            "balsa.deadline=4s", "spring.config.import=" + optional + "balsa:" + files.prefix))
                    .hasMessageContaining("a push or rollback of '" + files.prefix + "/' is incomplete");
        }

        FutureTask<Instance> starting = new FutureTask<>(files::start);
        Thread thread = new Thread(starting);
        thread.start();
        eventually(() -> Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().endsWith("FileWatch")
                        && frame.getMethodName().equals("await")));
        files.push("application.properties", "port=5432");
        files.endPush();
        try (Instance instance = starting.get()) {
            assertThat(instance.resolve("${host}:${port}")).isEqualTo("db1:5432");
            assertThat(files.events).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void onlyTheMarkersOfTheNewestListingCount(boolean isInNewCluster) throws Exception {
        try (TestCluster home = TestCluster.start(1);
                TestCluster restored = TestCluster.start(1)) {
            String key = files.key("application.yml");
            home.client().put(key, "host: db1");
            restored.client().put(key, "host: db2");
            if (isInNewCluster) {
                restored.client().put(files.key(MARKER), "new/");
            }
            restored.kill("n1");
            try (Instance instance = files.start("balsa.endpoints=" + home.url("n1") + "," + restored.url("n1"))) {
                home.client().put(files.key(MARKER), "old/");
                eventually(() -> details(instance).contains("'old/' is incomplete"));
                home.kill("n1");
                restored.restart("n1");
                if (isInNewCluster) {
                    eventually(() -> details(instance).contains("'new/' is incomplete"));
                    assertThat(instance.resolve("${host}")).isEqualTo("db1");
                    restored.client().delete(files.key(MARKER));
                }
                assertThat(files.nextEvent().names()).containsExactly("host");
            }
        }
    }

    @Test
    @Tag("slow")
    void aRoleThatCannotWatchTheMarkerFailsTheStartup() {
        files.push("application.yml", "host: db1");
        String secret = cluster.client().access().enable().orElseThrow().secret();
        try (BalsaClient operator =
                BalsaClient.builder().endpoints(cluster.urls()).token(secret).build()) {
            operator.access().putRole(Role.named("reader").with(files.key("application"), Right.WATCH));
            operator.access().putUser("orders", List.of("reader"));
            String token = operator.access().newToken("orders").secret();
            try {
                assertThatThrownBy(() -> files.start("balsa.token=" + token))
                        .hasMessageContainingAll("Cannot import", "watch", files.key(MARKER));
            } finally {
                operator.access().disable();
            }
        }
    }
}
