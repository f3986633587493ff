package io.balsa.cli.cert;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/**
 * Runs the JDK's {@code keytool} to generate keys and certificates in a temporary key store. The store is in a
 * directory that only its owner can read, and is deleted on close. Its password is passed in the environment, because
 * other users can see command lines.
 */
final class Keytool implements AutoCloseable {
    private static final String AUTHORITY = "ca";
    private static final String PASSWORD = "BALSA_KEYTOOL_PASSWORD";
    private static final int PASSWORD_BYTES = 24;
    /** JVM flags for a fast startup, since each invocation runs for only about half a second. */
    private static final List<String> JVM = List.of(
            "-J-XX:TieredStopAtLevel=1",
            "-J-Duser.language=en",
            // The temporary store has a random password of 192 bits, so key stretching adds no security.
            "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.macIterationCount=1");

    private final Path program =
            Path.of(System.getProperty("java.home", ""), "bin", File.separatorChar == '/' ? "keytool" : "keytool.exe");
    private final Path directory;
    private final Path store;
    private final String password;

    Keytool() throws IOException {
        if (!Files.isExecutable(program)) {
            throw new IOException("this command requires the JDK's keytool, which was not found at " + program
                    + "; run the command on any machine with a full JDK 25 or later, and copy the files");
        }
        byte[] random = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(random);
        password = HexFormat.of().formatHex(random);
        directory = Files.createTempDirectory("balsa-cert"); // Accessible only to its owner.
        store = directory.resolve("store.p12");
    }

    /** Creates a CA, which signs the certificates created afterwards. */
    IssuedCertificate createAuthority(int days) throws IOException {
        return create(
                AUTHORITY, "Balsa CA", days, List.of("bc:c=ca:true,pathlen:0", "ku:c=keyCertSign,cRLSign"), List.of());
    }

    /** Imports an existing CA, which signs the certificates created afterwards. */
    void useAuthority(IssuedCertificate authority) throws IOException {
        try {
            KeyStore keys = KeyStore.getInstance("PKCS12");
            keys.load(null, null);
            keys.setKeyEntry(
                    AUTHORITY, authority.key(), password.toCharArray(), new Certificate[] {authority.certificate()});
            try (var out = Files.newOutputStream(store)) {
                keys.store(out, password.toCharArray());
            }
        } catch (GeneralSecurityException unusable) {
            throw new IOException("the CA key cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    /** Creates a key and a certificate signed by the CA. */
    IssuedCertificate create(Subject subject, int days) throws IOException {
        return create(
                "for-" + subject.name(), subject.name(), days, subject.extensions(), List.of("-signer", AUTHORITY));
    }

    private IssuedCertificate create(
            String alias, String commonName, int days, List<String> extensions, List<String> more) throws IOException {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(JVM);
        command.addAll(List.of("-genkeypair", "-alias", alias, "-dname", "CN=" + commonName));
        command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1"));
        // Backdate the certificate, so that it is already valid on machines whose clocks are behind.
        command.addAll(List.of("-startdate", "-1H", "-validity", Integer.toString(days)));
        extensions.forEach(extension -> command.addAll(List.of("-ext", extension)));
        command.addAll(more);
        command.addAll(List.of("-keystore", store.toString(), "-storetype", "PKCS12", "-storepass:env", PASSWORD));
        run(command);
        return read(alias);
    }

    private void run(List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put(PASSWORD, password);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), Charset.defaultCharset());
            if (process.waitFor() != 0) {
                throw new IOException(
                        "keytool failed: " + output.strip().lines().findFirst().orElse("no output"));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        } finally {
            process.destroy();
        }
    }

    private IssuedCertificate read(String alias) throws IOException {
        try (InputStream in = Files.newInputStream(store)) {
            KeyStore keys = KeyStore.getInstance("PKCS12");
            keys.load(in, password.toCharArray());
            return new IssuedCertificate(
                    (X509Certificate) Objects.requireNonNull(keys.getCertificate(alias), alias),
                    (PrivateKey) Objects.requireNonNull(keys.getKey(alias, password.toCharArray()), alias));
        } catch (GeneralSecurityException unreadable) {
            throw new IOException(
                    "cannot read the keystore created by keytool: " + unreadable.getMessage(), unreadable);
        }
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(store);
        Files.delete(directory);
    }
}
