package io.balsa.server.options;

import io.balsa.base.arguments.OptionRange;
import io.balsa.server.config.ServerConfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the etcd port. */
final class EtcdOptions {
    private static final int PORT_MAX = 65_535;

    @Option(
            names = "--etcd-port",
            paramLabel = "PORT",
            description = "Also serve etcd's v3 API (gRPC and JSON) on this port of the --http host, with"
                    + " the same TLS, authentication and client limits. Default: off")
    private @Nullable Integer port;

    @Option(
            names = "--advertise-etcd",
            paramLabel = "URL",
            description = "URL at which etcd clients reach this server, reported in etcd's member"
                    + " list. Default: the host of --advertise-http with --etcd-port")
    private @Nullable String url;

    @Option(
            names = "--etcd-token-seconds",
            paramLabel = "SECONDS",
            description = "Time after which the unused token of an etcd client with a password expires, like"
                    + " etcd's --auth-token-ttl. Default: ${DEFAULT-VALUE}")
    private int tokenSeconds = ServerConfig.Etcd.TOKEN_SECONDS;

    ServerConfig.Etcd config() {
        if (tokenSeconds < 1) {
            throw new IllegalArgumentException("--etcd-token-seconds must be at least 1, not " + tokenSeconds);
        }
        if (port != null) {
            OptionRange.within("--etcd-port", port, 0, PORT_MAX);
        }
        if (url != null && !url.matches("https?://[^\\s/,]{1,300}")) {
            throw new IllegalArgumentException("--advertise-etcd: '" + url
                    + "' is not a valid URL; expected http://HOST:PORT or https://HOST:PORT");
        }
        return new ServerConfig.Etcd(port, url, tokenSeconds);
    }
}
