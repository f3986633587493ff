package io.balsa.spring;

import static io.balsa.spring.ConfigFiles.details;
import static io.balsa.spring.Instance.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.util.Assert;

/** How often an import runs an application's environment post-processors. */
@BalsaCluster(nodes = 1)
@Timeout(180)
@Tag("each-version")
class ConfigRepetitionIT {
    private final TestCluster cluster;
    private final ConfigFiles files;
    private final AtomicInteger runs = new AtomicInteger();
    private final AtomicReference<PropertySource<?>> newest = new AtomicReference<>();

    ConfigRepetitionIT(TestCluster cluster) {
        this.cluster = cluster;
        files = new ConfigFiles(cluster);
    }

    @AfterEach
    void resetPostProcessor() {
        OwnPostProcessor.reset();
    }

    /** Makes the second post-processor count its runs, and add the property {@code derived}. */
    private void derive(Function<ConfigurableEnvironment, Object> value) {
        OwnPostProcessor.later = environment -> {
            runs.incrementAndGet();
            PropertySource<?> own = new MapPropertySource("own", Map.of("derived", value.apply(environment)));
            newest.set(own);
            environment.getPropertySources().addFirst(own);
        };
    }

    private void push(String file) throws InterruptedException {
        files.push("application.yml", file);
        files.nextEvent();
    }

    @ParameterizedTest
    @ValueSource(ints = {ConfigDataEnvironmentPostProcessor.ORDER + 1, Ordered.LOWEST_PRECEDENCE})
    void onlyAPushThatChangesWhatItReadsRepeatsAPostProcessor(int order) throws Exception {
        files.push("application.yml", "db: {first-host: db1, port: 1}");
        derive(environment ->
                Binder.get(environment).bind("db.first-host", String.class).orElse("none"));
        OwnPostProcessor.action = OwnPostProcessor.later;
        OwnPostProcessor.later = environment -> {};
        OwnPostProcessor.order = order;
        try (Instance instance = files.start()) {
            push("db: {first-host: db1, port: 2, user: orders}");
            assertThat(instance.resolve("${derived}")).isEqualTo("db1");
            assertThat(runs).hasValue(1);

            push("db: {port: 2}");
            assertThat(instance.resolve("${derived}")).isEqualTo("none");
            push("db: {firstHost: db2}");
            assertThat(instance.resolve("${derived}")).isEqualTo("db2");
            assertThat(runs).hasValue(3);
            assertThat(instance.context.getEnvironment().getPropertySources().get("own"))
                    .as("the source that a library would keep up to date")
                    .isSameAs(newest.get());
        }
    }

    @Test
    @Tag("slow")
    void aBoundMapFollowsNewKeys() throws Exception {
        files.push("application.yml", "pools.a: 1");
        derive(environment -> Binder.get(environment)
                .bind("pools", Bindable.mapOf(String.class, String.class))
                .get()
                .size());
        try (Instance instance = files.start()) {
            push("pools: {a: 1, b: 2}");
            push("pools: {a: 1, b: 2}\npoolside: 3");
            assertThat(instance.resolve("${derived}")).isEqualTo("2");
            assertThat(runs).hasValue(2);
        }
    }

    @Test
    @Tag("slow")
    void aMapOfAllPropertiesFollowsNewKeys() throws Exception {
        files.push("application.yml", "host: db1");
        derive(environment -> Binder.get(environment)
                .bind("", Bindable.mapOf(String.class, String.class))
                .get()
                .getOrDefault("secret", "none"));
        try (Instance instance = files.start()) {
            push("host: db1\nsecret: new");
            assertThat(instance.resolve("${derived}")).isEqualTo("new");
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"OWN_SOURCE", "OWN_WRAPPER", "OWN_COPY"})
    void aValueDerivedFromADecryptedOneFollowsOnlyThatOne(Encryption encryption) throws Exception {
        files.push("application.yml", "host: db1\npassword: " + encryption.encrypt("first"));
        encryption.enable();
        derive(environment -> environment.getRequiredProperty("password"));
        try (Instance instance = files.start()) {
            push("host: db2\npassword: " + encryption.encrypt("first"));
            assertThat(instance.resolve("${derived}")).isEqualTo("first");
            assertThat(runs).hasValue(1);

            push("host: db2\npassword: " + encryption.encrypt("second"));
            assertThat(instance.resolve("${derived}")).isEqualTo("second");
            assertThat(runs).hasValue(2);
        }
    }

    @Test
    @Tag("slow")
    void aValueDerivedFromADerivedOneFollowsIt() throws Exception {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.action = environment -> environment
                .getPropertySources()
                .addFirst(new MapPropertySource("first", Map.of("url", "jdbc:" + environment.getProperty("host"))));
        derive(environment -> environment.getRequiredProperty("url"));
        try (Instance instance = files.start()) {
            push("host: db2");
            assertThat(instance.resolve("${derived}")).isEqualTo("jdbc:db2");
        }
    }

