package io.balsa.transport;

import io.balsa.logging.QuietLog;
import io.balsa.tls.TlsPort;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to other servers, with TLS where this server has it. Where TLS is optional, a cluster is on its way to TLS or back: then
 * a server that does not get through with TLS is spoken to in plain text. Owned by the event loop.
 */
final class Dialler {
    private final NetClient client;
    private final Context context;
    private final @Nullable TlsPort tls;
    private final QuietLog log;

    /** @param tls null: plain text only */
    Dialler(NetClient client, Context context, @Nullable TlsPort tls, QuietLog log) {
        this.client = client;
        this.context = context;
        this.tls = tls;
        this.log = log;
    }

    /**
     * A connection that can be written to.
     *
     * @param plainWillDo do without TLS where that is optional: with TLS, the other end has hung up before it said hello
     */
    Future<NetSocket> dial(HostAndPort address, boolean plainWillDo) {
        TlsPort port = tls;
        Future<NetSocket> connected = client.connect(address.port(), address.host());
        return port == null || (plainWillDo && port.isOptional())
                ? connected
                : connected.compose(socket -> encrypt(port, socket, address));
    }

    private Future<NetSocket> encrypt(TlsPort port, NetSocket socket, HostAndPort address) {
        Promise<NetSocket> encrypted = ((ContextInternal) context).promise();
        socket.exceptionHandler(failure -> {
            // The handshake fails, and says it.
        });
        port.open(Wire.channel(socket), failure -> {
            if (failure == null) {
                encrypted.complete(socket);
            } else if (port.isOptional() && !failure.isLate()) {
                log.warn(
                        "plain " + address,
                        "connecting to " + address + " in plain text, since TLS failed: " + failure.getMessage());
                client.connect(address.port(), address.host()).onComplete(encrypted);
            } else {
                encrypted.fail(failure);
            }
        });
        return encrypted.future();
    }
}
