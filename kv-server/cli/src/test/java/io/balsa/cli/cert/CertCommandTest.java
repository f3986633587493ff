package io.balsa.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.Terminal;
import io.balsa.testkit.NamedPipe;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

final class CertCommandTest {
    private static final String SERVER_USE = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_USE = "1.3.6.1.5.5.7.3.2";

    @RegisterExtension
    private final Terminal terminal = new Terminal();

    @TempDir
    private Path temporary;

    private int cert(String... arguments) {
        terminal.clear();
        String directory = temporary.resolve("certs").toString();
        return terminal.execute(Stream.concat(Stream.of("cert", "--dir", directory), Stream.of(arguments))
                .toArray(String[]::new));
    }

    private Path file(String name) {
        return temporary.resolve("certs").resolve(name);
    }

    private X509Certificate certificate(String name) throws Exception {
        try (InputStream in = Files.newInputStream(file(name + ".pem"))) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    private PrivateKey key(String name) throws Exception {
        String pem = Files.readString(file(name + "-key.pem"));
        String base64 = pem.replaceAll("-----(BEGIN|END) PRIVATE KEY-----", "");
        return KeyFactory.getInstance("EC")
                .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(base64)));
    }

    private void assertSignedWithItsKey(String name) throws Exception {
        X509Certificate certificate = certificate(name);
        certificate.verify(certificate("ca").getPublicKey());
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(key(name));
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        assertThat(signature.verify(signed)).as(name).isTrue();
    }

    private static Duration left(X509Certificate certificate) {
        return Duration.between(Instant.now(), certificate.getNotAfter().toInstant());
    }

    @Test
    void renewalRejectsMalformedNames() throws IOException {
        // Its only alternative name is an IP address of three bytes.
        String malformed = """
                -----BEGIN CERTIFICATE-----
                MIIBgDCCASWgAwIBAgIUEiknpnaHt7tkQYb2ozllQ45YS6MwCgYIKoZIzj0EAwIw
                DTELMAkGA1UEAwwCbjEwHhcNMjcwMTA1MDk0OTI3WhcNMjcwMjA0MDk0OTI3WjAN
                MQswCQYDVQQDDAJuMTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABMcmNiVvivpu
                peggMVCjqwpAiKnrAJ7tkzHkkY5r5R5zuhGYFZ8TGeLu4WtJjo7JdVHeaQ9ja78S
                82VY1Qf+AP+jYzBhMB0GA1UdDgQWBBSCTtQViUZTfoYFUAInHMMo2mViLTAfBgNV
                HSMEGDAWgBSCTtQViUZTfoYFUAInHMMo2mViLTAPBgNVHRMBAf8EBTADAQH/MA4G
                A1UdEQQHMAWHAwECAzAKBggqhkjOPQQDAgNJADBGAiEAlOimxk1o6xS81RRdB0dt
                tsEXy26cn0RFOVtou8Apjs0CIQCixilVrL4IJkMhhLvKyUvl4vkeQhco2sRcyN7o
                7871Mg==
                -----END CERTIFICATE-----
                """;
        Files.createDirectories(file(""));
        Files.writeString(file("n1.pem"), malformed);
        assertThat(cert("--renew", "n1")).isEqualTo(2);
        assertThat(terminal.err()).contains("the certificate contains malformed names");
        assertThat(file("n1.pem")).hasContent(malformed);
    }

    @Test
    void oneCommandCreatesCaServerAndClientCertificates() throws Exception {
        assertThat(cert("n1=10.0.0.1", "n2=10.0.0.2,db2.example.org,[fe80::1]"))
                .as(terminal.err())
                .isZero();
        for (String name : List.of("ca", "n1", "n2", "client")) {
            assertSignedWithItsKey(name);
        }
        assertThat(certificate("n2").getSubjectAlternativeNames().stream()
                        .map(name -> String.valueOf(name.get(1)))
                        .toList())
                .containsExactly(
                        "10.0.0.2",
                        "db2.example.org",
                        "fe80:0:0:0:0:0:0:1",
                        "localhost",
                        "127.0.0.1",
                        "0:0:0:0:0:0:0:1");
        assertThat(certificate("n2").getExtendedKeyUsage()).containsExactlyInAnyOrder(SERVER_USE, CLIENT_USE);
        assertThat(certificate("client").getExtendedKeyUsage()).containsExactly(CLIENT_USE);
        assertThat(certificate("ca").getBasicConstraints()).isNotNegative();
        assertThat(left(certificate("ca"))).isBetween(Duration.ofDays(3_649), Duration.ofDays(3_650));
        assertThat(left(certificate("n1"))).isBetween(Duration.ofDays(364), Duration.ofDays(365));
        assertThat(terminal.out())
                .contains("--tls-cert " + file("n1.pem") + " --tls-key " + file("n1-key.pem") + " --tls-ca "
                        + file("ca.pem"))
                .contains(file("n1.pem") + " expires on 20");
        assertOnlyTheOwnerReadsKeys();
    }

    private void assertOnlyTheOwnerReadsKeys() throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file(""))))
                .isEqualTo("rwx------");
        try (Stream<Path> files = Files.list(file(""))) {
            assertThat(files)
                    .hasSize(8)
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .isEqualTo(file.toString().endsWith("-key.pem") ? "rw-------" : "rw-r--r--"));
        }
    }

    @Test
    @Tag("slow")
    void suggestsAnIdOnlyIfTheNameIsOne() {
        assertThat(cert("n1=10.0.0.1", "orders=10.0.0.2")).isZero();
        assertThat(terminal.out()).contains("--id n1").doesNotContain("--id orders");
    }

    @Test
    @Tag("slow")
    void renewalWarnsIfItHadToCreateANewCa() {
        assertThat(cert("--renew", "n1=10.0.0.1")).isZero();
        assertThat(terminal.err()).contains("had no CA, so a new one was created");
        assertThat(cert("--renew", "n1")).isZero();
        assertThat(terminal.err()).isEmpty();
    }

    @Test
    @Tag("slow")
    void existingCertificatesAreKeptUnlessRenewalIsRequested() throws Exception {
        assertThat(cert("n1=10.0.0.1", "--ca-days", "20")).as(terminal.err()).isZero();
        X509Certificate authority = certificate("ca");
        X509Certificate first = certificate("n1");

        assertThat(cert("n1=10.0.0.1", "n2", "--client", "ada"))
                .as(terminal.err())
                .isZero();
        assertThat(certificate("ca")).isEqualTo(authority);
        assertThat(certificate("n1")).isEqualTo(first);
        assertSignedWithItsKey("n2");
        assertSignedWithItsKey("ada");
        assertThat(left(certificate("n2"))).as("not after its authority").isLessThan(left(authority));

        assertThat(cert("n1=10.0.0.9")).isEqualTo(2);
        assertThat(terminal.err()).hasLineCount(1).contains("for other hosts; use --renew to replace it");
        assertThat(certificate("n1")).isEqualTo(first);

        Map<Path, Map<String, Object>> attributes = new HashMap<>();
        for (Path file : List.of(file("n1.pem"), file("n1-key.pem"))) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
            if (Files.getAttribute(file, "unix:uid").equals(0)) {
                Files.setAttribute(file, "unix:uid", 1);
                Files.setAttribute(file, "unix:gid", 2);
            }
            attributes.put(file, Files.readAttributes(file, "unix:uid,gid,mode"));
        }
        Files.writeString(file("ca-key.pem"), "\uFEFF" + Files.readString(file("ca-key.pem")));
        assertThat(cert("--renew", "n1")).as(terminal.err()).isZero();
        for (var before : attributes.entrySet()) {
            assertThat(Files.readAttributes(before.getKey(), "unix:uid,gid,mode"))
                    .isEqualTo(before.getValue());
        }
        assertThat(certificate("n1")).isNotEqualTo(first);
        assertThat(certificate("n1").getSubjectAlternativeNames())
                .containsExactlyElementsOf(first.getSubjectAlternativeNames());
        assertSignedWithItsKey("n1");

        Files.delete(file("ca-key.pem"));
        assertThat(cert("n3")).isEqualTo(4);
        assertThat(terminal.err()).hasLineCount(1).contains("without its key, " + file("ca-key.pem"));
    }

    @Test
    void invalidArgumentsAreRejectedBeforeAnyFileIsWritten() {
        for (String wrong : List.of(
                "ca=10.0.0.1",
                "n1-key=10.0.0.1",
                "../n1=10.0.0.1",
                "n1=10.0.0.1:8081",
                "n1=10.0.0.256",
                "n1=",
                "n1=a_b",
                "n1=::1::",
                "--days=0",
                "--ca-days=-1")) {
            assertThat(cert("n9=10.0.0.9", wrong)).as(wrong).isEqualTo(2);
            assertThat(terminal.err()).as(wrong).startsWith("balsa: ").hasLineCount(1);
        }
        assertThat(cert("n1=10.0.0.1", "n1=10.0.0.2")).isEqualTo(2);
        assertThat(file("")).doesNotExist();
    }

    @Test
    @Tag("slow")
    void linksAreFollowedAndPipesRejected() throws Exception {
        PemDirectory files = new PemDirectory(temporary);
        Path target = Files.writeString(temporary.resolve("target"), "old");
        Files.createSymbolicLink(files.key("linked"), target);
        NamedPipe pipe = NamedPipe.create(files.key("piped"));
        try (Keytool keytool = new Keytool()) {
            IssuedCertificate issued = keytool.createAuthority(1);
            files.write("linked", issued);
            assertThatThrownBy(() -> files.write("piped", issued)).hasMessageContaining("not a regular file");
        }
        assertThat(files.key("linked")).isSymbolicLink();
        assertThat(Files.readString(target)).startsWith("-----BEGIN PRIVATE KEY");
        pipe.assertIsStillAPipe();
    }
}
