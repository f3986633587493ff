package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.LeaderElection;
import io.balsa.client.NotAppliedException;
import io.balsa.client.UnauthenticatedException;
import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Applications as their authors write them, with real servers. */
@BalsaCluster(nodes = 1)
@Timeout(120)
class BalsaStarterIT {
    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {}

    /** One that leads while it runs. */
    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Leading {
        static final CountDownLatch LEADS = new CountDownLatch(1);
        static final CountDownLatch ENDED = new CountDownLatch(1);

        @Bean
        LeaderElection cleanup(BalsaClient balsa) {
            return balsa.elect("cleanup", "", held -> {
                LEADS.countDown();
                try {
                    new CountDownLatch(1).await();
                } finally {
                    ENDED.countDown();
                }
            });
        }
    }

    private static ConfigurableApplicationContext run(Class<?> application, TestCluster cluster, String... properties) {
        List<String> all = new ArrayList<>();
        all.add("balsa.endpoints=" + String.join(",", cluster.urls()));
        all.add("balsa.deadline=10s");
        all.addAll(List.of(properties)); // The last one counts.
        return new SpringApplicationBuilder(application)
                .web(WebApplicationType.NONE)
                .properties(all.toArray(String[]::new))
                .run();
    }

    @Test
    void clientBeanIsClosedWithTheApplicationContext(TestCluster cluster) {
        BalsaClient client;
        try (ConfigurableApplicationContext context = run(Application.class, cluster)) {
            client = context.getBean(BalsaClient.class);
            client.put("greeting", "hello");
            assertThat(client.get("greeting").orElseThrow().valueText()).isEqualTo("hello");
            assertThat(context.getBean(MeterRegistry.class)
                            .get("balsa.client.calls")
                            .tags("kind", "put", "outcome", "done")
                            .timer()
                            .count())
                    .isEqualTo(1);
        }
        assertThatThrownBy(() -> client.get("greeting"))
                .isInstanceOfSatisfying(
                        NotAppliedException.class,
                        failure -> assertThat(failure.code()).isEqualTo("closed"));
    }

    @Test
    void theTestsRunWithTheIntendedSpringBoot() {
        assertThat(SpringBootVersion.getVersion()).isEqualTo(System.getProperty("expected.spring-boot.version"));
    }

    @Test
    void healthIndicatorReflectsClusterAvailability(TestCluster cluster) {
        try (ConfigurableApplicationContext context = run(Application.class, cluster, "balsa.deadline=1s")) {
            Instance.eventually(() -> Health.of(context).status().equals("UP"));
            cluster.kill("n1");
            assertThat(Health.of(context).status()).isEqualTo("DOWN");
        }
        try (ConfigurableApplicationContext context =
                run(Application.class, cluster, "management.health.balsa.enabled=false")) {
            assertThat(context.containsBean("balsaHealthIndicator")).isFalse();
        }
    }

    @Test
    @Tag("slow")
    void healthNeedsAMajorityEvenIfReadsAreStale() {
        try (TestCluster pair = TestCluster.start(2);
                ConfigurableApplicationContext context =
                        run(Application.class, pair, "balsa.consistency=stale", "balsa.deadline=3s")) {
            pair.kill("n2");
            BalsaClient client = context.getBean(BalsaClient.class);
            CallOption patiently = CallOption.deadline(Duration.ofMinutes(1));
            assertThat(client.get("health", patiently)).isEmpty();
            assertThat(Health.of(context).status()).isEqualTo("DOWN");
        }
    }

    @Test
    @Tag("slow")
    void propertyForbidsFollowingAReplacement() {
        try (TestCluster home = TestCluster.start(1);
                TestCluster other = TestCluster.start(1)) {
            other.client().put("key", "other");
            other.kill("n1");
            try (ConfigurableApplicationContext context = run(
                    Application.class,
                    home,
                    "balsa.follow-replacement=false",
                    "balsa.endpoints=" + home.url("n1") + "," + other.url("n1"))) {
                BalsaClient client = context.getBean(BalsaClient.class);
                client.put("key", "home");
                home.kill("n1");
                other.restart("n1");

                assertThatThrownBy(() -> client.get("key", CallOption.deadline(Duration.ofMinutes(1))))
                        .hasFieldOrPropertyWithValue("code", "cluster_replaced");
            }
        }
    }

    @Test
    @Tag("slow")
    void theTokenComesFromItsFile(TestCluster cluster, @TempDir Path directory) throws Exception {
        String token = cluster.client().access().enable().orElseThrow().secret();
        try (BalsaClient operator =
                BalsaClient.builder().endpoints(cluster.urls()).token(token).build()) {
            try {
                Path file = Files.writeString(directory.resolve("token"), token);
                try (ConfigurableApplicationContext context =
                        run(Application.class, cluster, "balsa.token-file=" + file)) {
                    context.getBean(BalsaClient.class).put("greeting", "hello");
                }
                operator.access().putUser("guest", List.of());
                String guest = operator.access().newToken("guest").secret();
                try (ConfigurableApplicationContext context = run(Application.class, cluster, "balsa.token=" + guest)) {
                    assertThat(Health.of(context).status()).isEqualTo("UP");
                    context.getBean(LeaderElections.class).join("forbidden");
                    Instance.eventually(() -> Health.of(context).status().equals("DOWN"));
                    assertThat(Health.of(context).details().get("error"))
                            .asString()
                            .contains("ForbiddenException");
                }
                try (ConfigurableApplicationContext context = run(Application.class, cluster)) {
                    assertThatThrownBy(() -> context.getBean(BalsaClient.class).get("greeting"))
                            .isInstanceOf(UnauthenticatedException.class);
                }
            } finally {
                operator.access().disable();
            }
        }
    }

    @Test
    @Tag("slow")
    void tlsFilePropertiesConfigureTheClient(TestCluster cluster) {
        assertThatThrownBy(() -> run(Application.class, cluster, "balsa.tls.trust=/missing/ca.pem"))
                .rootCause()
                .hasMessageContaining("/missing/ca.pem");
        assertThatThrownBy(() -> run(Application.class, cluster, "balsa.tls.key=/missing/key.pem"))
                .rootCause()
                .hasMessageContaining("balsa.tls.certificate");
    }

    /** The leader's work ends before the client does, so that another one can lead at once. */
    @Test
    void leaderTaskStopsAndReleasesItsLockOnShutdown(TestCluster cluster) throws Exception {
        try (ConfigurableApplicationContext context = run(Leading.class, cluster)) {
            assertThat(Leading.LEADS.await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(context.getBean(LeaderElection.class).isLeader()).isTrue();
        }
        assertThat(Leading.ENDED.getCount()).isZero();
        assertThat(cluster.client().lock("cleanup").holder()).isEmpty();
    }

    @Test
    void configurationMetadataDescribesTheProperties() throws Exception {
        try (var metadata = BalsaProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            String text = new String(Objects.requireNonNull(metadata).readAllBytes(), StandardCharsets.UTF_8);
            assertThat(text)
                    .contains("\"balsa.endpoints\"", "\"balsa.token-file\"", "\"balsa.tls.trust\"")
                    .contains("\"balsa.election.ttl\"", "\"balsa.embedded.data-dir\"", "\"balsa.embedded.tls.ca\"")
                    .contains("Timeout of each call, including all retries.");
        }
    }
}
