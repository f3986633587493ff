package io.balsa.spring;

import static io.balsa.spring.Instance.eventually;
import static io.balsa.spring.Instance.next;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Held;
import io.balsa.client.Holder;
import io.balsa.embedded.BalsaNode;
import io.balsa.process.Ports;
import io.balsa.spring.internal.job.Jobs;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Applications that start their own node. */
@Timeout(180)
class EmbeddedIT {
    private static final Path PRLIMIT = Path.of("/usr/bin/prlimit");

    @TempDir
    Path directory;

    @EnableAutoConfiguration
    static class Actuator {}

    private Instance start(String id, List<String> properties, Object... beans) {
        List<String> all = new ArrayList<>(List.of(
                "spring.application.name=jobs",
                "balsa.election.ttl=1h",
                "balsa.embedded.id=" + id,
                "balsa.embedded.data-dir=" + directory.resolve(id),
                "balsa.embedded.http=127.0.0.1:0"));
        all.addAll(properties);
        return new Instance(all, beans);
    }

    static class WritesOnShutdown implements DisposableBean {
        private final BalsaClient client;

        WritesOnShutdown(BalsaClient client) {
            this.client = client;
        }

        @Override
        public void destroy() {
            client.put("destroyed", "yes");
        }
    }

    @Test
    void aSingleNodeServesTheApplicationAndStopsLast() throws Exception {
        Jobs.Quick job = new Jobs.Quick();
        BalsaNode node;
        long fence;
        List<String> etcd = List.of("balsa.embedded.etcd-port=0");
        try (Instance instance = start("n1", etcd, job, WritesOnShutdown.class, Actuator.class)) {
            node = instance.context.getBean(BalsaNode.class);
            try (InputStream version = URI.create(node.etcdUrl().orElseThrow() + "/version")
                    .toURL()
                    .openStream()) {
                assertThat(version).asString(StandardCharsets.UTF_8).contains("etcdserver");
            }
            assertThat(instance.client()).isSameAs(node.client());
            Held held = next(job.runs);
            fence = held.fence();
            instance.client().put("greeting", "hello", CallOption.fence(held));
            assertThat(instance.client().lock("jobs").holder().map(Holder::value))
                    .contains("n1");
            assertThat(Health.of(instance.context))
                    .isEqualTo(new Health(
                            "UP",
                            Map.of(
                                    "node", Map.of("id", "n1", "url", node.url()),
                                    "elections", Map.of("jobs", "leader"))));
            assertThat(instance.context
                            .getBean(MeterRegistry.class)
                            .get("balsa.client.calls")
                            .tags("kind", "put")
                            .timer()
                            .count())
                    .isEqualTo(1);
        }
        assertThat(node.isRunning()).isFalse();

        // The lease lasts an hour, so this instance leads only if the previous one resigned before its node stopped.
        Jobs.Uninterruptible stubborn = new Jobs.Uninterruptible();
        List<String> impatient = List.of("spring.lifecycle.timeout-per-shutdown-phase=100ms", "balsa.deadline=5s");
        try (Instance instance = start("n1", impatient, stubborn)) {
            assertThat(next(stubborn.runs).fence()).isGreaterThan(fence);
            fence = instance.nextEvent(LeadershipGainedEvent.class).fence();
        } finally {
            stubborn.release.countDown();
        }

        // That instance stopped with a method still running, so it must not have resigned.
        try (Instance instance = start("n1", List.of("spring.main.lazy-initialization=true"))) {
            assertThat(instance.context.getBeanFactory().containsSingleton("balsaNode"))
                    .isTrue();
            assertThat(instance.client().lock("jobs").holder().map(Holder::fence))
                    .contains(fence);
            assertThat(instance.client().get("destroyed")).isPresent();
        }
    }

    @Test
    @Tag("slow")
    void threeInstancesStartOneByOneAndHandOver() throws Exception {
        String peers = "balsa.embedded.peers=n1=127.0.0.1:%d, n2=127.0.0.1:%d, n3=127.0.0.1:%d"
                .formatted(Ports.free(), Ports.free(), Ports.free());
        List<String> properties = List.of(peers);
        Jobs.Quick first = new Jobs.Quick();
        try (Instance one = start("n1", properties, first)) {
            first.awaitTicks();
            assertThat(first.runs).as("runs without a quorum").isEmpty();
            assertThat(readiness(one)).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
            try (Instance two = start("n2", properties);
                    Instance three = start("n3", properties)) {
                long fence = next(first.runs).fence();
                eventually(() -> readiness(one) == ReadinessState.ACCEPTING_TRAFFIC);
                two.elections().join("jobs");
                one.context.close();
                Held held = two.nextEvent(LeadershipGainedEvent.class).held();
                assertThat(held.fence()).isGreaterThan(fence);
                assertThat(three.client().lock("jobs").holder().map(Holder::value))
                        .contains("n2");
                two.context.stop();
                eventually(() -> three.client().lock("jobs").holder().isEmpty());
            }
        }
    }

