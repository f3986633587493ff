package io.balsa.spring;

import static io.balsa.spring.Instance.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.embedded.BalsaNode;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;

/** The ways to configure TLS, against a server that requires a client certificate. */
@Timeout(180)
@Tag("slow")
class TlsIT {
    private static final String PASSWORD = "password";

    private static Path store;
    private static Path certificate;
    private static Path key;
    private static BalsaNode node;

    @ImportAutoConfiguration(SslAutoConfiguration.class)
    static class Bundles {}

    @BeforeAll
    static void startServer(@TempDir Path directory) throws Exception {
        store = directory.resolve("store.p12");
        List<String> keytool = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        keytool.addAll(List.of("-genkeypair", "-keyalg", "EC", "-alias", "n1", "-dname", "CN=n1"));
        keytool.addAll(List.of("-ext", "san=ip:127.0.0.1,dns:n1", "-ext", "bc=ca:true"));
        keytool.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
        assertThat(new ProcessBuilder(keytool).start().waitFor()).isZero();
        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        certificate = Files.writeString(
                directory.resolve("n1.pem"),
                pem("CERTIFICATE", keys.getCertificate("n1").getEncoded()));
        key = Files.writeString(
                Files.createTempFile(directory, "key", ".pem"),
                pem("PRIVATE KEY", keys.getKey("n1", PASSWORD.toCharArray()).getEncoded()));
        node = BalsaNode.builder()
                .dataDir(directory.resolve("data"))
                .http("127.0.0.1:0")
                .tls(certificate, key, certificate)
                .setting("tls-client-auth", "true")
                .start();
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN %s-----%n%s%n-----END %s-----%n"
                .formatted(type, Base64.getMimeEncoder().encodeToString(content), type);
    }

    @AfterAll
    static void stopServer() {
        node.close();
    }

    private static Instance start(String... properties) {
        return start(List.of(), properties);
    }

    private static Instance start(List<String> common, String... properties) {
        List<String> all = new ArrayList<>(common);
        all.addAll(List.of(properties));
        all.add("balsa.endpoints=" + node.url());
        return new Instance(all, Bundles.class);
    }

    @Test
    void pemFilesComeFromTheFileSystemOrAJar(@TempDir Path directory) throws Exception {
        try (Instance instance = start(
                "balsa.tls.trust=" + certificate.toUri(),
                "balsa.tls.certificate=" + certificate,
                "balsa.tls.key=" + key)) {
            assertThat(instance.client().get("absent")).isEmpty();
        }
        Path jar = directory.resolve("application.jar");
        try (FileSystem content = FileSystems.newFileSystem(jar, Map.of("create", "true"))) {
            Files.copy(certificate, content.getPath("n1.pem"));
        }
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, original)) {
            Thread.currentThread().setContextClassLoader(loader);
            try (Instance instance = start(
                    "balsa.tls.trust=classpath:n1.pem",
                    "balsa.tls.certificate=classpath:n1.pem",
                    "balsa.tls.key=" + key)) {
                assertThat(instance.client().get("absent")).isEmpty();
            }
            try (Instance instance = start("balsa.tls.trust=classpath:n1.pem")) {
                assertRejected(instance);
            }
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    private static void assertRejected(Instance instance) {
        assertThatThrownBy(() -> instance.client().get("absent", CallOption.deadline(Duration.ofMillis(500))))
                .isInstanceOf(BalsaException.class);
    }

    @Test
    void theClientFollowsUpdatesOfItsBundle() {
        try (Instance instance = start(
                "balsa.tls.bundle=balsa",
                "spring.ssl.bundle.pem.balsa.truststore.certificate=" + certificate.toUri(),
                "spring.ssl.bundle.jks.complete.keystore.location=" + store.toUri(),
                "spring.ssl.bundle.jks.complete.keystore.password=" + PASSWORD,
                "spring.ssl.bundle.jks.complete.truststore.location=" + store.toUri(),
                "spring.ssl.bundle.jks.complete.truststore.password=" + PASSWORD)) {
            assertRejected(instance);
            SslBundle complete = instance.context.getBean(SslBundles.class).getBundle("complete");
            instance.context.getBean(SslBundleRegistry.class).updateBundle("balsa", complete);
            eventually(() -> instance.client()
                    .getAsync("absent")
                    .handle((result, failure) -> failure == null)
                    .get());
        }
    }

    @Test
    @Tag("each-version")
    void anImportUsesThePemFilesOrFollowsTheBundle() {
        node.client().put("tls/application.yml", "host: db1");
        try (Instance instance = start(
                "spring.config.import=balsa:tls",
                "balsa.tls.trust=" + certificate,
                "balsa.tls.certificate=" + certificate,
                "balsa.tls.key=" + key)) {
            assertThat(instance.resolve("${host}")).isEqualTo("db1");
        }
        List<String> bundles = List.of(
                "spring.config.import=optional:balsa:tls",
                "spring.ssl.bundle.pem.anonymous.truststore.certificate=" + certificate.toUri(),
                "spring.ssl.bundle.jks.complete.keystore.location=" + store.toUri(),
                "spring.ssl.bundle.jks.complete.keystore.password=" + PASSWORD,
                "spring.ssl.bundle.jks.complete.truststore.location=" + store.toUri(),
                "spring.ssl.bundle.jks.complete.truststore.password=" + PASSWORD);
        try (Instance instance = start(bundles, "balsa.tls.bundle=complete")) {
            assertThat(instance.resolve("${host}")).isEqualTo("db1");
        }
        try (Instance instance = start(bundles, "balsa.tls.bundle=anonymous", "balsa.deadline=1s")) {
            assertThat(instance.resolve("${host:none}")).isEqualTo("none");
            SslBundle complete = instance.context.getBean(SslBundles.class).getBundle("complete");
            instance.context.getBean(SslBundleRegistry.class).updateBundle("anonymous", complete);
            eventually(() -> instance.resolve("${host:none}").equals("db1"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"enabled-protocols=TLSv1.3", "ciphers=TLS_AES_256_GCM_SHA384"})
    void bundleWithOptionsFailsAtStartup(String option) {
        List<String> bundle = List.of(
                "balsa.tls.bundle=strict",
                "spring.ssl.bundle.pem.strict.truststore.certificate=" + certificate.toUri(),
                "spring.ssl.bundle.pem.strict.options." + option);
        assertThatThrownBy(() -> start(bundle).close()).hasStackTraceContaining("a bundle without options");
        assertThatThrownBy(() ->
                        start(bundle, "spring.config.import=optional:balsa:tls").close())
                .hasStackTraceContaining("a bundle without options");
    }

    @Test
    void mistakesFailAtStartup() {
        assertThatThrownBy(() -> start("balsa.tls.bundle=unknown")).hasStackTraceContaining("'unknown'");
        assertThatThrownBy(() -> start("balsa.tls.trust=classpath:absent.pem")).hasStackTraceContaining("absent.pem");
        assertThatThrownBy(() -> start("balsa.tls.bundle=a", "balsa.tls.trust=ca.pem"))
                .hasStackTraceContaining("cannot be combined");
    }
}
