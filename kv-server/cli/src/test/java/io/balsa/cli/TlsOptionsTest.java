package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.balsa.cli.support.ClientOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code --cacert}, {@code --cert} and {@code --key}, with files that {@code balsa cert} has made. */
final class TlsOptionsTest {
    private static final char[] PASSWORD = "of a test".toCharArray();

    @RegisterExtension
    private final Terminal terminal = new Terminal();

    @TempDir
    private Path directory;

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private Certificate certificate(String name) throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(directory.resolve(name))) {
            return CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    private PrivateKey key(String name) throws IOException, GeneralSecurityException {
        String base64 = Files.readString(directory.resolve(name)).replaceAll("-----.*-----", "");
        return KeyFactory.getInstance("EC")
                .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(base64)));
    }

    /** Of the server n1, which wants to see certificates of the authority. */
    private SSLContext server() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("ca", certificate("ca.pem"));
        store.setKeyEntry("n1", key("n1-key.pem"), PASSWORD, new Certificate[] {certificate("n1.pem")});
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD);
        TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trusted.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
        return context;
    }

    @Test
    void commandsUseTlsWithCertificatesCreatedByBalsaCert() throws Exception {
        assertThat(terminal.execute("cert", "--dir", directory.toString(), "n1"))
                .as(terminal.err())
                .isZero();
        terminal.clear();
        AtomicReference<String> client = new AtomicReference<>();
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
        server.setHttpsConfigurator(new HttpsConfigurator(server()) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters wanted = getSSLContext().getDefaultSSLParameters();
                wanted.setNeedClientAuth(true);
                parameters.setSSLParameters(wanted);
            }
        });
        server.createContext("/", exchange -> {
            client.set(((HttpsExchange) exchange)
                    .getSSLSession()
                    .getPeerPrincipal()
                    .getName());
            byte[] answer = ("{" + Terminal.GREETING + ",\"value\":\"hello\",\"encoding\":\"utf8\"}")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        server.start();
        try {
            String url = "https://127.0.0.1:" + server.getAddress().getPort();
            int code = terminal.execute(
                    "get",
                    "greeting",
                    "--endpoints",
                    url,
                    "--timeout",
                    "2m",
                    "--cacert",
                    file("ca.pem"),
                    "--cert",
                    file("client.pem"),
                    "--key",
                    file("client-key.pem"));
            assertThat(code).as(terminal.err()).isZero();
            assertThat(terminal.out()).isEqualTo("hello\n");
            assertThat(client).hasValue("CN=client");

            assertThat(terminal.execute("get", "greeting", "--endpoints", url, "--timeout", "2m"))
                    .isEqualTo(4);
            assertThat(terminal.err()).hasLineCount(1).contains("not signed by a CA in the JVM's trust store");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void unusableTlsFilesExitWithTwo() {
        assertThat(terminal.run("get", "k", "--cacert", file("none.pem"))).isEqualTo(2);
        assertThat(terminal.err()).hasLineCount(1).contains("none.pem does not exist");
        terminal.clear();
        assertThat(terminal.run("get", "k", "--key", file("none.pem"))).isEqualTo(2);
        assertThat(terminal.err()).contains("--key requires --cert");
        assertThat(terminal.requests()).isEmpty();
    }

    @Test
    void tlsFilePathsPassedToAChildProcessEnvironmentAreAbsolute() {
        ClientOptions options = new ClientOptions();
        new CommandLine(options)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(
                        "--endpoints",
                        "https://a:1,https://b:1",
                        "--cacert",
                        "ca.pem",
                        "--cert",
                        "/c.pem",
                        "--token-file",
                        "/t");
        assertThat(options.environment())
                .containsAllEntriesOf(Map.of(
                        "BALSA_ENDPOINTS",
                        "https://a:1,https://b:1",
                        "BALSA_CACERT",
                        Path.of("ca.pem").toAbsolutePath().toString(),
                        "BALSA_CERT",
                        "/c.pem",
                        "BALSA_KEY",
                        "",
                        "BALSA_TOKEN_FILE",
                        "/t"));
    }
}
