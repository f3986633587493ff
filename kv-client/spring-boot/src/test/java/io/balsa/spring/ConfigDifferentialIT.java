package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Txn;
import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.config.ConfigDataNotFoundException;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.util.FileSystemUtils;

/**
 * An import gives the values that Spring gives for the same files in a directory: at startup, after each push, and after
 * a refresh. {@code -Dbalsa.seed} selects the layouts, and {@code -Dbalsa.layouts} their number for each case.
 */
@BalsaCluster(nodes = 1)
class ConfigDifferentialIT {
    private static final long FIRST_SEED = Long.getLong("balsa.seed", 1);
    private static final int LAYOUTS = Integer.getInteger("balsa.layouts", 2);

    private final TestCluster cluster;
    private final Path temporary;

    /** Whether the application has a refresher or a bootstrap context, and which file declares the import. */
    enum Declaration {
        APPLICATION,
        APPLICATION_WITHOUT_REFRESH,
        APPLICATION_WITH_BOOTSTRAP,
        BOOTSTRAP
    }

    @ImportAutoConfiguration(RefreshAutoConfiguration.class)
    static class Refreshable {}

    ConfigDifferentialIT(TestCluster cluster, @TempDir Path temporary) {
        this.cluster = cluster;
        this.temporary = temporary;
    }

    @AfterEach
    void resetPostProcessor() {
        OwnPostProcessor.reset();
    }

    @Test
    void oneEncryptedLayoutEqualsTheDirectory() throws Exception {
        assertThat(new Comparison(1, Encryption.CIPHER, Declaration.APPLICATION).run(1))
                .isTrue();
    }

    @ParameterizedTest
    @Tag("slow")
    @Tag("each-version")
    @CsvSource({
        "NONE, APPLICATION",
        "CIPHER, APPLICATION",
        "JASYPT, APPLICATION",
        "OWN_SOURCE, APPLICATION",
        "OWN_EARLY_SOURCE, APPLICATION",
        "OWN_WRAPPER, APPLICATION",
        "OWN_COPY, APPLICATION",
        "NONE, APPLICATION_WITHOUT_REFRESH",
        "JASYPT, APPLICATION_WITHOUT_REFRESH",
        "OWN_WRAPPER, APPLICATION_WITHOUT_REFRESH",
        "OWN_BEAN, APPLICATION_WITHOUT_REFRESH",
        "CIPHER, APPLICATION_WITH_BOOTSTRAP",
        "CIPHER, BOOTSTRAP",
        "JASYPT, BOOTSTRAP",
        "OWN_WRAPPER, BOOTSTRAP"
    })
    void randomLayoutsEqualTheDirectory(Encryption encryption, Declaration declaration) throws Exception {
        long first = 1000 * FIRST_SEED + (encryption + " " + declaration).hashCode();
        int started = 0;
        for (long seed = first; started < LAYOUTS; seed++) {
            assertThat(seed - first).as("layouts that did not start").isLessThan(10L * LAYOUTS);
            started += new Comparison(seed, encryption, declaration).run(3) ? 1 : 0;
        }
    }

    /** A group that names a file twice, and a bootstrap secret that a refresh put above the application's value. */
    @ParameterizedTest
    @Tag("slow")
    @Tag("each-version")
    @CsvSource({"4003, OWN_EARLY_SOURCE, APPLICATION", "-814346655, CIPHER, BOOTSTRAP"})
    void layoutsThatOnceDifferedEqualTheDirectory(long seed, Encryption encryption, Declaration declaration)
            throws Exception {
        assertThat(new Comparison(seed, encryption, declaration).run(2)).isTrue();
    }

    private final class Comparison {
        private final ConfigFiles stored = new ConfigFiles(cluster);
        private final Path local = Files.createTempDirectory(temporary, "local");
        private final Path directory = Files.createTempDirectory(temporary, "imported");
        private final Encryption encryption;
        private final Declaration declaration;
        private final ConfigLayout layout;
        private final String description;

        Comparison(long seed, Encryption encryption, Declaration declaration) throws IOException {
            this.encryption = encryption;
            this.declaration = declaration;
            layout = new ConfigLayout(
                    seed,
                    encryption,
                    declaration == Declaration.BOOTSTRAP
                            ? List.of(List.of("bootstrap"))
                            : List.of(List.of("application"), List.of("orders"), List.of("application", "orders")));
            description = "layout %d, %s, %s: names %s, profiles %s, imports %s"
                    .formatted(seed, encryption, declaration, layout.names, layout.profiles, layout.imports);
            String name = layout.names.get(0);
            Files.writeString(
                    local.resolve(name + ".properties"),
                    "spring.config.import=" + layout.imports + "\n#---\n" + layout.file("local.properties"));
            Files.writeString(local.resolve(name + "-two.yml"), layout.file("local-two.yml"));
        }

