package io.balsa.peer.transport;

import io.balsa.base.logging.SocketFailure;
import io.balsa.raft.NodeId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Connects to an address once to identify the server there, and then disconnects. Owned by the event loop. */
final class Probe {
    /** The timeout after the lookup. It is short because a running server responds immediately. */
    private static final long RESPONSE_MILLIS_MAX = 3_000;

    private final Vertx vertx;
    private final Dialler dialler;
    private final Hello hello;

    private final HostAndPort address;
    private final Promise<Hello> found = Promise.promise();

    private boolean wasClosedByPeer;

    Probe(Vertx vertx, Dialler dialler, Hello hello, HostAndPort address) {
        this.vertx = vertx;
        this.dialler = dialler;
        this.hello = hello;
        this.address = address;
    }

    /**
     * Returns the handshake of the expected server, or fails with an IOException whose message is suitable for an operator.
     *
     * @param timeoutMillis limits the lookup of the host name
     */
    Future<PeerInfo> run(PeerConnection.PeerValidator validator, long timeoutMillis) {
        long timer = vertx.setTimer(
                timeoutMillis,
                late -> fail("the DNS lookup of " + address.host() + " took more than " + timeoutMillis
                        + " ms; check this server's resolver, or raise the timeout"));
        dialler.resolve(address.host()).onComplete(ip -> {
            vertx.cancelTimer(timer);
            if (ip.failed()) {
                cannotConnect(ip.cause());
            } else if (!found.future().isComplete()) {
                connect(
                        HostAndPort.create(ip.result(), address.port()),
                        false,
                        Math.min(timeoutMillis, RESPONSE_MILLIS_MAX));
            }
        });
        return found.future().compose(response -> {
            String objection = objection(response, validator);
            return objection == null
                    ? Future.succeededFuture(response.peerInfo())
                    : Future.failedFuture(new IOException(objection));
        });
    }

    /** Returns the response of whichever server is at an IP address, even if it is a rejection. */
    Future<Hello> identify(boolean skipOptionalTls) {
        connect(address, skipOptionalTls, PeerConnection.HELLO_TIMEOUT_MILLIS);
        return found.future();
    }

    /** Returns whether the peer closed the connection without a response, as it does if it rejects the certificate. */
    boolean wasClosedByPeer() {
        return wasClosedByPeer;
    }

    private void connect(HostAndPort ip, boolean skipOptionalTls, long timeoutMillis) {
        long timer = vertx.setTimer(
                timeoutMillis,
                late -> fail("no response from " + address + " within " + timeoutMillis
                        + " ms; check that the server is running and reachable"));
        dialler.dial(ip, skipOptionalTls).onComplete(connected -> {
            if (connected.failed()) {
                cannotConnect(connected.cause());
            } else if (found.future().isComplete()) {
                Wire.abort(connected.result());
            } else {
                startHandshake(connected.result());
            }
        });
        found.future().onComplete(done -> vertx.cancelTimer(timer));
    }

    private void cannotConnect(Throwable cause) {
        fail("cannot connect to " + address + ": " + SocketFailure.reason(cause));
    }

    private void startHandshake(NetSocket socket) {
        FrameReader reader = new FrameReader(Hello.LENGTH_MAX);
        found.future().onComplete(done -> Wire.abort(socket));
        socket.exceptionHandler(failure -> {
            // The close handler runs next and handles the failure.
        });
        socket.closeHandler(closed -> {
            wasClosedByPeer = !found.future().isComplete();
            fail(address + " closed the connection; check that this is the Raft address of a Balsa server");
        });
        socket.handler(chunk -> onData(reader, chunk));
        Wire.write(socket, Hello.LENGTH_MAX + Frame.PREFIX_BYTES, hello::encode);
    }

    private void onData(FrameReader reader, Buffer chunk) {
        try {
            reader.add(chunk);
            ByteBuffer frame = reader.next();
            if (frame != null) {
                found.tryComplete(Hello.decode(frame));
            }
        } catch (MalformedFrameException | HandshakeRejectedException invalid) {
            fail("invalid response from " + address + ": " + invalid.getMessage());
        }
    }

    private @Nullable String objection(Hello response, PeerConnection.PeerValidator validator) {
        NodeId expected = hello.to();
        if (!response.clusterId().equals(hello.clusterId())) {
            return response.from() + " at " + address + " belongs to cluster '" + response.clusterId() + "', not to '"
                    + hello.clusterId() + "'";
        }
        if (!response.from().equals(expected)) {
            return response.from() + " is at " + address + ", not " + expected;
        }
        if (!response.rejection().isEmpty()) {
            return expected + " at " + address + " rejected the connection: " + response.rejection()
                    + (response.lastLogIndex() > 0
                            ? "; to add it, start it with an empty data directory and --join"
                            : "");
        }
        return validator.checkHello(response);
    }

    private void fail(String reason) {
        found.tryFail(new IOException(reason));
    }
}
