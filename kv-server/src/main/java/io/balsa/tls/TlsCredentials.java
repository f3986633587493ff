package io.balsa.tls;

import io.balsa.client.internal.pem.CertifiedKey;
import io.balsa.client.internal.pem.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A port's certificate chain, private key and trusted CAs. Loading verifies that the key matches the first certificate,
 * and that this certificate is within its validity period.
 *
 * @param chain the port's certificate, followed by its issuers in order
 * @param authorities the trusted CAs; empty if remote certificates are not requested
 */
record TlsCredentials(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> authorities) {
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    /** A snapshot of a port's files. Two snapshots are equal if the files did not change. */
    sealed interface Files {
        static Files read(TlsConfig config) {
            if (config.isFromToken()) {
                try {
                    return new Token(TokenFile.read(config.key()), null);
                } catch (IOException unusable) {
                    return new Token("", String.valueOf(unusable.getMessage()));
                }
            }
            return new PemFiles(
                    PemFile.read(config.certificate()),
                    readSecret(config.key()),
                    config.caFile() == null ? null : PemFile.read(config.caFile()));
        }
    }

    private record PemFiles(
            PemFile certificate, PemFile key, @Nullable PemFile authorities) implements Files {}

    private record Token(String token, @Nullable String readError) implements Files {}

    /** Parses and validates the files. Throws an IOException that names the file and the cause if they are unusable. */
    static TlsCredentials of(Files files, Instant now) throws IOException {
        return switch (files) {
            case PemFiles pem -> parse(pem, now);
            case Token file when file.readError() != null -> throw new IOException(file.readError());
            case Token file -> RaftKey.derive(file.token());
        };
    }

    private static TlsCredentials parse(PemFiles files, Instant now) throws IOException {
        PrivateKey key = files.key().privateKey();
        if (!ALGORITHMS.contains(key.getAlgorithm())) {
            throw new IOException(files.key().path() + " has a key of type " + key.getAlgorithm()
                    + "; a server needs one of " + String.join(", ", ALGORITHMS));
        }
        List<X509Certificate> certificates = files.certificate().certificates();
        CertifiedKey own = CertifiedKey.match(key, certificates)
                .orElseThrow(() -> new IOException(files.key().path() + " is not the key of the certificate in "
                        + files.certificate().path() + ", which is for "
                        + PeerCertificate.of(certificates.getFirst())));
        String error = Validity.errorOf(own.chain().getFirst(), now);
        if (error != null) {
            throw new IOException(files.certificate().path() + ": " + error);
        }
        PemFile authorities = files.authorities();
        return new TlsCredentials(key, own.chain(), authorities == null ? List.of() : authorities.certificates());
    }

    /** Reads a file with a private key, which must not be world-readable. */
    private static PemFile readSecret(Path path) {
        PemFile file = PemFile.read(path);
        String permissionError = PrivateFile.permissionError(path, "private key");
        return file.readError() == null && permissionError != null ? new PemFile(path, "", permissionError) : file;
    }

    X509Certificate certificate() {
        return chain.getFirst();
    }
}
