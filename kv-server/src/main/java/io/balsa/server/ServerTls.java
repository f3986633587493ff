package io.balsa.server;

import io.balsa.report.metrics.Metrics;
import io.balsa.server.config.ServerConfig;
import io.balsa.tls.TlsConfig;
import io.balsa.tls.TlsPort;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The optional TLS setup of the client port and the peer port. */
final class ServerTls implements AutoCloseable {
    private final @Nullable TlsPort http;
    private final @Nullable TlsPort raft;

    /** Loads the TLS files. Throws an IOException that names the file if one is unusable. */
    ServerTls(ServerConfig.Tls config, Metrics metrics) throws IOException {
        http = open(config.http(), metrics);
        try {
            raft = open(config.raft(), metrics);
        } catch (IOException unusable) {
            close(http);
            throw unusable;
        }
    }

    private static @Nullable TlsPort open(@Nullable TlsConfig config, Metrics metrics) throws IOException {
        if (config == null) {
            return null;
        }
        TlsPort port = new TlsPort(config);
        metrics.tls(port.name(), () -> port.timeLeft().toSeconds(), port::encrypted, port::plainText, port::failed);
        return port;
    }

    /** Returns the TLS setup of the client port, or null for plain HTTP. */
    @Nullable
    TlsPort http() {
        return http;
    }

    /** Returns the TLS setup of the peer port, or null for plain text. */
    @Nullable
    TlsPort raft() {
        return raft;
    }

    /** Returns the earliest expiry time of the certificates in use, or null if none expires. */
    @Nullable
    Instant expiry() {
        return Stream.of(http, raft)
                .filter(Objects::nonNull)
                .map(TlsPort::expiry)
                .filter(Objects::nonNull)
                .min(Instant::compareTo)
                .orElse(null);
    }

    /** Describes a port's encryption for the log. */
    static String describe(@Nullable TlsPort port) {
        return port == null ? "" : port.isOptional() ? " (with or without TLS)" : " (TLS)";
    }

    @Override
    public void close() {
        close(http);
        close(raft);
    }

    private static void close(@Nullable TlsPort port) {
        if (port != null) {
            port.close();
        }
    }
}
