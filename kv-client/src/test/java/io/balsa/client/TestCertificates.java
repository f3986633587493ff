package io.balsa.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Generates a CA and certificates in a test directory, using the JDK's keytool. */
final class TestCertificates {
    static final String PASSWORD = "of a test";

    private final Path directory;
    private final Path store;

    /** Creates a key store with a CA under the alias {@code ca}. */
    TestCertificates(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        this.store = directory.resolve("store.p12");
        generate("ca", "-ext", "bc:c=ca:true");
    }

    /**
     * Issues a certificate signed by the CA.
     *
     * @param hosts the subject alternative names, such as {@code ip:127.0.0.1}
     * @param more additional keytool options
     */
    void issue(String name, String hosts, String... more) throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(List.of("-signer", "ca", "-ext", "san=" + hosts));
        options.addAll(List.of(more));
        generate(name, options.toArray(String[]::new));
    }

    /** Generates a key pair and a certificate, which is self-signed unless {@code more} names a signer. */
    void generate(String name, String... more) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                // The password protects nothing, and deriving keys from it would take most of the time.
                "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.macIterationCount=1",
                "-genkeypair",
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-alias",
                name,
                "-dname",
                "CN=" + name,
                "-keystore",
                store.toString(),
                "-storepass",
                PASSWORD));
        command.addAll(List.of(more));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (keytool.waitFor() != 0) {
            throw new IOException("keytool: " + output);
        }
    }

    private KeyStore open() throws IOException, GeneralSecurityException {
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD.toCharArray());
        }
        return keys;
    }

    /** Writes the named certificate to a PEM file. */
    Path pem(String name) throws IOException, GeneralSecurityException {
        return write(name + ".pem", "CERTIFICATE", open().getCertificate(name).getEncoded());
    }

    /** Writes the named certificate's private key to a PEM file. */
    Path key(String name) throws IOException, GeneralSecurityException {
        return write(
                name + "-key.pem",
                "PRIVATE KEY",
                open().getKey(name, PASSWORD.toCharArray()).getEncoded());
    }

    private Path write(String file, String type, byte[] encoded) throws IOException {
        return Files.writeString(
                directory.resolve(file),
                "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(encoded) + "\n-----END "
                        + type + "-----\n");
    }

    /** Returns a store with only that certificate and its key. */
    KeyStore keyStore(String name) throws IOException, GeneralSecurityException {
        KeyStore all = open();
        KeyStore own = KeyStore.getInstance("PKCS12");
        own.load(null, null);
        own.setKeyEntry(
                name, all.getKey(name, PASSWORD.toCharArray()), PASSWORD.toCharArray(), all.getCertificateChain(name));
        return own;
    }

    KeyStore trustStore() throws IOException, GeneralSecurityException {
        KeyStore authorities = KeyStore.getInstance("PKCS12");
        authorities.load(null, null);
        authorities.setCertificateEntry("ca", open().getCertificate("ca"));
        return authorities;
    }

    /** Returns a context that presents that certificate and trusts the CA. */
    SSLContext context(String name) throws IOException, GeneralSecurityException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(keyStore(name), PASSWORD.toCharArray());
        TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trusted.init(trustStore());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
        return context;
    }
}
