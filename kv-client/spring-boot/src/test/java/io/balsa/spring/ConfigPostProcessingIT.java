package io.balsa.spring;

import static io.balsa.spring.ConfigFiles.details;
import static io.balsa.spring.Instance.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.Assert;

/** What post-processors, decryption and refreshes do to an import, where files on disk offer no comparison. */
@BalsaCluster(nodes = 1)
@Timeout(180)
@Tag("slow")
@Tag("each-version")
class ConfigPostProcessingIT {
    private final TestCluster cluster;
    private final ConfigFiles files;
    private final Warnings warnings = new Warnings();

    @ImportAutoConfiguration(RefreshAutoConfiguration.class)
    static class Refreshable {}

    ConfigPostProcessingIT(TestCluster cluster) {
        this.cluster = cluster;
        files = new ConfigFiles(cluster);
    }

    @AfterEach
    void resetPostProcessor() {
        OwnPostProcessor.reset();
    }

    private Instance start(Encryption encryption, String... properties) {
        List<Object> beans = new ArrayList<>(List.of(warnings, Refreshable.class));
        beans.addAll(encryption.enable());
        return files.start(
                Stream.concat(Encryption.KEYS.stream(), Stream.of(properties)).toList(), beans.toArray());
    }

    private static void add(ConfigurableEnvironment environment, String name, Map<String, Object> values) {
        environment.getPropertySources().addFirst(new MapPropertySource(name, values));
    }

    @ParameterizedTest
    @CsvSource({"CIPHER, {cipher}abcd, false", "CIPHER, {cipher}abcd, true", "JASYPT, ENC(abcd), false"})
    void aValueThatCannotBeDecryptedRejectsItsRevision(Encryption encryption, String broken, boolean bootstrap)
            throws Exception {
        String token = "token: '" + encryption.encrypt("hunter3") + "'\n";
        files.push("application.yml", "host: db1\npassword: '" + encryption.encrypt("hunter2") + "'");
        try (Instance instance = start(encryption, "spring.cloud.bootstrap.enabled=" + bootstrap)) {
            files.push("application.yml", token + "host: db2\npassword: '" + broken + "'");
            eventually(() -> details(instance).contains("problems"));
            assertThat(instance.resolve("${host} ${password} ${token:none}")).isEqualTo("db1 hunter2 none");
            assertThat(List.of(details(instance), warnings.messages.toString()))
                    .allSatisfy(text -> assertThat(text)
                            .contains("decrypting property 'password'")
                            .doesNotContain("hunter"));
            instance.context.getBean(ContextRefresher.class).refresh();
            assertThat(instance.resolve("${host} ${password}")).isEqualTo("db1 hunter2");

            files.push("application.yml", "host: db2\npassword: plain");
            assertThat(files.nextEvent().names()).containsExactly("host", "password");
            assertThat(instance.resolve("${host} ${password}")).isEqualTo("db2 plain");
            assertThat(details(instance)).doesNotContain("problems");
        }
    }

    @Test
    void aValueThatCannotBeDecryptedFailsTheStartup() {
        files.push("application.yml", "password: '{cipher}abcd'");
        assertThatThrownBy(() -> start(Encryption.CIPHER)).hasMessageContaining("Cannot decrypt: key=password");
    }

    @ParameterizedTest
    @CsvSource({"CIPHER", "JASYPT", "OWN_WRAPPER"})
    void aChildEnvironmentFollowsEncryptedValues(Encryption encryption) throws Exception {
        files.push("application.yml", "password: '" + encryption.encrypt("first") + "'");
        try (Instance instance = start(encryption)) {
            StandardEnvironment child = new StandardEnvironment();
            child.merge(instance.context.getEnvironment());
            // This adapter of the parent's current sources would hide those that the child has copied.
            child.getPropertySources().remove("configurationProperties");
            for (String password : List.of("second", "third")) {
                files.push("application.yml", "password: '" + encryption.encrypt(password) + "'");
                files.nextEvent();
                assertThat(child.getProperty("password")).isEqualTo(password);
            }
        }
    }

    @Test
    void jasyptCanDecryptItsFirstValueAfterAChange() throws Exception {
        String password = "password: '" + Encryption.JASYPT.encrypt("hunter2") + "'\n";
        files.push("application.yml", password + "host: db1");
        try (Instance instance = start(Encryption.JASYPT)) {
            files.push("application.yml", password + "host: db2");
            files.nextEvent();
            assertThat(instance.resolve("${password}")).isEqualTo("hunter2");
        }
    }