    @Test
    @Tag("slow")
    void overridingADefaultPropertyDoesNotRepeatItsAuthor() throws Exception {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.action = environment -> {
            runs.incrementAndGet();
            map(environment, "defaultProperties").put("feature", "disabled");
        };
        try (Instance instance = files.start()) {
            push("host: db1\nfeature: enabled");
            assertThat(instance.resolve("${feature}")).isEqualTo("enabled");
            push("host: db1");
            assertThat(instance.resolve("${feature}")).isEqualTo("disabled");
            assertThat(runs).hasValue(1);
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"shared, false", "shared, true", "defaultProperties, false"})
    void aPostProcessorThatExtendsTheResultOfARepeatedOneIsRepeatedToo(String name, boolean copies) throws Exception {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.action = environment -> {
            if (!environment.getPropertySources().contains(name)) {
                environment.getPropertySources().addFirst(new MapPropertySource(name, new HashMap<>()));
            }
            map(environment, name).put("url", "jdbc:" + environment.getProperty("host"));
        };
        OwnPostProcessor.later = environment -> {
            runs.incrementAndGet();
            if (copies) {
                var copy = new MapPropertySource(name, new HashMap<>(map(environment, name)));
                environment.getPropertySources().replace(name, copy);
            }
            map(environment, name).merge("url", "?ssl", (url, option) -> url + "" + option);
        };
        try (Instance instance = files.start()) {
            for (String host : List.of("db2", "db3")) {
                push("host: " + host);
                assertThat(instance.resolve("${url}")).isEqualTo("jdbc:" + host + "?ssl");
            }
            push("host: db3\nport: 1");
            assertThat(runs).hasValue(3);
        }
    }

    @Test
    @Tag("slow")
    void whatAPostProcessorAppendsToTheSourceOfAnotherDoesNotAccumulate() throws Exception {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.action = environment -> environment
                .getPropertySources()
                .addFirst(new MapPropertySource("shared", new HashMap<>(Map.of("tags", "a"))));
        OwnPostProcessor.later = environment -> {
            String host = environment.getRequiredProperty("host");
            map(environment, "shared").merge("tags", host, (old, added) -> old + "," + added);
            environment.getPropertySources().addFirst(new MapPropertySource("own", Map.of("url", host, "port", 1)));
        };
        try (Instance instance = files.start()) {
            for (String host : List.of("db2", "db3")) {
                push("host: " + host);
                assertThat(instance.resolve("${tags}")).isEqualTo("a," + host);
            }
        }
    }

    private static Map<String, Object> map(ConfigurableEnvironment environment, String name) {
        PropertySource<?> source = environment.getPropertySources().get(name);
        return ((MapPropertySource) Objects.requireNonNull(source)).getSource();
    }