    /** Sets the soft limit of this JVM, whose tests run one at a time. */
    private static void limitFileSize(String bytes) throws Exception {
        String pid = String.valueOf(ProcessHandle.current().pid());
        Process prlimit = new ProcessBuilder(PRLIMIT.toString(), "--pid", pid, "--fsize=" + bytes + ":").start();
        assertThat(prlimit.waitFor()).isZero();
    }

    /** Makes a write to the node's disk fail. */
    private static void breakNode(BalsaNode node) throws Exception {
        node.ready().get();
        limitFileSize("100000");
        try {
            eventually(() -> {
                var _ = node.client().putAsync("large", new byte[500_000]);
                return node.failure().isPresent();
            });
        } finally {
            limitFileSize("unlimited");
        }
    }

    static class BreaksDuringStartup {
        BreaksDuringStartup(BalsaNode node) throws Exception {
            breakNode(node);
        }
    }

    private static ReadinessState readiness(Instance instance) {
        return instance.context.getBean(ApplicationAvailability.class).getReadinessState();
    }

    private static LivenessState liveness(Instance instance) {
        return instance.context.getBean(ApplicationAvailability.class).getLivenessState();
    }

    @Test
    void aFatalErrorShowsInHealthAndLiveness() throws Exception {
        assumeTrue(Files.isExecutable(PRLIMIT), "requires prlimit");
        try (Instance instance = start("n1", List.of(), Actuator.class)) {
            assertThat(liveness(instance)).isEqualTo(LivenessState.CORRECT);
            breakNode(instance.context.getBean(BalsaNode.class));
            eventually(() -> liveness(instance) == LivenessState.BROKEN);
            assertThat(readiness(instance)).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
            Health health = Health.of(instance.context);
            assertThat(health.status()).isEqualTo("DOWN");
            assertThat(health.details().get("error")).asString().contains("n1 halted");
        }
        List<String> excluded = List.of("balsa.readiness.include-node=false");
        try (Instance instance = start("n2", excluded, BreaksDuringStartup.class)) {
            assertThat(readiness(instance)).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
            assertThat(liveness(instance)).isEqualTo(LivenessState.BROKEN);
        }
    }

    private void assertRejected(String property, String message) {
        assertThatThrownBy(() -> start("n1", List.of(property)).close()).hasStackTraceContaining(message);
    }

    @Test
    void invalidPropertiesFailAtStartup() {
        assertRejected("balsa.embedded.peer=n1=127.0.0.1:1", "[balsa.embedded.peer] were left unbound");
        assertThatThrownBy(() -> new Instance(List.of("balsa.embedded.id=n1")).close())
                .hasStackTraceContaining("balsa.embedded.data-dir is required");
        assertRejected("balsa.embedded.tls.ca=ca.pem", "requires all of certificate, key and ca");
        assertRejected("balsa.embedded.election-timeout.min=1s", "requires both min and max");
        assertRejected("balsa.embedded.settings.qouta-mb=1", "qouta-mb");
    }

    private static AnnotationConfigApplicationContext withoutTheLibrary(Map<String, Object> properties) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.setClassLoader(new ClassLoader(EmbeddedIT.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("io.balsa.embedded.")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        });
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
        context.register(BalsaAutoConfiguration.class);
        context.refresh();
        return context;
    }

    @Test
    void embeddedLibraryIsRequiredOnlyWhenANodeIsConfigured() {
        assertThatThrownBy(() -> withoutTheLibrary(Map.of("balsa.embedded.id", "n1")))
                .hasStackTraceContaining("Add the dependency io.balsa:balsa-embedded");
        try (var context = withoutTheLibrary(Map.of("balsa.embedded.id", "n1", "balsa.embedded.enabled", "false"))) {
            assertThat(context.containsBean("balsaNode")).isFalse();
            assertThat(context.containsBean("balsaClient")).isTrue();
        }
    }
}
