package io.balsa.cli.cert;

import io.balsa.base.platform.FileModes;
import io.balsa.base.platform.Renames;
import io.balsa.base.text.FileTarget;
import io.balsa.client.internal.pem.CertifiedKey;
import io.balsa.client.internal.pem.PemFile;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The files {@code NAME.pem} and {@code NAME-key.pem} of one directory. A new key is readable only by its owner. */
final class PemDirectory {
    private static final int LINE_CHARS = 64;

    private final Path directory;

    PemDirectory(Path directory) {
        this.directory = directory;
    }

    Path certificate(String name) {
        return directory.resolve(name + ".pem");
    }

    Path key(String name) {
        return directory.resolve(name + "-key.pem");
    }

    boolean hasKey(String name) {
        return Files.exists(key(name));
    }

    /** Reads a certificate, or returns null if its file does not exist. */
    @Nullable
    X509Certificate readCertificate(String name) throws IOException {
        Path file = certificate(name);
        return Files.notExists(file) ? null : PemFile.read(file).certificates().getFirst();
    }

    /** Reads a private key and checks that it matches {@code certificate}. */
    PrivateKey readKey(String name, X509Certificate certificate) throws IOException {
        Path file = key(name);
        if (Files.notExists(file)) {
            throw new IOException(certificate(name) + " exists without its key, " + file
                    + "; run this command on the machine that has the key");
        }
        return CertifiedKey.match(PemFile.read(file).privateKey(), List.of(certificate))
                .orElseThrow(() -> new IOException(file + " is not the key of " + certificate(name)))
                .key();
    }

    /**
     * Replaces the certificate file and the key file, each atomically and keeping its owner, group and mode. If either
     * cannot be prepared, both stay as they are.
     */
    void write(String name, IssuedCertificate issued) throws IOException {
        Files.createDirectories(directory, FileModes.initial(directory, "rwx------"));
        Path key = replaceable(key(name));
        Path certificate = replaceable(certificate(name));
        try {
            stage(key, "PRIVATE KEY", issued.key().getEncoded(), "rw-------");
            stage(certificate, "CERTIFICATE", issued.certificate().getEncoded(), "rw-r--r--");
            Renames.atomically(staged(key), key);
            Renames.atomically(staged(certificate), certificate);
        } catch (CertificateException impossible) {
            throw new IOException(impossible);
        } finally {
            Files.deleteIfExists(staged(key));
            Files.deleteIfExists(staged(certificate));
        }
    }

    /** Follows symbolic links, so that renewal updates their targets. */
    private static Path replaceable(Path file) throws IOException {
        FileTarget target = FileTarget.of(file);
        if (target.kind() != FileTarget.Kind.FILE) {
            throw new IOException(file + " is not a regular file");
        }
        return target.path();
    }

    private static Path staged(Path file) {
        return file.resolveSibling(file.getFileName() + ".new");
    }

    private static void stage(Path file, String type, byte[] encoded, String modeIfNew) throws IOException {
        String base64 = Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'}).encodeToString(encoded);
        String pem = "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n";
        Path written = staged(file);
        Files.deleteIfExists(written); // A leftover file may have other permissions.
        try (FileChannel out = FileModes.createNew(written, "rw-------")) {
            Channels.newOutputStream(out).write(pem.getBytes(StandardCharsets.US_ASCII));
            out.force(true);
        }
        if (!FileModes.areSupported(written)) {
            return;
        }
        PosixFileAttributeView attributes =
                Files.getFileAttributeView(written, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (Files.notExists(file)) {
            attributes.setPermissions(PosixFilePermissions.fromString(modeIfNew));
            return;
        }
        PosixFileAttributes old = Files.readAttributes(file, PosixFileAttributes.class);
        try {
            attributes.setOwner(old.owner());
            attributes.setGroup(old.group());
        } catch (FileSystemException denied) {
            throw new IOException(
                    "cannot preserve the owner " + old.owner() + ":" + old.group() + " of " + file
                            + "; run this command as root",
                    denied);
        }
        attributes.setPermissions(old.permissions());
    }
}
