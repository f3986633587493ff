package io.balsa.peer.transport;

import io.balsa.base.logging.QuietLog;
import io.balsa.base.platform.VertxInternals;
import io.balsa.tls.TlsPort;
import io.netty.util.NetUtil;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to other servers, with TLS if it is configured. TLS is optional while a running cluster enables or
 * disables it; a failed TLS handshake then falls back to plain text. Owned by the event loop.
 */
final class Dialler {
    private final NetClient client;
    private final PeerResolver resolver;
    private final Context context;
    private final @Nullable TlsPort tls;
    private final QuietLog log;

    /**
     * @param tls the TLS setup, or null for plain text
     */
    Dialler(NetClient client, PeerResolver resolver, Context context, @Nullable TlsPort tls, QuietLog log) {
        this.client = client;
        this.resolver = resolver;
        this.context = context;
        this.tls = tls;
        this.log = log;
    }

    /**
     * Connects to {@code address}, and completes when the socket is ready for writing.
     *
     * @param skipOptionalTls whether to skip TLS if it is optional, because the peer closed the previous TLS connection
     *     before sending its hello
     */
    Future<NetSocket> dial(HostAndPort address, boolean skipOptionalTls) {
        TlsPort port = tls;
        Future<NetSocket> connected = connect(address);
        return port == null || (skipOptionalTls && port.isOptional())
                ? connected
                : connected.compose(socket -> encrypt(port, socket, address));
    }

    /** Gives Vert.x only IP addresses, because its DNS client ignores much of the system's configuration. */
    private Future<NetSocket> connect(HostAndPort address) {
        return resolve(address.host()).compose(ip -> connectInNextTask(address.port(), ip));
    }

    /** Completes with the IP address of {@code host}, however long the lookup takes. */
    Future<String> resolve(String host) {
        return isIpAddress(host)
                ? Future.succeededFuture(host)
                : Future.fromCompletionStage(resolver.resolve(host), context);
    }

    /**
     * A socket that is opened while the loop handles a batch of epoll events can get the file descriptor of one that
     * was just closed. Netty would give it that socket's pending event, and log a failed read.
     */
    private Future<NetSocket> connectInNextTask(int port, String ip) {
        Promise<String> nextTask = VertxInternals.promise(context);
        context.runOnContext(_ -> nextTask.complete(ip));
        return nextTask.future().compose(host -> client.connect(port, host));
    }

    static boolean isIpAddress(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    private Future<NetSocket> encrypt(TlsPort port, NetSocket socket, HostAndPort address) {
        Promise<NetSocket> encrypted = VertxInternals.promise(context);
        socket.exceptionHandler(failure -> {
            // The TLS handshake callback below reports the failure.
        });
        port.open(VertxInternals.channel(socket), failure -> {
            if (failure == null) {
                encrypted.complete(socket);
            } else if (port.isOptional() && !failure.isTimeout()) {
                log.warn(
                        "plain " + address,
                        "connecting to " + address + " in plain text, since TLS failed: " + failure.getMessage());
                connect(address).onComplete(encrypted);
            } else {
                encrypted.fail(failure);
            }
        });
        return encrypted.future();
    }
}
