package io.balsa.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** A certificate authority for tests, which can also issue invalid certificates. */
public final class TestAuthority {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final AtomicLong SERIALS = new AtomicLong(1);

    private static final int DNS = 0x82;
    private static final int ADDRESS = 0x87;
    /** ecdsa-with-SHA256, 1.2.840.10045.4.3.2. */
    private static final byte[] ALGORITHM =
            element(0x30, new byte[] {6, 8, 42, (byte) 0x86, 72, (byte) 0xce, 61, 4, 3, 2});

    private final String name;
    private final KeyPair keys = keys("EC", 256);
    final X509Certificate certificate;

    public TestAuthority(String name) {
        this.name = name;
        certificate = sign(
                name, keys, Instant.now().minusSeconds(60), Instant.now().plus(Duration.ofDays(10)), true, List.of());
    }

    /** A certificate with its key. */
    public record Issued(X509Certificate certificate, PrivateKey key, TestAuthority issuer) {
        /** Writes {@code NAME.crt}, {@code NAME.key} and {@code ca.crt}. */
        public void write(Path directory, String name) throws IOException {
            Files.writeString(directory.resolve(name + ".crt"), pem());
            writeSecret(directory.resolve(name + ".key"), keyPem());
            Files.writeString(directory.resolve("ca.crt"), issuer.pem());
        }

        String pem() throws IOException {
            return TestAuthority.pem("CERTIFICATE", encoded(certificate));
        }

        String keyPem() {
            return TestAuthority.pem("PRIVATE KEY", key.getEncoded());
        }
    }

    /** Issues an EC certificate that is valid for nine days. */
    public Issued issue(String commonName, String... hosts) {
        return issue("EC", Instant.now().minusSeconds(60), Instant.now().plus(Duration.ofDays(9)), commonName, hosts);
    }

    public Issued issue(String algorithm, Instant from, Instant to, String commonName, String... hosts) {
        KeyPair own = keys(algorithm, algorithm.equals("EC") ? 256 : algorithm.equals("RSA") ? 2048 : 0);
        return new Issued(sign(commonName, own, from, to, false, List.of(hosts)), own.getPrivate(), this);
    }

    /** Issues a certificate whose extended key usage allows only client authentication. */
    public Issued issueToClient(String commonName) {
        KeyPair own = keys("EC", 256);
        Instant now = Instant.now();
        byte[] clientAuth = {6, 8, 43, 6, 1, 5, 5, 7, 3, 2}; // 1.3.6.1.5.5.7.3.2
        byte[] usage = extension(37, element(0x30, clientAuth));
        return new Issued(
                sign(commonName, own, now.minusSeconds(60), now.plusSeconds(3_600), usage), own.getPrivate(), this);
    }

    public String pem() throws IOException {
        return pem("CERTIFICATE", encoded(certificate));
    }

    /** Returns a client context that trusts this CA, and presents {@code own} unless it is null. */
    public SSLContext client(@Nullable Issued own) {
        return client(certificate, own);
    }

    /** Returns a client context that trusts the CA certificate in this file, and presents no certificate. */
    public static SSLContext clientTrusting(Path authority) throws IOException {
        try (InputStream file = Files.newInputStream(authority)) {
            return client(
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file), null);
        } catch (CertificateException malformed) {
            throw new IOException(malformed);
        }
    }

    private static SSLContext client(X509Certificate authority, @Nullable Issued own) {
        try {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry("ca", authority);
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(trusted);
            KeyStore keyStore = KeyStore.getInstance("PKCS12");
            keyStore.load(null, null);
            if (own != null) {
                keyStore.setKeyEntry("own", own.key(), new char[0], new X509Certificate[] {own.certificate()});
            }
            KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
            keys.init(keyStore, new char[0]);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException impossible) {
            throw new AssertionError(impossible);
        }
    }

    static void writeSecret(Path file, String text) throws IOException {
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    static KeyPair keys(String algorithm, int bits) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            if (bits > 0) {
                generator.initialize(bits);
            }
            return generator.generateKeyPair();
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private X509Certificate sign(
            String subject, KeyPair subjectKeys, Instant from, Instant to, boolean authority, List<String> hosts) {
        byte[] constraints = extension(19, element(0x30, authority ? new byte[] {1, 1, (byte) 0xff} : new byte[0]));
        byte[] names = join(hosts.stream().map(TestAuthority::subjectAltName).toArray(byte[][]::new));
        return sign(
                subject,
                subjectKeys,
                from,
                to,
                hosts.isEmpty() ? constraints : join(constraints, extension(17, element(0x30, names))));
    }

    private X509Certificate sign(String subject, KeyPair subjectKeys, Instant from, Instant to, byte[] extensions) {
        byte[] body = element(
                0x30,
                element(0xa0, new byte[] {2, 1, 2}),
                element(2, BigInteger.valueOf(SERIALS.getAndIncrement()).toByteArray()),
                ALGORITHM,
                new X500Principal("CN=" + name).getEncoded(),
                element(0x30, time(from), time(to)),
                new X500Principal(subject.isEmpty() ? "O=Test" : "CN=" + subject).getEncoded(),
                subjectKeys.getPublic().getEncoded(),
                element(0xa3, element(0x30, extensions)));
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(keys.getPrivate());
            signature.update(body);
            byte[] signed = element(0x30, body, ALGORITHM, element(3, new byte[1], signature.sign()));
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed));
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private static byte[] subjectAltName(String host) {
        try {
            return Character.isDigit(host.charAt(0))
                    ? element(ADDRESS, InetAddress.getByName(host).getAddress())
                    : element(DNS, host.getBytes(StandardCharsets.US_ASCII));
        } catch (UnknownHostException noAddress) {
            throw new IllegalArgumentException(host, noAddress);
        }
    }

    private static byte[] time(Instant time) {
        return element(0x17, TIME.format(time).getBytes(StandardCharsets.US_ASCII));
    }

    /** Encodes the X.509 extension with the OID 2.5.29.{@code number}. */
    private static byte[] extension(int number, byte[] value) {
        return element(0x30, new byte[] {6, 3, 85, 29, (byte) number}, element(4, value));
    }

    /** Encodes a DER element. */
    static byte[] element(int tag, byte[]... content) {
        byte[] all = join(content);
        byte[] length = BigInteger.valueOf(all.length).toByteArray();
        byte[] digits = length[0] == 0 && length.length > 1 ? Arrays.copyOfRange(length, 1, length.length) : length;
        byte[] tagged = {(byte) tag};
        return all.length < 0x80
                ? join(tagged, digits, all)
                : join(tagged, new byte[] {(byte) (0x80 + digits.length)}, digits, all);
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    static String pem(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + label
                + "-----\n";
    }

    private static byte[] encoded(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (GeneralSecurityException impossible) {
            throw new UncheckedIOException(new IOException(impossible));
        }
    }
}