        /** Returns whether the application started. If not, a mandatory file is missing for Spring too. */
        boolean run(int pushes) throws Exception {
            publish(layout.nextFiles());
            Optional<Map<String, Object>> expected = fromDisk();
            if (expected.isEmpty()) {
                assertThatThrownBy(() -> start("balsa:" + stored.prefix).close())
                        .as(description)
                        .hasMessageContaining("there is no key");
                return false;
            }
            try (ConfigurableApplicationContext context = start("balsa:" + stored.prefix)) {
                assertValues(context, expected, "at startup");
                for (int push = 1; push <= pushes; push++) {
                    long revision = publish(layout.nextFiles());
                    assertThat(stored.nextEvent().revision()).as(description).isEqualTo(revision);
                    expected = fromDisk();
                    assertValues(context, expected, "after push " + push);
                    if (push == 1 && declaration != Declaration.APPLICATION_WITHOUT_REFRESH) {
                        context.getBean(ContextRefresher.class).refresh();
                        assertValues(context, expected, "after a refresh");
                    }
                }
            }
            return true;
        }

        private void assertValues(
                ConfigurableApplicationContext context, Optional<Map<String, Object>> expected, String when) {
            expected.ifPresent(values -> assertThat(ConfigLayout.values(context.getEnvironment()))
                    .as("%s, %s", description, when)
                    .containsExactlyEntriesOf(values));
        }

        /** Replaces all files in both places, as a push of several transactions does, and returns its revision. */
        private long publish(Map<String, String> files) throws IOException {
            FileSystemUtils.deleteRecursively(directory);
            stored.beginPush();
            for (String folder : List.of("a/", "b/", "c/")) {
                Files.createDirectories(directory.resolve(folder));
                cluster.client().commit(Txn.when().then(Txn.deletePrefix(stored.key(folder))));
            }
            List<String> paths = List.copyOf(files.keySet());
            for (int from = 0; from < paths.size(); from += 100) {
                Set<String> part = Set.copyOf(paths.subList(from, Math.min(from + 100, paths.size())));
                stored.push(part.stream().collect(Collectors.toMap(path -> path, files::get)));
            }
            for (Map.Entry<String, String> file : files.entrySet()) {
                Files.writeString(directory.resolve(file.getKey()), file.getValue());
            }
            return stored.endPush();
        }

        private Optional<Map<String, Object>> fromDisk() {
            try (ConfigurableApplicationContext context = start("file:" + directory)) {
                Map<String, Object> values = ConfigLayout.values(context.getEnvironment());
                assertThat(values.toString()).as(description).doesNotContain("{cipher}", "ENC(", "reversed:");
                return Optional.of(values);
            } catch (ConfigDataNotFoundException missing) {
                return Optional.empty();
            }
        }

        private ConfigurableApplicationContext start(String root) {
            List<String> properties = new ArrayList<>(Encryption.KEYS);
            properties.addAll(List.of(
                    "root=" + root,
                    "balsa.endpoints=" + cluster.url("n1"),
                    "balsa.deadline=1m",
                    "spring.main.banner-mode=off",
                    "spring.profiles.active=" + String.join(",", layout.profiles),
                    "spring.cloud.refresh.enabled=" + (declaration != Declaration.APPLICATION_WITHOUT_REFRESH),
                    "spring.cloud.bootstrap.enabled=" + declaration.name().endsWith("BOOTSTRAP")));
            if (declaration == Declaration.BOOTSTRAP) {
                properties.add("spring.cloud.bootstrap.location=file:" + local + "/");
            } else {
                properties.add("spring.config.location=file:" + local + "/");
                properties.add("spring.config.name=" + String.join(",", layout.names));
            }
            return new SpringApplicationBuilder(
                            Stream.concat(Stream.of(Refreshable.class), encryption.enable().stream())
                                    .toArray(Class<?>[]::new))
                    .web(WebApplicationType.NONE)
                    .registerShutdownHook(false)
                    .initializers((GenericApplicationContext context) ->
                            context.registerBean(ConfigFiles.class, () -> stored))
                    .run(properties.stream().map(property -> "--" + property).toArray(String[]::new));
        }
    }
}
