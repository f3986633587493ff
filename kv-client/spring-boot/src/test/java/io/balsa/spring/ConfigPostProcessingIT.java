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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.restart.RestartEndpoint;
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstSecretMayArriveAndTheLastOneMayGo(boolean bootstrap) throws Exception {
        files.push("application.yml", "host: db1");
        try (Instance instance = start(Encryption.CIPHER, "spring.cloud.bootstrap.enabled=" + bootstrap)) {
            push("password: '" + Encryption.CIPHER.encrypt("first") + "'");
            assertThat(instance.resolve("${password}")).isEqualTo("first");
            push("host: db1");
            assertThat(instance.resolve("${password:none}")).isEqualTo("none");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangedSecretIsHeldBackIfTheRefreshIsDisabled(boolean bootstrap) {
        String password = "password: '" + Encryption.CIPHER.encrypt("first") + "'";
        files.push("application.yml", password);
        try (Instance instance = start(
                Encryption.CIPHER,
                "spring.cloud.refresh.enabled=false",
                "spring.cloud.bootstrap.enabled=" + bootstrap)) {
            files.push("application.yml", password + "\ntoken: '" + Encryption.CIPHER.encrypt("second") + "'");
            eventually(() -> details(instance).contains("'token' is encrypted"));
            files.push("application.yml", "password: plain");
            eventually(() -> details(instance).contains("would hide the change of 'password'"));
            assertThat(instance.resolve("${password} ${token:none}")).isEqualTo("first none");
        }
    }

    @ParameterizedTest
    @CsvSource({"NONE", "JASYPT", "OWN_WRAPPER"})
    void aChildEnvironmentFollowsPushes(Encryption encryption) throws Exception {
        files.push("application.yml", "password: '" + encryption.encrypt("first") + "'");
        try (Instance instance = start(encryption)) {
            StandardEnvironment child = new StandardEnvironment();
            child.merge(instance.context.getEnvironment());
            // This adapter of the parent's current sources would hide those that the child has copied.
            child.getPropertySources().remove("configurationProperties");
            for (String password : List.of("second", "third")) {
                push("password: '" + encryption.encrypt(password) + "'");
                assertThat(child.getProperty("password")).isEqualTo(password);
            }
        }
    }

    /** The test's post-processor precedes the starter's on the class path, so it also does with the same order. */
    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "2, false", "2, true"})
    void aPostProcessorRunsOnceAtStartupAndOnceForEachRefresh(int position, boolean refreshes) throws Exception {
        files.push("application.yml", "db.firstHost: db1");
        AtomicInteger runs = new AtomicInteger();
        OwnPostProcessor.order = ConfigDataEnvironmentPostProcessor.ORDER + position;
        OwnPostProcessor.action = environment -> {
            var bound = Binder.get(environment).bind("db", Bindable.mapOf(String.class, String.class));
            add(
                    environment,
                    "own",
                    Map.of("url", "jdbc:" + bound.get().get("firstHost"), "run", runs.incrementAndGet()));
        };
        try (Instance instance = refreshes ? files.start(List.of(), Refreshable.class) : files.start()) {
            assertThat(instance.resolve("${url} ${run}")).isEqualTo("jdbc:db1 1");
            push("db.firstHost: db2");
            assertThat(instance.resolve("${db.first-host} ${url} ${run}"))
                    .isEqualTo(refreshes ? "db2 jdbc:db2 2" : "db2 jdbc:db1 1");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, unused=, true",
        "NONE, spring.cloud.refresh.enabled=false, false",
        "NONE, spring.cloud.bootstrap.enabled=true, false",
        "OWN_BEAN, unused=, false"
    })
    void aPushUpdatesADerivedValueOrNamesItsSource(Encryption encryption, String setting, boolean isUpdated)
            throws Exception {
        files.push("application.yml", "password: hunter1");
        List<Object> beans = new ArrayList<>(List.of(warnings, Refreshable.class));
        beans.addAll(encryption.enable());
        OwnPostProcessor.action = environment -> {
            add(environment, "empty", Map.of());
            add(environment, "login", Map.of("hash", "#" + environment.getProperty("password")));
        };
        try (Instance instance = files.start(List.of(setting), beans.toArray())) {
            push("password: hunter2");
            assertThat(instance.resolve("${hash}")).isEqualTo(isUpdated ? "#hunter2" : "#hunter1");
            assertThat(warnings.messages)
                    .hasSize(isUpdated ? 0 : 1)
                    .allSatisfy(text -> assertThat(text).contains("[login]").doesNotContain("hunter"));
        }
    }

    @ParameterizedTest
    @CsvSource({"NONE, false", "CIPHER, true", "JASYPT, true", "OWN_BEAN, false"})
    void aPushLogsNoWarningIfNothingIsDerived(Encryption encryption, boolean bootstrap) throws Exception {
        files.push("application.yml", "password: '" + encryption.encrypt("first") + "'");
        try (Instance _ = start(
                encryption,
                "spring.cloud.bootstrap.enabled=" + bootstrap,
                "spring.cloud.refresh.enabled=" + (encryption != Encryption.NONE))) {
            push("password: '" + encryption.encrypt("second") + "'");
            assertThat(warnings.messages).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"balsa.endpoints", "balsa.token", "balsa.tls.trust", "balsa.config.enabled"})
    void aPostProcessorThatChangesTheConnectionFailsTheStartup(String name) {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.action = environment -> add(environment, "own", Map.of(name, "hunter2"));
        assertThatThrownBy(files::start)
                .hasMessageContainingAll("EnvironmentPostProcessor has changed " + name, "local files")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aChangedEndpointFailsTheStartupAlthoughTheFilesSetItToo() {
        files.push("application.yml", "balsa.endpoints: " + cluster.url("n1"));
        OwnPostProcessor.action =
                environment -> add(environment, "own", Map.of("balsa.endpoints", cluster.url("n1") + "/"));
        assertThatThrownBy(files::start).hasMessageContaining("EnvironmentPostProcessor has changed balsa.endpoints");
    }

    @Test
    void aPushKeepsTheDecryptionThatABeanHasSetUp() throws Exception {
        files.push("application.yml", "password: " + Encryption.OWN_BEAN.encrypt("first"));
        try (Instance instance = start(Encryption.OWN_BEAN)) {
            push("password: " + Encryption.OWN_BEAN.encrypt("first") + "\ntoken: "
                    + Encryption.OWN_BEAN.encrypt("second"));
            assertThat(instance.resolve("${password} ${token}")).isEqualTo("first second");
        }
    }

    @Test
    void jasyptsValuesAreDecryptedThroughoutARefresh() throws Exception {
        String password = "password: '" + Encryption.JASYPT.encrypt("first") + "'\n";
        files.push("application.yml", password + "host: db1");
        try (Instance instance = start(Encryption.JASYPT)) {
            AtomicReference<String> installed = new AtomicReference<>();
            OwnPostProcessor.action = environment -> installed.set(environment.getProperty("password"));
            push(password + "host: db2");
            assertThat(installed).hasValue("first");
            assertThat(instance.resolve("${password}")).isEqualTo("first");
        }
    }

    @ParameterizedTest
    @CsvSource({"OWN_SOURCE", "OWN_COPY"})
    void withoutARefreshANewSecretIsHeldBack(Encryption encryption) {
        String password = "password: " + encryption.encrypt("first");
        files.push("application.yml", password);
        encryption.enable();
        try (Instance instance = files.start()) {
            files.push("application.yml", password + "\ntoken: " + encryption.encrypt("second"));
            eventually(() -> details(instance).contains("'token' is encrypted"));
            assertThat(instance.resolve("${token:none}")).isEqualTo("none");
        }
    }

    @Test
    void anOverrideOfANameThatNoFileHadHoldsNothingBack() throws Exception {
        files.push("application.yml", "host: db1");
        OwnPostProcessor.action = environment -> add(environment, "platform", Map.of("url", "bound"));
        try (Instance instance = files.start()) {
            push("host: db2\nurl: one");
            push("host: db3\nurl: two");
            assertThat(instance.resolve("${host} ${url}")).isEqualTo("db3 bound");
        }
    }

    @Test
    void everyRefreshSeesTheImportIfTheApplicationRetainsOtherSources() throws Exception {
        files.push("application.yml", "db.port: 1");
        OwnPostProcessor.action =
                environment -> add(environment, "own", Map.of("url", "db:" + environment.getProperty("db.port")));
        List<String> properties =
                List.of("election=" + files.prefix, "spring.cloud.refresh.additional-property-sources-to-retain=other");
        try (Instance instance = files.start(properties, ConfigRefreshIT.Beans.class, new ConfigRefreshIT.Probe())) {
            for (int port = 2; port <= 4; port++) {
                push("db.port: " + port);
                assertThat(instance.resolve("${url}")).isEqualTo("db:" + port);
            }
        }
    }

    @Test
    void settingsThatArriveTooLateAreExplained() {
        files.push("application.yml", "host: db1");
        String endpoints = "balsa.endpoints=" + Encryption.CIPHER.encrypt(cluster.url("n1"));
        assertThatThrownBy(() -> start(Encryption.CIPHER, endpoints, "balsa.deadline=1s"))
                .hasMessageContaining("before a post-processor can provide or decrypt them");

        OwnPostProcessor.action = environment -> {
            add(environment, "own", Map.of("spring.config.import", "balsa:" + files.prefix));
            ConfigDataEnvironmentPostProcessor.applyTo(environment);
        };
        assertThatThrownBy(() -> files.start("spring.config.import="))
                .hasMessageContaining("post-processor has added the import");
    }

    @Test
    void theFilesMayHaveEncryptedSettingsForTheApplicationsClient() {
        files.push("application.yml", "balsa.token: '" + Encryption.CIPHER.encrypt("secret") + "'");
        try (Instance instance = start(Encryption.CIPHER)) {
            assertThat(instance.context.getBean(BalsaProperties.class).token()).isEqualTo("secret");
        }
    }

    @ParameterizedTest
    @CsvSource({"OWN_SOURCE", "OWN_COPY"})
    void withoutARefreshACopyHoldsBackOnlyTheValuesThatItWouldHide(Encryption encryption) throws Exception {
        String password = "\npassword: " + encryption.encrypt("first");
        files.push("application.yml", "host: db1" + password);
        encryption.enable();
        try (Instance instance = files.start()) {
            push("host: db2" + password);
            assertThat(instance.resolve("${host} ${password}")).isEqualTo("db2 first");

            files.push("application.yml", "host: db3\npassword: " + encryption.encrypt("hunter2"));
            eventually(() -> details(instance).contains("would hide the change of 'password'"));
            assertThat(instance.resolve("${host} ${password}")).isEqualTo("db2 first");

            push("host: db4" + password);
            assertThat(instance.resolve("${host} ${password}")).isEqualTo("db4 first");
            assertThat(details(instance)).doesNotContain("problems");
        }
    }

    @Test
    void aDerivedListHidesANewElementButADefaultOrALocalOverrideHoldsNothingBack() throws Exception {
        files.push("application.yml", "hosts: [a]\nport: 1\nuser: a");
        OwnPostProcessor.action = environment -> {
            add(environment, "own", Map.of("hosts[0]", "A"));
            environment.getPropertySources().addLast(new MapPropertySource("fallback", Map.of("port", 0)));
        };
        System.setProperty("user", "local");
        try (Instance instance = files.start()) {
            push("hosts: [a]\nuser: b");
            assertThat(instance.resolve("${port} ${user}")).isEqualTo("0 local");
            files.push("application.yml", "hosts: [a, b]");
            eventually(() -> details(instance).contains("'own' would hide the change of 'hosts[1]'"));
        } finally {
            System.clearProperty("user");
        }
    }

    @Test
    void aCopyThatARefreshDoesNotReplaceHoldsBackThePush() {
        files.push("application.yml", "host: db1\npassword: " + Encryption.OWN_SOURCE.encrypt("first"));
        try (Instance instance = start(Encryption.OWN_SOURCE)) {
            files.push("application.yml", "host: db2\npassword: plain");
            eventually(() -> details(instance).contains("would hide the change of 'password'"));
            assertThat(instance.resolve("${host} ${password}")).isEqualTo("db1 first");
        }
    }

    @Test
    void aCopyFromBeforeARestartHoldsBackThePush() {
        files.push("application.yml", "password: " + Encryption.OWN_SOURCE.encrypt("first"));
        Encryption.OWN_SOURCE.enable();
        try (Instance instance = files.start(List.of(), warnings, Refreshable.class, RestartEndpoint.class);
                ConfigurableApplicationContext restarted =
                        instance.context.getBean(RestartEndpoint.class).doRestart()) {
            files.push("application.yml", "password: plain");
            eventually(() -> !warnings.messages.isEmpty() || !files.events.isEmpty());
            assertThat(warnings.messages).singleElement().asString().contains("would hide the change of 'password'");
            assertThat(restarted.getEnvironment().getProperty("password")).isEqualTo("first");
        }
    }

    @Test
    void aRevertRemovesTheCopyOfARejectedValue() {
        files.push("application.yml", "db.port: 1");
        Encryption.OWN_SOURCE.enable();
        List<String> properties = List.of("election=" + files.prefix);
        try (Instance instance = files.start(properties, ConfigRefreshIT.Beans.class, new ConfigRefreshIT.Probe())) {
            for (String port : List.of("many", "more")) {
                long revision = files.push("application.yml", "db.port: " + Encryption.OWN_SOURCE.encrypt(port));
                eventually(
                        () -> details(instance).contains("revision " + revision + " has a value that does not bind"));
                assertThat(instance.resolve("${db.port}")).isEqualTo("1");
            }
        }
    }

    /** Like that of Azure Key Vault, this post-processor rotates only the secrets of its newest source. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void secretsKeepRotatingAfterAPush(boolean refreshes) throws Exception {
        files.push("application.yml", "host: db1");
        AtomicReference<Map<String, Object>> newest = new AtomicReference<>();
        OwnPostProcessor.order = ConfigDataEnvironmentPostProcessor.ORDER + 1;
        OwnPostProcessor.action = environment -> {
            newest.set(new ConcurrentHashMap<>(Map.of("secret", "old")));
            add(environment, "vault", Objects.requireNonNull(newest.get()));
        };
        try (Instance instance = refreshes ? files.start(Encryption.KEYS, Refreshable.class) : files.start()) {
            push("host: db2");
            Objects.requireNonNull(newest.get()).put("secret", "rotated");
            assertThat(instance.resolve("${secret}")).isEqualTo("rotated");

            // A later post-processor fails, so the refresh discards the newest source.
            files.push("application.yml", "host: '{cipher}abcd'");
            eventually(() -> details(instance).contains("problems"));
            eventually(() -> {
                Objects.requireNonNull(newest.get()).put("secret", "rotated again");
                return instance.resolve("${secret}").equals("rotated again");
            });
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
        try (Instance instance = files.start(List.of(), Refreshable.class)) {
            isDown.set(true);
            long revision = files.push("application.yml", "host: db2");
            eventually(() -> details(instance).contains("revision " + revision + " fails"));
            assertThat(instance.resolve("${host} ${url}")).isEqualTo("db1 jdbc:db1");

            isDown.set(false);
            assertThat(files.nextEvent().revision()).isEqualTo(revision);
            assertThat(instance.resolve("${host} ${url}")).isEqualTo("db2 jdbc:db2");
            assertThat(details(instance)).doesNotContain("problems");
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

    @ParameterizedTest
    @CsvSource({"CIPHER, false", "CIPHER, true", "JASYPT, false", "OWN_WRAPPER, false", "OWN_COPY, false"})
    void pushesArriveAfterARestart(Encryption encryption, boolean bootstrap) throws Exception {
        assumeFalse(
                encryption == Encryption.JASYPT
                        && SpringBootVersion.getVersion().startsWith("4."),
                "jasypt 7.3.0 overflows the stack in a restart that follows a refresh, also without Balsa");
        files.push("application.yml", "host: db0");
        List<Object> beans = new ArrayList<>(List.of(Refreshable.class, RestartEndpoint.class));
        beans.addAll(encryption.enable());
        List<String> properties = new ArrayList<>(Encryption.KEYS);
        properties.add("spring.cloud.bootstrap.enabled=" + bootstrap);
        try (Instance instance = files.start(properties, beans.toArray())) {
            push("host: '" + encryption.encrypt("db1") + "'\nport: 1");
            try (ConfigurableApplicationContext restarted =
                    instance.context.getBean(RestartEndpoint.class).doRestart()) {
                ConfigurableEnvironment environment = restarted.getEnvironment();
                assertThat(environment.resolvePlaceholders("${host}:${port}")).isEqualTo("db1:1");
                push("host: '" + encryption.encrypt("db2") + "'");
                assertThat(environment.resolvePlaceholders("${host}:${port:none}"))
                        .isEqualTo("db2:none");
            }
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

    @Test
    void anImportOfTheBootstrapContextNeedsFilesForEitherContext(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("bootstrap.properties"), "spring.config.import=balsa:" + files.prefix);
        List<String> properties = List.of(
                "balsa.endpoints=" + cluster.url("n1"),
                "spring.cloud.bootstrap.enabled=true",
                "spring.cloud.bootstrap.location=file:" + directory + "/");
        assertThatThrownBy(() -> new Instance(properties))
                .hasMessageContaining("there is no key " + files.key("application.yml"));
        files.push("bootstrap.yml", "host: db1");
        try (Instance instance = new Instance(properties)) {
            assertThat(instance.resolve("${host}")).isEqualTo("db1");
        }
    }

    private void push(String file) throws InterruptedException {
        files.push("application.yml", file);
        files.nextEvent();
    }
}
