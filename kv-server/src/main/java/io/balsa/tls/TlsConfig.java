package io.balsa.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of one port. The files are in PEM format, unless it {@link #isFromToken}.
 *
 * @param port the port's name in logs and metrics
 * @param certificate the certificate file, including any intermediate certificates that clients need
 * @param key the private key file, which may be the certificate file
 * @param caFile the CA file for verifying remote certificates, or null if none are requested
 * @param clientCertificates which remote ends may connect; applies only with a CA file
 * @param names the names allowed in remote certificates
 * @param optional whether plaintext connections are accepted too
 */
public record TlsConfig(
        String port,
        Path certificate,
        Path key,
        @Nullable Path caFile,
        ClientCertificates clientCertificates,
        AllowedNames names,
        boolean optional) {
    /** The certificate requirement for the remote end. */
    public enum ClientCertificates {
        /** A client certificate is optional, but must be valid if presented. It authenticates no user. */
        OPTIONAL,
        /** Like {@link #OPTIONAL}, but a certificate authenticates the user that it names. */
        LOGIN,
        /** A valid client certificate is required, and authenticates the user that it names. */
        REQUIRED,
        /** Mutual TLS between servers: each end presents its certificate and verifies the other's. */
        MUTUAL,
        /** Like {@link #MUTUAL}, but both ends derive their certificate from the same token. */
        SHARED_TOKEN;

        boolean areMutual() {
            return this == MUTUAL || this == SHARED_TOKEN;
        }

        boolean areOptional() {
            return this == OPTIONAL || this == LOGIN;
        }

        boolean authenticateUsers() {
            return this == LOGIN || this == REQUIRED;
        }
    }

    /** Returns the settings for a client port that does not require client certificates. */
    public static TlsConfig forClients(Path certificate, Path key, @Nullable Path caFile, boolean optional) {
        return new TlsConfig("http", certificate, key, caFile, ClientCertificates.OPTIONAL, AllowedNames.ALL, optional);
    }

    /** Returns a copy that requires client certificates. {@link #caFile} must be set. */
    public TlsConfig requiringClientCertificates() {
        return new TlsConfig(port, certificate, key, caFile, ClientCertificates.REQUIRED, names, optional);
    }

    /** Returns a copy whose optional client certificates authenticate users. {@link #caFile} must be set. */
    public TlsConfig withCertificateLogin() {
        return new TlsConfig(port, certificate, key, caFile, ClientCertificates.LOGIN, names, optional);
    }

    /** Returns whether a client can connect without a certificate. */
    public boolean isOpen() {
        return optional || clientCertificates.areOptional();
    }

    /** Returns the settings for the peer port, which uses mutual TLS. */
    public static TlsConfig forPeers(Path certificate, Path key, Path caFile, AllowedNames names, boolean optional) {
        return new TlsConfig("raft", certificate, key, caFile, ClientCertificates.MUTUAL, names, optional);
    }

    /** Returns the settings for a peer port without certificates, whose key is derived from the operator token. */
    public static TlsConfig forPeersWithToken(Path file, boolean optional) {
        return new TlsConfig("raft", file, file, file, ClientCertificates.SHARED_TOKEN, AllowedNames.ALL, optional);
    }

    /** Returns whether the operator token's file stands for the certificate, the key and the CA. */
    public boolean isFromToken() {
        return clientCertificates == ClientCertificates.SHARED_TOKEN;
    }
}
