package io.balsa.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.process.Ports;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates and keys as people save them, and what they are told of those that cannot be used. */
final class TlsCredentialsTest {
    private final TestAuthority authority = new TestAuthority("Test CA");
    private final TestAuthority.Issued issued = authority.issue("n1", "n1.example");

    @TempDir
    Path directory;

    private Path certificate;
    private Path key;

    @BeforeEach
    void write() throws IOException {
        issued.write(directory, "n1");
        certificate = directory.resolve("n1.crt");
        key = directory.resolve("n1.key");
    }

    /** Also checks that the client accepts whatever the server accepts. */
    private TlsCredentials read() throws IOException {
        TlsConfig config = TlsConfig.forClients(certificate, key, directory.resolve("ca.crt"), false);
        TlsCredentials credentials = TlsCredentials.of(TlsCredentials.Files.read(config), Instant.now());
        BalsaClient.builder()
                .endpoints("https://127.0.0.1:" + Ports.free())
                .trust(certificate)
                .certificate(certificate, key)
                .build()
                .close();
        return credentials;
    }

    private void assertRefused(String... words) {
        assertThatThrownBy(this::read).isInstanceOf(IOException.class).hasMessageContainingAll(words);
    }

    @Test
    void pemFilesAreReadAsSavedByCommonEditorsAndTools() throws IOException {
        String text = "subject=CN = n1\r\n\r\n" + issued.pem().replace("\n", "\r\n") + "\r\nissuer\r\n";
        Files.writeString(certificate, "\uFEFF" + text);
        assertThat(read().chain()).containsExactly(issued.certificate());
        Files.writeString(certificate, "friendlyName: Zürich\n" + text, StandardCharsets.ISO_8859_1);
        assertThat(read().chain()).containsExactly(issued.certificate());
        Files.writeString(certificate, text, StandardCharsets.UTF_16);
        assertRefused(certificate.toString(), "UTF-8");
    }

