package io.balsa.server.options;

import io.balsa.server.config.ServerConfig;
import io.balsa.tls.AllowedNames;
import io.balsa.tls.TlsConfig;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The TLS options of {@code balsa server}. */
final class TlsOptions {
    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "PEM file with the server certificate, followed by any"
                    + " intermediate certificates. Enables HTTPS for clients.")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description =
                    "PEM file with the unencrypted private key for --tls-cert. Both options may name the same file.")
    private @Nullable Path key;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "CA file for verifying client certificates. It also enables mutual TLS between"
                    + " servers, using --tls-cert and --tls-key unless the --raft-tls options are set.")
    private @Nullable Path authorities;

    @Option(
            names = "--tls-client-auth",
            description =
                    "Require clients to present a certificate signed by --tls-ca (mutual TLS). Implies --tls-client-login.")
    private boolean clientAuth;

    @Option(
            names = "--tls-client-login",
            description = "Let a client certificate signed by --tls-ca authenticate the user that it names.")
    private boolean clientLogin;

    @Option(
            names = "--raft-tls-cert",
            paramLabel = "FILE",
            description = "Certificate that this server presents to other servers. Requires --raft-tls-key"
                    + " and --raft-tls-ca. Default: --tls-cert")
    private @Nullable Path raftCertificate;

    @Option(
            names = "--raft-tls-key",
            paramLabel = "FILE",
            description = "Private key for --raft-tls-cert. Requires --raft-tls-cert and --raft-tls-ca."
                    + " Default: --tls-key")
    private @Nullable Path raftKey;

    @Option(
            names = "--raft-tls-ca",
            paramLabel = "FILE",
            description = "CA file for verifying the certificates of other servers. Requires"
                    + " --raft-tls-cert and --raft-tls-key. Default: --tls-ca")
    private @Nullable Path raftAuthorities;

    @Option(
            names = "--raft-tls-names",
            paramLabel = "NAME",
            split = ",",
            description = "Accept only servers whose certificate matches one of these"
                    + " comma-separated names. A wildcard, as in *.example.com, matches"
                    + " one DNS label. Default: any certificate signed by the CA")
    private @Nullable List<String> raftNames;

    @Option(
            names = "--tls-optional",
            description = "Also accept unencrypted connections on both ports, which lets anyone act as a server. Use"
                    + " this only while adding or removing certificates or --operator-token on a running cluster.")
    private boolean optional;

    /** Returns the settings of both ports. Without certificates, the Raft port uses the operator token's file, if any. */
    ServerConfig.Tls config(@Nullable Path operatorToken) {
        if ((certificate == null) != (key == null) || (certificate == null && authorities != null)) {
            throw new IllegalArgumentException(
                    "--tls-cert and --tls-key must be set together, and --tls-ca requires both");
        }
        if ((clientAuth || clientLogin) && authorities == null) {
            throw new IllegalArgumentException((clientAuth ? "--tls-client-auth" : "--tls-client-login")
                    + " needs --tls-ca to verify client certificates");
        }
        TlsConfig http = certificate == null || key == null
                ? null
                : TlsConfig.forClients(certificate, key, authorities, optional);
        if (http != null && clientAuth) {
            http = http.requiringClientCertificates();
        } else if (http != null && clientLogin) {
            http = http.withCertificateLogin();
        }
        TlsConfig raft = raft(operatorToken);
        if (http == null && raft == null && optional) {
            throw new IllegalArgumentException("--tls-optional needs --tls-cert and --tls-key, or --operator-token");
        }
        return new ServerConfig.Tls(http, raft);
    }

    private @Nullable TlsConfig raft(@Nullable Path operatorToken) {
        AllowedNames names = raftNames == null ? AllowedNames.ALL : allowed(raftNames);
        if (raftCertificate != null && raftKey != null && raftAuthorities != null) {
            return TlsConfig.forPeers(raftCertificate, raftKey, raftAuthorities, names, optional);
        }
        if (raftCertificate != null || raftKey != null || raftAuthorities != null) {
            throw new IllegalArgumentException(
                    "--raft-tls-cert, --raft-tls-key and --raft-tls-ca must be set together");
        }
        if (certificate != null && key != null && authorities != null) {
            return TlsConfig.forPeers(certificate, key, authorities, names, optional);
        }
        if (raftNames != null) {
            throw new IllegalArgumentException("--raft-tls-names needs certificates between servers: set a"
                    + " certificate, key and CA with the --tls or --raft-tls options");
        }
        return operatorToken == null ? null : TlsConfig.forPeersWithToken(operatorToken, optional);
    }

    private static AllowedNames allowed(List<String> names) {
        try {
            return new AllowedNames(names);
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException("--raft-tls-names: " + wrong.getMessage(), wrong);
        }
    }
}
