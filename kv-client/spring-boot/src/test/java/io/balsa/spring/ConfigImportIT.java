package io.balsa.spring;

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
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.commons.logging.LogFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.refresh.ContextRefresher;

/** Applications with {@code spring.config.import=balsa:PREFIX}. */
@BalsaCluster(nodes = 1)
@Timeout(180)
class ConfigImportIT {
    private final TestCluster cluster;
    private final ConfigFiles files;

    @EnableAutoConfiguration
    static class Actuator {}

    ConfigImportIT(TestCluster cluster) {
        this.cluster = cluster;
        files = new ConfigFiles(cluster);
    }

    @AfterEach
    void noWatchOutlivesItsApplication() {
        eventually(() -> {
            try (InputStream metrics =
                    URI.create(cluster.url("n1") + "/metrics").toURL().openStream()) {
                return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .anyMatch(line -> line.matches("balsa_watches(\\{.*})? 0(\\.0)?"));
            }
        });
    }

    @Test
    void eachRelevantTransactionIsOneUpdate() throws Exception {
        files.push("application.yml", "host: db1\nport: 5432\nlogin: orders");
        try (Instance instance = files.start("spring.profiles.active=prod")) {
            assertThat(instance.resolve("${host}:${port}")).isEqualTo("db1:5432");

            files.push(Map.of("nginx.conf", "x", "application-dev.yml", "[", "application/application.yml", "["));
            long commented = files.push("application.yml", "host: db1\nport: 5432\nlogin: orders # comment");
            eventually(() -> details(instance).contains("revision=" + commented + ","));
            long revision = files.push(
                    Map.of("application.yml", "host: db2\nlogin: orders", "application-prod.properties", "port=6432"));
            assertThat(files.nextEvent()).isEqualTo(new ConfigChangedEvent(revision, Set.of("host", "port")));
            assertThat(instance.resolve("${host}:${port}")).isEqualTo("db2:6432");

            cluster.client().commit(Txn.when().then(Txn.deletePrefix(files.key(""))));
            assertThat(files.nextEvent().names()).containsExactly("host", "login", "port");
            assertThat(instance.resolve("${host:none}")).isEqualTo("none");
        }
    }

    @Test
    @Tag("slow")
    @Tag("each-version")
    void aBrokenFileRejectsItsEntireRevision() throws Exception {
        long good = files.push(Map.of("application.yml", "password: old", "application.properties", "login=old"));
        Warnings warnings = new Warnings();
        try (Instance instance = files.start(List.of(), warnings, Actuator.class)) {
            files.push(Map.of("application.yml", "a: b\npassword: hunter2: x", "application.properties", "login=new"));
            eventually(() -> details(instance).contains("problems"));

            String problem = files.key("application.yml") + " does not parse: ScannerException at line 2, column 18";
            Health health = Health.of(instance.context);
            assertThat(health.status()).isEqualTo("UP");
            assertThat(health.details().get("config"))
                    .asString()
                    .contains(problem, "revision=" + good)
                    .doesNotContain("hunter2");
            assertThat(warnings.messages).singleElement().asString().endsWith(problem);
            assertThat(instance.context.getBean(ContextRefresher.class).refresh())
                    .isEmpty();
            assertThat(instance.resolve("${login} ${password}")).isEqualTo("old old");

            long fixed = files.push("application.yml", "password: new");
            assertThat(files.nextEvent()).isEqualTo(new ConfigChangedEvent(fixed, Set.of("login", "password")));
            assertThat(instance.resolve("${password}")).isEqualTo("new");
            assertThat(details(instance)).doesNotContain("problems");
        }
    }

