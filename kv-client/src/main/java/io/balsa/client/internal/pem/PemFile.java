package io.balsa.client.internal.pem;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a PEM file (RFC 7468). It tolerates text around the blocks, CRLF and a byte-order mark. Two snapshots
 * are equal if the file has not changed.
 *
 * @param readError the reason why the file could not be read, or null
 */
public record PemFile(Path path, String text, @Nullable String readError) {
    private static final int BYTES_MAX = 1 << 20;
    private static final String BEGIN = "-----BEGIN ";
    private static final String DASHES = "-----";

    /**
     * The content between a {@code BEGIN} and an {@code END} line.
     *
     * @param label the type of the block, such as {@code CERTIFICATE}
     */
    record Block(String label, String content) {
        /** Decodes the content. Throws {@link IllegalArgumentException} if it is not valid base64. */
        byte[] bytes() {
            return Base64.getDecoder().decode(content.replaceAll("\\s", ""));
        }
    }

    /** Reads the file. A read error is not thrown here, but later when the content is requested. */
    public static PemFile read(Path path) {
        try {
            if (Files.isDirectory(path)) {
                return new PemFile(path, "", path + " is a directory, not a PEM file");
            }
            if (Files.size(path) > BYTES_MAX) {
                return new PemFile(
                        path, "", path + " is larger than " + (BYTES_MAX >> 20) + " MiB, the limit for a PEM file");
            }
            // The blocks are ASCII. Other bytes are ignored around them, and corrupt a block that contains them.
            return new PemFile(path, new String(Files.readAllBytes(path), StandardCharsets.US_ASCII), null);
        } catch (NoSuchFileException missing) {
            return new PemFile(path, "", path + " does not exist");
        } catch (AccessDeniedException denied) {
            return new PemFile(
                    path, "", path + " cannot be read: no permission for the user " + System.getProperty("user.name"));
        } catch (IOException failure) {
            return new PemFile(path, "", path + " cannot be read: " + failure.getMessage());
        }
    }

    /** Returns the first private key: PKCS#8, PKCS#1 or SEC1, without a password. */
    public PrivateKey privateKey() throws IOException {
        return PrivateKeys.read(this);
    }

    /** Returns all certificates in file order; at least one. */
    public List<X509Certificate> certificates() throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks()) {
            if (!block.label().endsWith("CERTIFICATE")) {
                continue;
            }
            try {
                certificates.add((X509Certificate) CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(block.bytes())));
            } catch (CertificateException | IllegalArgumentException damaged) {
                throw new IOException(
                        path + " has a corrupt certificate at position " + (certificates.size() + 1), damaged);
            }
        }
        if (certificates.isEmpty()) {
            throw new IOException(
                    path + " has no certificate, only " + blocks().getFirst().label());
        }
        return certificates;
    }

    /** Returns all blocks. Throws if the file is unreadable, truncated or has no block. */
    List<Block> blocks() throws IOException {
        if (readError != null) {
            throw new IOException(readError);
        }
        List<Block> blocks = new ArrayList<>();
        int begin = text.indexOf(BEGIN);
        while (begin >= 0) {
            int labelStart = begin + BEGIN.length();
            int labelEnd = text.indexOf(DASHES, labelStart);
            String label = labelEnd < 0 ? "" : text.substring(labelStart, labelEnd);
            String endLine = "-----END " + label + DASHES;
            int end = labelEnd < 0 ? -1 : text.indexOf(endLine, labelEnd + DASHES.length());
            if (end < 0) {
                throw new IOException(path + " is truncated: the block that begins in line "
                        + (1 + text.substring(0, begin).lines().count()) + " has no END line");
            }
            blocks.add(new Block(label, text.substring(labelEnd + DASHES.length(), end)));
            begin = text.indexOf(BEGIN, end + endLine.length());
        }
        if (blocks.isEmpty()) {
            throw new IOException(
                    path + " is not a PEM file: it has no line like -----BEGIN CERTIFICATE----- in ASCII or UTF-8");
        }
        return blocks;
    }

    /** Omits the text, which may contain a private key. */
    @Override
    public String toString() {
        return path.toString();
    }
}
