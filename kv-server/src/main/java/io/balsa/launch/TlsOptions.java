package io.balsa.launch;

import io.balsa.server.config.ServerConfig;
import io.balsa.tls.AllowedNames;
import io.balsa.tls.TlsConfig;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code balsa server} that encrypt its two ports. */
final class TlsOptions {
    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Serve clients by HTTPS with this certificate; PEM, with those of its issuers behind it.")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "The private key of --tls-cert; PEM, not encrypted. May be the same file.")
    private @Nullable Path key;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description =
                    "Whose certificates are taken from clients that show one. With it, --tls-cert and --tls-key also"
                            + " encrypt what the servers say to each other, unless there are --raft-tls options.")
    private @Nullable Path authorities;

    @Option(names = "--tls-client-auth", description = "Let in only clients that show a certificate of --tls-ca.")
    private boolean clientAuth;

    @Option(
            names = "--raft-tls-cert",
            paramLabel = "FILE",
            description = "The certificate that this server shows to the others. Default: --tls-cert")
    private @Nullable Path raftCertificate;

    @Option(
            names = "--raft-tls-key",
            paramLabel = "FILE",
            description = "The private key of --raft-tls-cert. Default: --tls-key")
    private @Nullable Path raftKey;

    @Option(
            names = "--raft-tls-ca",
            paramLabel = "FILE",
            description = "Who must have issued the other servers' certificates. Default: --tls-ca")
    private @Nullable Path raftAuthorities;

    @Option(
            names = "--raft-tls-names",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Only servers whose certificates are for one of these names may join; *.example.com stands for"
                            + " all names of one more part. Default: every certificate of the authority")
    private @Nullable List<String> raftNames;

    @Option(
            names = "--tls-optional",
            description = "Take plain text, too, on both ports: for a cluster on its way to TLS or back.")
    private boolean optional;

    /** Throws an IllegalArgumentException when they do not fit together. */
    ServerConfig.Tls config() {
        if ((certificate == null) != (key == null) || (certificate == null && authorities != null)) {
            throw new IllegalArgumentException(
                    "--tls-cert and --tls-key must be set together, and --tls-ca needs both");
        }
        if (clientAuth && authorities == null) {
            throw new IllegalArgumentException("--tls-client-auth needs --tls-ca to verify client certificates");
        }
        TlsConfig http = certificate == null || key == null
                ? null
                : TlsConfig.forClients(certificate, key, authorities, optional);
        if (http != null && clientAuth) {
            http = http.forCertifiedOnly();
        }
        TlsConfig raft = raft();
        if (http == null && raft == null && optional) {
            throw new IllegalArgumentException("--tls-optional needs --tls-cert and --tls-key");
        }
        return new ServerConfig.Tls(http, raft);
    }

    private @Nullable TlsConfig raft() {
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
            throw new IllegalArgumentException(
                    "--raft-tls-names needs peer TLS; set the --tls or --raft-tls certificate options");
        }
        return null;
    }

    private static AllowedNames allowed(List<String> names) {
        try {
            return new AllowedNames(names);
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException("--raft-tls-names: " + wrong.getMessage(), wrong);
        }
    }
}