    /** Each pair of documents shares one property, so the values reveal their complete order. */
    @Test
    void precedenceIsThatOfImportedDirectories(@TempDir Path directory) throws Exception {
        List<String> names = new ArrayList<>();
        for (String folder : List.of("local", "a", "b")) {
            Files.createDirectory(directory.resolve(folder));
            for (String suffix : List.of(".yml", ".yaml", ".properties", "-one.yml", "-two.yml", "-off.yml")) {
                names.add(folder + "/application" + suffix);
            }
        }
        Map<String, String> contents = new HashMap<>();
        for (String name : names) {
            int own = names.indexOf(name);
            StringBuilder text = new StringBuilder();
            for (int other = 0; other < names.size(); other++) {
                text.append("pairs.p%dx%d: %s\n".formatted(Math.min(own, other), Math.max(own, other), name));
            }
            contents.put(name, text.toString());
        }
        contents.merge("local/application.properties", "spring.config.import=${root}/a/,${root}/b/", String::concat);
        contents.merge("a/application.yml", "list: [1, 2, 3]\nfirst-name: low\ncodes[404]: low", String::concat);
        contents.merge("b/application.yml", """
                list: [4, 5]
                ---
                spring.config.activate.on-profile: one & two
                list: [6]
                firstName: high
                codes[500]: high
                ---
                spring.config.activate.on-profile: '!one'
                list: [7]
                ---
                spring.config.activate.on-cloud-platform: heroku
                list: [8]
                """, String::concat);
        for (String name : names) {
            Files.writeString(directory.resolve(name), contents.get(name));
        }
        files.push(contents);

        assertThat(winners(directory, "balsa:" + files.prefix))
                .isEqualTo(winners(directory, "file:" + directory))
                .hasSize(165);
    }

    private Map<String, String> winners(Path directory, String root) {
        try (Instance instance = files.start(
                "spring.config.import=",
                "spring.config.location=file:" + directory + "/local/",
                "spring.profiles.active=two,one",
                "root=" + root)) {
            Binder binder = Binder.get(instance.context.getEnvironment());
            assertThat(binder.bind("list", int[].class).get()).containsExactly(6);
            assertThat(instance.resolve("${first-name}")).isEqualTo("high");
            assertThat(instance.resolve("${list[1]}")).isEqualTo("5");
            assertThat(binder.bind("codes", Bindable.mapOf(Integer.class, String.class))
                            .get())
                    .containsOnlyKeys(404, 500);
            assertThat(instance.context.containsBean("balsaConfigHealthCheck")).isEqualTo(root.startsWith("balsa:"));
            return binder.bind("pairs", Bindable.mapOf(String.class, String.class))
                    .get();
        }
    }

    @Test
    @Tag("slow")
    void aTransactionAcrossImportsIsOneUpdate() throws Exception {
        files.push("a/application-default.yml", "host: db1");
        try (Instance instance =
                files.start("spring.config.import=balsa:" + files.key("a") + ",optional:balsa:" + files.key("b"))) {
            files.push(Map.of("a/application-default.yml", "host: db2", "b/application.yml", "port: 6432"));
            assertThat(files.nextEvent().names()).containsExactly("host", "port");
            assertThat(instance.resolve("${host}:${port}")).isEqualTo("db2:6432");
        }
    }

    @Test
    void aDisabledImportContactsNoServer() throws Exception {
        try (ServerSocketChannel server = ServerSocketChannel.open()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            server.configureBlocking(false);
            try (Instance instance = files.start(
                    "balsa.config.enabled=false",
                    "balsa.endpoints=http://127.0.0.1:" + server.socket().getLocalPort())) {
                assertThat(instance.context.containsBean("balsaConfigHealthCheck"))
                        .isFalse();
            }
            assertThat(server.accept()).isNull();
        }
    }

    @Test
    @Tag("slow")
    @Tag("each-version")
    void onlyFilesWithTheConfiguredNameAreImported() {
        files.push("application.yml", "host: db1\nport: 5432");
        assertThatThrownBy(() -> files.start("spring.config.name=orders"))
                .hasMessageContaining("there is no key " + files.key("orders.yml"));
        files.push("orders.yml", "host: db2");
        try (Instance instance = files.start("spring.config.name=orders", "balsa.config.enabled=")) {
            assertThat(instance.resolve("${host}:${port:none}")).isEqualTo("db2:none");
        }
    }

    @Test
    void mistakesFailAtStartup() {
        String optional = "spring.config.import=optional:balsa:" + files.prefix;
        assertThatThrownBy(files::start)
                .isInstanceOf(ConfigDataLocationNotFoundException.class)
                .hasMessageContaining(files.key("application.yml"));
        assertThatThrownBy(() -> files.start("spring.config.import=balsa:/"))
                .hasMessageContaining("needs a key prefix");
        assertThatThrownBy(() -> files.start(optional + "/*/")).hasMessageContaining("wildcard");
        assertThatThrownBy(() -> files.start("spring.config.import=optional:file:none/;optional:balsa:a/"))
                .hasMessageContaining("mixes balsa:");
        assertThatThrownBy(() -> files.start(optional, "balsa.embedded.id=n1")).hasMessageContaining("embedded node");
        files.push("application.yml", "a: [");
        assertThatThrownBy(() -> files.start(optional)).hasMessageContaining("does not parse");
    }