    @Test
    void theClientsOwnSettingsMayBeEncrypted() {
        files.push("application.yml", "host: db1");
        String endpoints = "balsa.endpoints=" + Encryption.CIPHER.encrypt(cluster.url("n1"));
        try (Instance instance = start(Encryption.CIPHER, endpoints)) {
            assertThat(instance.resolve("${host}")).isEqualTo("db1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPushChangesOnlyTheDerivedValuesThatDependOnIt(boolean areDefaults) throws Exception {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.action = environment -> {
            String url = "jdbc:" + environment.getRequiredProperty("host");
            Map<String, Object> values = Map.of("id", UUID.randomUUID().toString(), "url", url);
            if (areDefaults) {
                defaults(environment).putAll(values);
            } else {
                add(environment, "own", values);
            }
        };
        try (Instance instance = files.start()) {
            String id = instance.resolve("${id}");
            for (String host : List.of("db2", "db3")) {
                files.push("application.yml", "host: " + host);
                files.nextEvent();
                assertThat(instance.resolve("${url} ${id}")).isEqualTo("jdbc:" + host + " " + id);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"OWN_SOURCE", "OWN_WRAPPER", "OWN_COPY"})
    void aDecryptorMayPrecedeThePostProcessorThatProvidesTheEndpoints(Encryption encryption) throws Exception {
        files.push("application.yml", "password: " + encryption.encrypt("first"));
        encryption.enable();
        OwnPostProcessor.later = environment -> add(environment, "own", Map.of("balsa.endpoints", cluster.url("n1")));
        try (Instance instance = files.start("balsa.endpoints=invalid://")) {
            assertThat(instance.resolve("${password}")).isEqualTo("first");
            files.push("application.yml", "password: " + encryption.encrypt("second"));
            files.nextEvent();
            assertThat(instance.resolve("${password}")).isEqualTo("second");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPostProcessorMayAddAProfile(boolean hasOtherFile) throws Exception {
        files.push(Map.of("application-added.yml", "host: db1", hasOtherFile ? "application.yml" : "other", "port: 1"));
        OwnPostProcessor.action =
                environment -> add(environment, "own", Map.of("url", "jdbc:" + environment.getProperty("host")));
        OwnPostProcessor.later = environment -> environment.addActiveProfile("added");
        try (Instance instance = files.start()) {
            assertThat(instance.resolve("${url}")).isEqualTo("jdbc:db1");
            files.push("application-added.yml", "host: db2");
            files.nextEvent();
            assertThat(instance.resolve("${url}")).isEqualTo("jdbc:db2");
        }
    }

    @Test
    void aPostProcessorThatActsOnlyOnceKeepsItsValues() throws Exception {
        files.push("application.yml", "host: db1");
        AtomicBoolean isDone = new AtomicBoolean();
        OwnPostProcessor.action = environment -> {
            if (!isDone.getAndSet(true)) {
                add(environment, "own", Map.of("region", "north of " + environment.getProperty("host")));
            }
        };
        try (Instance instance = files.start()) {
            files.push("application.yml", "host: db2");
            files.nextEvent();
            assertThat(instance.resolve("${host} ${region}")).isEqualTo("db2 north of db1");
        }
    }

    @Test
    void aPostProcessorThatActsOnlyOnceKeepsItsPrecedence() throws Exception {
        files.push("application-default.yml", "region: south");
        AtomicBoolean isDone = new AtomicBoolean();
        OwnPostProcessor.action = environment -> {
            if (!isDone.getAndSet(true)) {
                environment
                        .getPropertySources()
                        .addAfter("random", new MapPropertySource("own", Map.of("region", "north")));
            }
        };
        try (Instance instance = files.start()) {
            for (String file : List.of("region: south\nhost: db1", "region: west")) {
                files.push("application-default.yml", file);
                files.nextEvent();
                assertThat(instance.resolve("${region}")).isEqualTo("north");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPostProcessorListedAsRunOnceSeesTheFilesAndIsNotRepeated(boolean hasEncryptedSettings) throws Exception {
        files.push("application.yml", "host: db1");
        AtomicInteger runs = new AtomicInteger();
        String url = cluster.url("n1");
        String endpoints = "balsa.endpoints=" + (hasEncryptedSettings ? Encryption.CIPHER.encrypt(url) : url);
        OwnPostProcessor.action = environment -> {
            runs.incrementAndGet();
            add(environment, "own", Map.of("tunnel", environment.getRequiredProperty("host")));
        };
        String own = OwnPostProcessor.class.getName();
        try (Instance instance = files.start(
                "encrypt.key=example", endpoints, "balsa.config.run-once=" + own + "$Boot3," + own + "$Boot4")) {
            files.push("application.yml", "host: db2");
            files.nextEvent();
            assertThat(instance.resolve("${host} ${tunnel}")).isEqualTo("db2 db1");
            assertThat(runs).hasValue(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"OWN_SOURCE", "OWN_WRAPPER", "OWN_COPY"})
    void aDecryptorListedAsRunOnceSeesTheFilesOfALaterProfile(Encryption encryption) {
        files.push("application.yml", "password: " + encryption.encrypt("first"));
        files.push("application-added.yml", "token: " + encryption.encrypt("second"));
        encryption.enable();
        OwnPostProcessor.later = environment -> environment.addActiveProfile("added");
        String own = OwnPostProcessor.class.getName();
        try (Instance instance = files.start("balsa.config.run-once=" + own + "$Boot3," + own + "$Boot4")) {
            assertThat(instance.resolve("${password} ${token}")).isEqualTo("first second");
        }
    }

    private static Map<String, Object> defaults(ConfigurableEnvironment environment) {
        return ((MapPropertySource)
                        Objects.requireNonNull(environment.getPropertySources().get("defaultProperties")))
                .getSource();
    }

    @Test
    void theDefaultPropertiesFollowTheFilesWithoutAccumulating() throws Exception {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.action = environment -> {
            String host = environment.getRequiredProperty("host");
            defaults(environment).merge("tags", host, (old, added) -> old + "," + added);
            defaults(environment).putIfAbsent("url", "jdbc:" + host);
        };
        OwnPostProcessor.later =
                environment -> defaults(environment).put("id", UUID.randomUUID().toString());
        try (Instance instance = files.start("tags=a")) {
            String id = instance.resolve("${id}");
            for (String host : List.of("db2", "db3")) {
                files.push("application.yml", "host: " + host);
                files.nextEvent();
                assertThat(instance.resolve("${tags} ${url} ${id}"))
                        .isEqualTo("a," + host + " jdbc:" + host + " " + id);
            }
        }
    }

    @Test
    void theDefaultPropertiesEndUpAsWithoutAnImport() {
        files.push("application.yml", "host: db1\nport: 2");
        AtomicBoolean isDone = new AtomicBoolean();
        OwnPostProcessor.action = environment -> {
            if (environment.getPropertySources().get("defaultProperties") instanceof MapPropertySource defaults) {
                Map<String, Object> values = defaults.getSource();
                values.merge("tags", "own", (old, added) -> old + "," + added);
                values.putIfAbsent("url", "jdbc:" + environment.getProperty("host"));
                if (!environment.containsProperty("host")) {
                    values.put("offline", "true");
                }
                if (!isDone.getAndSet(true)) {
                    values.put("region", "north");
                }
                values.put("api", environment.resolvePlaceholders("https://${region}:${port}"));
            }
        };
        String all = "${tags} ${url} ${offline:false} ${api}";
        try (Instance local = files.start("tags=a", "host=db1", "port=2", "balsa.config.enabled=false")) {
            isDone.set(false);
            try (Instance imported = files.start("tags=a", "port=1")) {
                assertThat(imported.resolve(all))
                        .endsWith("own jdbc:db1 false https://north:2")
                        .isEqualTo(local.resolve(all));
            }
        }
    }

    @Test
    void aPostProcessorWithTheHooksOrderAppendsToTheDefaultPropertiesOnce() {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.order = ConfigDataEnvironmentPostProcessor.ORDER + 1;
        OwnPostProcessor.action = environment -> {
            if (environment.getPropertySources().get("defaultProperties") instanceof MapPropertySource defaults) {
                defaults.getSource().merge("tags", "own", (old, added) -> old + "," + added);
                defaults.getSource().put("url", "jdbc:" + environment.getProperty("host"));
            }
        };
        try (Instance local = files.start("tags=a", "host=db1", "balsa.config.enabled=false");
                Instance imported = files.start("tags=a")) {
            assertThat(imported.resolve("${tags} ${url}")).isEqualTo(local.resolve("${tags} jdbc:db1"));
        }
    }

    @Test
    void theClientReadsDefaultPropertiesThatWereLoadedFromYaml() {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.order = ConfigDataEnvironmentPostProcessor.ORDER - 1;
        OwnPostProcessor.action = environment -> {
            if (environment.getPropertySources().get("defaultProperties") instanceof MapPropertySource defaults) {
                Map<String, Object> values = new HashMap<>(defaults.getSource());
                values.put("balsa.follow-replacement", OriginTrackedValue.of(true));
                MapPropertySource loaded = new OriginTrackedMapPropertySource(defaults.getName(), values);
                environment.getPropertySources().addLast(loaded);
            }
        };
        try (Instance instance = files.start()) {
            assertThat(instance.resolve("${host}")).isEqualTo("db1");
        }
    }

    @Test
    void aStartupFailureNamesRunOnceOnlyIfARepetitionCausedIt() {
        files.push("application.yml", "host: db1");
        AtomicBoolean isOpen = new AtomicBoolean();
        OwnPostProcessor.action = environment -> {
            add(environment, "tunnel", Map.of("target", environment.getProperty("host", "none")));
            Assert.state(!isOpen.getAndSet(true), "the port is in use");
        };
        OwnPostProcessor.later = environment -> add(environment, "own", Map.of("balsa.endpoints", cluster.url("n1")));
        assertThatThrownBy(() -> files.start("balsa.endpoints=invalid://"))
                .hasMessage("the port is in use")
                .hasStackTraceContaining("balsa.config.run-once");

        OwnPostProcessor.action = environment -> Assert.state(environment.containsProperty("user"), "no user");
        assertThatThrownBy(files::start).hasMessage("no user").hasNoSuppressedExceptions();
        assertThatThrownBy(() -> files.start("balsa.endpoints=invalid://"))
                .hasMessage("no user")
                .hasNoSuppressedExceptions();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPostProcessorMayAddAnImport(boolean hasEarlierImport) throws Exception {
        files.push(Map.of("application.yml", "port: 1", "late/application.yml", "host: db1"));
        OwnPostProcessor.action = environment -> {
            add(environment, "own", Map.of("spring.config.import", "balsa:" + files.key("late")));
            ConfigDataEnvironmentPostProcessor.applyTo(environment);
        };
        String earlier = hasEarlierImport ? "balsa:" + files.key("application.yml") : "";
        try (Instance instance = files.start("spring.config.import=" + earlier)) {
            assertThat(instance.resolve("${host}:${port:1}")).isEqualTo("db1:1");
            for (int round = 2; round <= 3; round++) {
                files.push(Map.of("application.yml", "port: " + round, "late/application.yml", "host: db" + round));
                String expected = "db" + round + ":" + (hasEarlierImport ? round : "none");
                eventually(() -> instance.resolve("${host}:${port:none}").equals(expected));
            }
            assertThat(details(instance)).doesNotContain("problems");
        }
    }

    @Test
    void aPostProcessorWithTheHooksOrderMayCopyTheFiles() throws Exception {
        files.push("application.yml", "password: '" + Encryption.OWN_COPY.encrypt("first") + "'");
        OwnPostProcessor.order = ConfigDataEnvironmentPostProcessor.ORDER + 1;
        OwnPostProcessor.action = Encryption.replaceFiles(Encryption::copy);
        try (Instance instance = files.start(List.of(), Refreshable.class)) {
            assertThat(instance.resolve("${password}")).isEqualTo("first");
            for (String password : List.of("second", "third")) {
                files.push("application-default.yml", "password: '" + Encryption.OWN_COPY.encrypt(password) + "'");
                files.nextEvent();
                assertThat(instance.resolve("${password}")).isEqualTo(password);
                instance.context.getBean(ContextRefresher.class).refresh();
                assertThat(instance.resolve("${password}")).isEqualTo(password);
            }
        }
    }

    @Test
    void aRefreshFindsTheImportAfterACopyOfAllSources() throws Exception {
        files.push("application.yml", "password: '" + Encryption.CIPHER.encrypt("first") + "'");
        OwnPostProcessor.action = environment -> {
            for (PropertySource<?> source : environment.getPropertySources()) {
                if (source instanceof EnumerablePropertySource<?> listed) {
                    environment.getPropertySources().replace(listed.getName(), Encryption.copy(listed));
                }
            }
        };
        try (Instance instance = files.start(Encryption.KEYS, Refreshable.class)) {
            files.push("application.yml", "password: '" + Encryption.CIPHER.encrypt("second") + "'");
            files.nextEvent();
            for (int round = 1; round <= 2; round++) {
                instance.context.getBean(ContextRefresher.class).refresh();
                assertThat(instance.resolve("${password}")).isEqualTo("second");
            }
            files.push("application.yml", "password: plain");
            files.nextEvent();
            assertThat(instance.resolve("${password}")).isEqualTo("plain");
        }
    }

    @Test
    void anImportThatAPostProcessorAddsSurvivesACopy() throws Exception {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.action = environment -> {
            add(environment, "own", Map.of("spring.config.import", "balsa:" + files.prefix));
            ConfigDataEnvironmentPostProcessor.applyTo(environment);
            Encryption.replaceFiles(Encryption::copy).accept(environment);
        };
        try (Instance instance = files.start("spring.config.import=")) {
            assertThat(instance.resolve("${host}")).isEqualTo("db1");
            files.push("application.yml", "host: db2");
            files.nextEvent();
            assertThat(instance.resolve("${host}")).isEqualTo("db2");
        }
    }

    @Test
    void aPostProcessorMayTakeTheClientsSettingsFromTheBootstrapRegistry() throws Exception {
        assumeFalse(SpringBootVersion.getVersion().startsWith("3."), "Spring Boot 3 has other types");
        files.push("application.yml", "host: db1");
        OwnPostProcessor.action = environment -> add(
                environment,
                "own",
                Map.of(
                        "balsa.endpoints",
                        OwnPostProcessor.Boot4.lookUp("url"),
                        "copy",
                        environment.getProperty("host", "")));
        try (Instance instance = files.start("url=" + cluster.url("n1"), "balsa.endpoints=invalid://")) {
            files.push("application.yml", "host: db2");
            files.nextEvent();
            assertThat(instance.resolve("${copy}")).isEqualTo("db2");
        }
    }

    @Test
    void aRandomResultFollowsThePropertyThatItOverrides() throws Exception {
        files.push("application.yml", "password: first");
        OwnPostProcessor.action = environment -> {
            String salted = environment.getProperty("password") + UUID.randomUUID();
            add(environment, "own", Map.of("password", salted, "user", "orders"));
        };
        try (Instance instance = files.start()) {
            files.push("application.yml", "password: second");
            files.nextEvent();
            assertThat(instance.resolve("${password}")).startsWith("second");
        }
    }

    @Test
    void aNewerPushEndsTheRetriesOfAFailedOne() throws Exception {
        files.push("application.yml", "host: db1");
        Set<String> failing = ConcurrentHashMap.newKeySet();
        OwnPostProcessor.action = environment -> {
            String host = environment.getProperty("host", "none");
            Assert.state(host.equals("db2") ? !failing.contains(host) : !failing.remove(host), "unreachable");
        };
        try (Instance instance = files.start()) {
            failing.addAll(List.of("db2", "db4"));
            files.push("application.yml", "host: db2");
            eventually(() -> details(instance).contains("fails in"));
            long newer = files.push("application.yml", "host: db3");
            assertThat(files.nextEvent().revision()).isEqualTo(newer);

            failing.remove("db2");
            long retried = files.push("application.yml", "host: db4");
            assertThat(files.nextEvent().revision()).isEqualTo(retried);
        }
    }

    @Test
    void aChangeArrivesOnceAPostProcessorWorksAgain() throws Exception {
        files.push("application.yml", "host: db1");
        AtomicBoolean isDown = new AtomicBoolean();
        OwnPostProcessor.action = environment -> {
            add(environment, "own", Map.of("url", "jdbc:" + environment.getProperty("host")));
            Assert.state(!isDown.get(), "its server is unreachable");
        };
        try (Instance instance = files.start()) {
            isDown.set(true);
            long revision = files.push("application.yml", "host: db2");
            eventually(() -> details(instance).contains("fails in " + OwnPostProcessor.class.getName()));
            assertThat(details(instance)).contains("balsa.config.run-once");
            assertThat(instance.resolve("${host} ${url}")).isEqualTo("db1 jdbc:db1");

            isDown.set(false);
            assertThat(files.nextEvent().revision()).isEqualTo(revision);
            assertThat(instance.resolve("${host} ${url}")).isEqualTo("db2 jdbc:db2");
            assertThat(details(instance)).doesNotContain("problems");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSecondRunAtStartupReplacesWhatTheFirstHasAddedToTheApplication(boolean bothRegister) {
        assumeFalse(SpringBootVersion.getVersion().startsWith("3."), "Spring Boot 3 has other types");
        files.push("application.yml", "host: db1");
        List<String> calls = new ArrayList<>();
        OwnPostProcessor.action = environment -> {
            String host = environment.getProperty("host", "none");
            OwnPostProcessor.Boot4.application().addInitializers(context -> calls.add("initializer " + host));
            OwnPostProcessor.Boot4.application().addListeners(event -> {
                if (event instanceof ApplicationReadyEvent) {
                    calls.add("listener " + host);
                }
            });
            if (bothRegister || !host.equals("none")) {
                OwnPostProcessor.Boot4.register(host, registered -> calls.add("registry " + registered));
            }
        };
        OwnPostProcessor.later = environment -> add(environment, "own", Map.of("balsa.endpoints", cluster.url("n1")));
        files.start("balsa.endpoints=invalid://").close();
        assertThat(calls).containsExactly("initializer db1", "registry db1", "listener db1");
    }

    @Test
    void aCopyOutsideAPostProcessorBlocksOnlyTheValuesThatItHasConverted() throws Exception {
        String password = "\npassword: " + Encryption.OWN_COPY.encrypt("first");
        files.push("application.yml", "host: db1" + password);
        try (Instance instance = files.start()) {
            Encryption.replaceFiles(Encryption::copy).accept(instance.context.getEnvironment());
            for (String host : List.of("db2", "db3")) {
                files.push("application.yml", "host: " + host + password);
                files.nextEvent();
                assertThat(instance.resolve("${host} ${password}")).isEqualTo(host + " first");
            }
            files.push("application.yml", "host: db4\npassword: " + Encryption.OWN_COPY.encrypt("second"));
            eventually(() -> details(instance).contains("restart it to apply the change"));
            assertThat(instance.resolve("${host} ${password}")).isEqualTo("db3 first");
        }
    }

    /** Starts the application again as Spring Cloud's endpoint does: with the same environment. */
    @ParameterizedTest
    @CsvSource({"CIPHER", "OWN_SOURCE", "OWN_COPY"})
    void pushesArriveAfterARestart(Encryption encryption) throws Exception {
        files.push("application.yml", "host: db0");
        ConfigurableEnvironment environment;
        SpringApplication application;
        try (Instance instance = start(encryption)) {
            files.push("application.yml", "host: '" + encryption.encrypt("db1") + "'\nport: 1");
            files.nextEvent();
            environment = instance.context.getEnvironment();
            application = instance.application;
        }
        application.setEnvironment(environment);
        try (ConfigurableApplicationContext restarted = application.run()) {
            assertThat(restarted.getEnvironment().resolvePlaceholders("${host}:${port}"))
                    .isEqualTo("db1:1");
            files.push("application.yml", "host: '" + encryption.encrypt("db2") + "'");
            files.nextEvent();
            assertThat(environment.resolvePlaceholders("${host}:${port:none}")).isEqualTo("db2:none");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"application", "bootstrap", "properties"})
    void aRefreshDoesNotFreezeTheImport(String declaredIn, @TempDir Path directory) throws Exception {
        files.push(Map.of("application.yml", "host: db0", "bootstrap.yml", "port: 0"));
        String declaration = "spring.config.import=balsa:" + files.prefix;
        Files.writeString(directory.resolve(declaredIn + ".properties"), declaration);
        List<String> properties = new ArrayList<>(Encryption.KEYS);
        properties.addAll(List.of(
                "balsa.endpoints=" + cluster.url("n1"),
                "spring.cloud.bootstrap.enabled=true",
                "spring.cloud.bootstrap.location=optional:file:" + directory + "/",
                "spring.config.location=file:" + directory + "/",
                declaredIn.equals("properties") ? declaration : "unused="));
        try (Instance instance = new Instance(properties, files, Refreshable.class)) {
            for (int round = 1; round <= 3; round++) {
                long revision = files.push(Map.of(
                        "application.yml", "host: '" + Encryption.CIPHER.encrypt("db" + round) + "'",
                        "bootstrap.yml", "port: '" + Encryption.CIPHER.encrypt("" + round) + "'"));
                boolean hasPort = !declaredIn.equals("application");
                assertThat(files.nextEvent())
                        .isEqualTo(new ConfigChangedEvent(revision, hasPort ? Set.of("host", "port") : Set.of("host")));
                String expected = "db" + round + ":" + (hasPort ? round : "none");
                assertThat(instance.resolve("${host}:${port:none}")).isEqualTo(expected);
                instance.context.getBean(ContextRefresher.class).refresh();
                assertThat(instance.resolve("${host}:${port:none}")).isEqualTo(expected);
            }
        }
    }
}