    @Test
    @Tag("slow")
    void aPostProcessorThatSuppliesTheEndpointsRunsOnceWithoutWaitingForTheOldOnes() throws Exception {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.action = environment -> {
            runs.incrementAndGet();
            environment
                    .getPropertySources()
                    .addFirst(new MapPropertySource("own", Map.of("balsa.endpoints", cluster.url("n1"))));
        };
        try (TestCluster other = TestCluster.start(1)) {
            other.client().put(files.key("application.yml"), "host: wrong");
            for (boolean isRunning : List.of(true, false)) {
                if (!isRunning) {
                    other.kill("n1");
                }
                try (Instance instance = files.start("balsa.endpoints=" + other.url("n1"), "balsa.deadline=1h")) {
                    assertThat(instance.resolve("${host}")).isEqualTo("db1");
                    assertThat(runs.getAndSet(0)).isEqualTo(1);
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void theTimeThatAPostProcessorTakesDoesNotCountAgainstTheDeadline() {
        Duration deadline = Duration.ofSeconds(15);
        try (TestCluster other = TestCluster.start(1)) {
            other.client().put(files.key("application.yml"), "host: db1");
            other.kill("n1");
            OwnPostProcessor.later = environment -> {
                long end = System.nanoTime() + deadline.toNanos();
                eventually(() -> System.nanoTime() - end > 0);
                other.restart("n1");
            };
            try (Instance instance = files.start("balsa.endpoints=" + other.url("n1"), "balsa.deadline=" + deadline)) {
                assertThat(instance.resolve("${host}")).isEqualTo("db1");
            }
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(booleans = {false, true})
    void theFilesDetermineTheProfileThatAPostProcessorActivatesEvenIfTheyLoadLate(boolean isLate) throws Exception {
        files.push("application-dev.yml", "debug-port: 5005");
        files.push("application-prod.yml", "stage: overridden\nhost: db1");
        files.push("application.yml", "stage: prod");
        OwnPostProcessor.action = environment -> {
            String stage = environment.getProperty("stage", "dev");
            if (!stage.equals("overridden")) {
                environment.addActiveProfile(stage);
            }
        };
        OwnPostProcessor.order = ConfigDataEnvironmentPostProcessor.ORDER + 1;
        OwnPostProcessor.later = environment -> environment
                .getPropertySources()
                .addFirst(new MapPropertySource("own", Map.of("balsa.endpoints", cluster.url("n1"))));
        try (TestCluster other = TestCluster.start(1)) {
            other.kill("n1");
            try (Instance instance = files.start("balsa.endpoints=" + (isLate ? other : cluster).url("n1"))) {
                assertThat(instance.context.getEnvironment().getActiveProfiles())
                        .containsExactly("prod");
                assertThat(instance.resolve("${host} ${debug-port:none}")).isEqualTo("db1 none");
            }
        }
    }

    @Test
    @Tag("slow")
    void profilesKeepTheirOrderIfTheFilesLoadLate() {
        files.push("application.yml", "stage: prod");
        files.push(Map.of("application-prod.yml", "host: db1", "application-north.yml", "host: db2"));
        OwnPostProcessor.action = environment -> environment.addActiveProfile(environment.getProperty("stage", "prod"));
        OwnPostProcessor.later = environment -> {
            environment.addActiveProfile("north");
            environment
                    .getPropertySources()
                    .addFirst(new MapPropertySource("own", Map.of("balsa.endpoints", cluster.url("n1"))));
        };
        try (Instance instance = files.start("balsa.endpoints=invalid://")) {
            assertThat(instance.resolve("${host}")).isEqualTo("db2");
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"stage: dev", "port: 1", "stage: prod\nbalsa.endpoints: URL"})
    void nothingRemainsOfAClusterWhoseEndpointsAPostProcessorReplaces(String wrongFile) {
        files.push(Map.of("application.yml", "stage: prod", "application-prod.yml", "host: db1"));
        OwnPostProcessor.action = environment -> {
            environment.addActiveProfile(environment.getRequiredProperty("stage"));
            String url = "jdbc:" + environment.getProperty("host");
            environment.getPropertySources().addFirst(new MapPropertySource("first", Map.of("url", url)));
        };
        OwnPostProcessor.later = environment -> environment
                .getPropertySources()
                .addFirst(new MapPropertySource("own", Map.of("balsa.endpoints", cluster.url("n1"))));
        try (TestCluster other = TestCluster.start(1)) {
            other.client().put(files.key("application.yml"), wrongFile.replace("URL", other.url("n1")));
            other.client().put(files.key("application-dev.yml"), "host: wrong");
            try (Instance instance = files.start("balsa.endpoints=" + other.url("n1"))) {
                assertThat(instance.context.getEnvironment().getActiveProfiles())
                        .containsExactly("prod");
                assertThat(instance.resolve("${url}")).isEqualTo("jdbc:db1");
            }
        }
    }

    @Test
    @Tag("slow")
    void aPostProcessorThatNeedsTheFilesButCannotRunTwiceKeepsItsResults() throws Exception {
        files.push("application.yml", "host: db1");
        AtomicBoolean isOpen = new AtomicBoolean();
        derive(environment -> {
            String host = environment.getRequiredProperty("host");
            Assert.state(!isOpen.getAndSet(true), "the port is in use");
            return host;
        });
        try (Instance instance = files.start()) {
            for (String host : List.of("db2", "db3")) {
                push("host: " + host);
                assertThat(instance.resolve("${host} ${derived}")).isEqualTo(host + " db1");
            }
            isOpen.set(false);
            push("host: db3\nport: 1");
            assertThat(instance.resolve("${derived}")).isEqualTo("db3");
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"port: many", "host: db1"})
    void aPostProcessorThatNeedsTheFilesStillRejectsABadPush(String file) throws Exception {
        files.push("application.yml", "port: 1");
        derive(environment -> Integer.parseInt(environment.getRequiredProperty("port")));
        try (Instance instance = files.start()) {
            push("port: 1\nuser: orders");
            files.push("application.yml", file);
            eventually(() -> details(instance).contains("the change fails in"));
            assertThat(instance.resolve("${port} ${derived}")).isEqualTo("1 1");
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(booleans = {false, true})
    void aPostProcessorInRunOnceStillPrecedesItsSuccessors(boolean isSystemProperty) {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.action = environment -> {
            System.setProperty("own.zone", "north");
            environment.getPropertySources().addLast(new MapPropertySource("first", Map.of("region", "north")));
        };
        OwnPostProcessor.later = environment -> {
            Map<String, Object> values = isSystemProperty
                    ? Map.of("zone", environment.getProperty("own.zone", "none"))
                    : Map.of("region", "fallback");
            environment.getPropertySources().addLast(new MapPropertySource("second", values));
        };
        String own = OwnPostProcessor.class.getName();
        try (Instance instance = files.start("balsa.config.run-once=" + own + "$Boot3," + own + "$Boot4")) {
            assertThat(instance.resolve(isSystemProperty ? "${zone}" : "${region}"))
                    .isEqualTo("north");
        } finally {
            System.clearProperty("own.zone");
        }
    }

    @Test
    @Tag("slow")
    void encryptedEndpointsInTheFilesDoNotRedirectTheImport() {
        try (TestCluster other = TestCluster.start(1)) {
            files.push("application.yml", "host: db1\nbalsa.endpoints: ciphertext");
            other.client().put(files.key("application.yml"), "host: wrong");
            OwnPostProcessor.action = environment -> {
                if ("ciphertext".equals(environment.getProperty("balsa.endpoints"))) {
                    Map<String, Object> decrypted = Map.of("balsa.endpoints", other.url("n1"));
                    environment.getPropertySources().addFirst(new MapPropertySource("decrypted", decrypted));
                }
            };
            try (Instance instance = files.start()) {
                assertThat(instance.resolve("${host} ${balsa.endpoints}")).isEqualTo("db1 " + other.url("n1"));
            }
        }
    }

    @Test
    @Tag("slow")
    void aReconnectionRunsNothing() throws Exception {
        files.push("application.yml", "host: db1");
        Encryption.OWN_WRAPPER.enable();
        derive(environment -> environment.getRequiredProperty("host"));
        try (Instance instance = files.start()) {
            restartServer(instance);
            push("host: db1\nport: 1");
            assertThat(runs).hasValue(1);
        }
    }

    private void restartServer(Instance instance) {
        String connected = problems(instance);
        cluster.kill("n1");
        eventually(() -> !problems(instance).equals(connected));
        cluster.restart("n1");
        eventually(() -> problems(instance).equals(connected));
    }

    private static String problems(Instance instance) {
        return details(instance).replaceFirst("revision=\\d+", "");
    }

    @Test
    @Tag("slow")
    void aRevertRestoresTheDerivedValuesWithoutARun() throws Exception {
        files.push("application.yml", "db: {host: db1, port: 1}");
        derive(environment -> environment.getRequiredProperty("db.host"));
        try (Instance instance = files.start(
                List.of("election=" + files.prefix), ConfigRefreshIT.Beans.class, new ConfigRefreshIT.Probe())) {
            files.push("application.yml", "db: {host: db2, port: none}");
            eventually(() -> details(instance).contains("does not bind"));
            assertThat(instance.resolve("${derived} ${db.port}")).isEqualTo("db1 1");
            assertThat(runs).hasValue(2);

            restartServer(instance);
            push("db: {host: db2, port: 2}");
            assertThat(instance.resolve("${derived} ${db.port}")).isEqualTo("db2 2");
            assertThat(runs).hasValue(3);
        }
    }

    @Test
    @Tag("slow")
    void anApplicationKeepsItsOwnFactoryOfPostProcessors() throws Exception {
        files.push("application.yml", "host: db1");
        derive(environment -> "unwanted");
        String stem = "org.springframework.boot.%s.EnvironmentPostProcessor"
                .formatted(SpringBootVersion.getVersion().startsWith("3.") ? "env" : "support");
        Class<?> factory = Class.forName(stem + "sFactory");
        Class<?> listener = Class.forName(stem + "ApplicationListener");
        Object onlyFiles = factory.getMethod("of", Class[].class)
                .invoke(null, (Object) new Class<?>[] {ConfigDataEnvironmentPostProcessor.class});
        SpringApplication application = new SpringApplication(ConfigPostProcessingIT.Refreshable.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        List<ApplicationListener<?>> listeners = new ArrayList<>(application.getListeners());
        listeners.removeIf(listener::isInstance);
        listeners.add(
                (ApplicationListener<?>) listener.getMethod("with", factory).invoke(null, onlyFiles));
        application.setListeners(listeners);
        try (ConfigurableApplicationContext context = application.run(
                "--spring.config.import=balsa:" + files.prefix,
                "--balsa.endpoints=" + cluster.url("n1"),
                "--balsa.deadline=1m")) {
            assertThat(context.getEnvironment().getProperty("host")).isEqualTo("db1");
            assertThat(runs).hasValue(0);
        }
    }
}