    @Test
    @Tag("slow")
    @Tag("each-version")
    void aLocalProfileCanSetTheEndpoints(@TempDir Path directory) throws Exception {
        files.push("application.yml", "host: db1\nlogging.level.imported: trace");
        Files.writeString(
                directory.resolve("application.properties"),
                "balsa.endpoints=invalid://\nspring.config.import=balsa:" + files.prefix);
        Files.writeString(
                directory.resolve("application-prod.properties"),
                "balsa.token-file=\nbalsa.endpoints=" + cluster.url("n1"));
        try (Instance instance = new Instance(
                List.of("spring.config.location=file:" + directory + "/", "spring.profiles.active=prod"))) {
            assertThat(instance.resolve("${host}")).isEqualTo("db1");
            assertThat(LogFactory.getLog("imported").isTraceEnabled()).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void onlyAnOptionalImportStartsDuringAnOutage() throws Exception {
        files.push("application.yml", "host: db1");
        cluster.kill("n1");
        assertThatThrownBy(() -> files.start("balsa.deadline=1s")).hasMessageContaining("Cannot import 'balsa:");
        files.start("balsa.deadline=1s", "spring.config.on-not-found=ignore").close();
        try (Instance instance =
                files.start("balsa.deadline=1s", "spring.config.import=optional:balsa:" + files.prefix)) {
            assertThat(details(instance)).contains("problems");
            cluster.restart("n1");
            assertThat(files.nextEvent().names()).containsExactly("host");

            cluster.kill("n1");
            eventually(() -> details(instance).contains("problems"));
            assertThat(instance.resolve("${host}")).isEqualTo("db1");
            cluster.restart("n1");
            eventually(() -> !details(instance).contains("problems"));
            long revision = files.push("application.yml", "host: db2");
            assertThat(files.nextEvent().revision()).isEqualTo(revision);
        }
    }

    @Test
    @Tag("slow")
    void anEmptyClusterLeavesTheValuesAndMayReuseARevision() throws Exception {
        try (TestCluster home = TestCluster.start(1);
                TestCluster empty = TestCluster.start(1)) {
            empty.kill("n1");
            String key = files.key("application.yml");
            long revision = home.client().put(key, "host: db1").modRevision();
            try (Instance instance = files.start("balsa.endpoints=" + home.url("n1") + "," + empty.url("n1"))) {
                home.kill("n1");
                empty.restart("n1");
                eventually(() -> details(instance).contains("empty cluster"));
                assertThat(instance.resolve("${host}")).isEqualTo("db1");

                empty.client().put(key, "host: db2");
                assertThat(files.nextEvent().revision()).isEqualTo(revision);
                assertThat(instance.resolve("${host}")).isEqualTo("db2");
                eventually(() -> !details(instance).contains("problems"));
            }
        }
    }

    @Test
    @Tag("slow")
    void theImportNeedsOnlyWatchPermissionAndResumesWhenItReturns(@TempDir Path directory) throws Exception {
        files.push("application.yml", "host: db1");
        String secret = cluster.client().access().enable().orElseThrow().secret();
        try (BalsaClient operator =
                BalsaClient.builder().endpoints(cluster.urls()).token(secret).build()) {
            operator.access().putRole(Role.named("reader").with(files.key(""), Right.WATCH));
            operator.access().putUser("orders", List.of("reader"));
            Path token = Files.writeString(
                    directory.resolve("token"),
                    operator.access().newToken("orders").secret());
            try (Instance instance = files.start("balsa.token-file=" + token)) {
                assertThatThrownBy(files::start)
                        .hasMessageContaining("Cannot import")
                        .hasMessageContaining("token");

                operator.access().putUser("orders", List.of());
                eventually(() -> details(instance).contains("problems"));
                operator.put(files.key("application.yml"), "host: db2");
                assertThat(instance.resolve("${host}")).isEqualTo("db1");

                operator.access().putUser("orders", List.of("reader"));
                assertThat(files.nextEvent().names()).containsExactly("host");
            } finally {
                operator.access().disable();
            }
        }
    }
}