    @Test
    void oneFileMayContainKeyCertificateAndCaInAnyOrder() throws IOException {
        TestAuthority.writeSecret(key, authority.pem() + issued.keyPem() + issued.pem());
        certificate = key;
        TlsCredentials credentials = read();
        assertThat(credentials.chain()).containsExactly(issued.certificate(), authority.certificate);
        assertThat(credentials.key()).isEqualTo(issued.key());
        assertThat(credentials.authorities()).containsExactly(authority.certificate);
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC", "Ed25519"})
    void supportedKeyAlgorithmsAreAccepted(String algorithm) throws IOException {
        TestAuthority.Issued other = authority.issue(
                algorithm, Instant.now().minusSeconds(9), Instant.now().plusSeconds(900), "n2");
        other.write(directory, "n1");
        assertThat(read().key()).isEqualTo(other.key());
    }

    @Test
    @Tag("extended")
    void pkcs1AndSec1KeysAreAccepted() throws IOException {
        TestAuthority.Issued rsa = authority.issue(
                "RSA", Instant.now().minusSeconds(9), Instant.now().plusSeconds(900), "n2");
        rsa.write(directory, "n1");
        byte[] pkcs8 = rsa.key().getEncoded();
        int inner = 26; // Behind the envelope of a key of 2048 bits.
        TestAuthority.writeSecret(
                key, TestAuthority.pem("RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, inner, pkcs8.length)));
        assertThat(read().key()).isEqualTo(rsa.key());

        issued.write(directory, "n1");
        byte[] curve = {6, 8, 42, (byte) 0x86, 72, (byte) 0xce, 61, 3, 1, 7}; // P-256, 1.2.840.10045.3.1.7.
        byte[] sec1 = TestAuthority.element(
                0x30,
                new byte[] {2, 1, 1},
                TestAuthority.element(4, unsigned(((ECPrivateKey) issued.key()).getS())),
                TestAuthority.element(0xa0, curve));
        // As openssl ecparam -genkey writes it.
        TestAuthority.writeSecret(
                key, TestAuthority.pem("EC PARAMETERS", curve) + TestAuthority.pem("EC PRIVATE KEY", sec1));
        assertThat(((ECPrivateKey) read().key()).getS()).isEqualTo(((ECPrivateKey) issued.key()).getS());
    }

    private static byte[] unsigned(BigInteger number) {
        byte[] bytes = number.toByteArray();
        ByteBuffer all = ByteBuffer.allocate(32);
        int surplus = Math.max(0, bytes.length - 32);
        all.position(32 - (bytes.length - surplus));
        return all.put(bytes, surplus, bytes.length - surplus).array();
    }

    @Test
    void unreadableFileIsReportedWithItsCause() throws IOException {
        Files.delete(certificate);
        assertRefused(certificate + " does not exist");
        Files.createDirectory(certificate);
        assertRefused(certificate + " is a directory");
        Files.delete(certificate);
        Files.writeString(certificate, "hello");
        assertRefused(certificate + " is not a PEM file");
        Files.writeString(certificate, "-----BEGIN X-----END X-----");
        assertRefused(certificate + " is truncated");
        Files.writeString(certificate, "\n\n" + issued.pem().substring(0, 200));
        assertRefused(certificate + " is truncated", "line 3");
        Files.writeString(certificate, TestAuthority.pem("CERTIFICATE", new byte[9]));
        assertRefused(certificate + " has a corrupt certificate at position 1");
        Files.writeString(certificate, issued.keyPem());
        assertRefused(certificate + " has no certificate, only PRIVATE KEY");
        issued.write(directory, "n1");
        TestAuthority.writeSecret(key, issued.pem());
        assertRefused(key + " has no private key, only CERTIFICATE");
        TestAuthority.writeSecret(key, TestAuthority.pem("PRIVATE KEY", new byte[9]));
        assertRefused(key + " has a private key that is corrupt or of an unsupported type");
        TestAuthority.writeSecret(key, TestAuthority.pem("EC PRIVATE KEY", new byte[] {0x30, 3, 2, 1, 1}));
        assertRefused(key + " has a corrupt private key");
    }

    @Test
    void encryptedPrivateKeyIsRejectedWithAnOpensslHint() throws IOException {
        TestAuthority.writeSecret(key, TestAuthority.pem("ENCRYPTED PRIVATE KEY", new byte[9]));
        assertRefused(key + " is encrypted", "openssl pkey -in " + key);
        TestAuthority.writeSecret(key, """
                -----BEGIN RSA PRIVATE KEY-----
                Proc-Type: 4,ENCRYPTED
                DEK-Info: AES-128-CBC,00

                AAAA
                -----END RSA PRIVATE KEY-----
                """);
        assertRefused(key + " is encrypted");
    }

    @Test
    void worldReadableKeyIsRejectedWithTheRemedy() throws IOException {
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        assertRefused(key + " contains a private key but is world-readable; run: chmod o-rwx " + key);
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(read().key()).isEqualTo(issued.key());
    }

    @Test
    void keyMustMatchTheCertificate() throws IOException {
        TestAuthority.writeSecret(key, authority.issue("n2").keyPem());
        assertRefused(key + " is not the key of the certificate in " + certificate, "n1, n1.example");
    }

    @Test
    void expiredOrNotYetValidCertificateIsRejected() throws IOException {
        Instant now = Instant.now();
        authority
                .issue("EC", now.minus(Duration.ofDays(2)), now.minus(Duration.ofDays(1)), "old")
                .write(directory, "n1");
        assertRefused(certificate + ": the certificate for old expired at 2");
        authority
                .issue("EC", now.plus(Duration.ofDays(1)), now.plus(Duration.ofDays(2)), "new")
                .write(directory, "n1");
        assertRefused(certificate + ": the certificate for new is not valid before 2", "the current time is 2");
    }

    @Test
    void certificateNameAllowlistSupportsAWildcardOnlyAsTheFirstDnsLabel() {
        PeerCertificate n1 = PeerCertificate.of(issued.certificate());
        assertThat(n1.names()).containsExactly("n1", "n1.example");
        assertThat(AllowedNames.ALL.allow(n1)).isTrue();
        assertThat(names("N1.Example").allow(n1)).isTrue();
        assertThat(names("n2", " n1").allow(n1)).isTrue();
        assertThat(names("*.example").allow(n1)).isTrue();
        assertThat(names("*.n1.example", "example", "n2.example").allow(n1)).isFalse();
        assertThat(names("*.example")
                        .allow(PeerCertificate.of(authority.issue("a.b.example").certificate())))
                .isFalse();
        for (String wrong : new String[] {"", "*", "n*.example", "*example", "a.*.b"}) {
            assertThatThrownBy(() -> names(wrong)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    private static AllowedNames names(String... names) {
        return new AllowedNames(Arrays.asList(names));
    }
}
