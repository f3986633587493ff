package io.balsa.transport;

import io.balsa.logging.SocketFailure;
import io.balsa.raft.NodeId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Connects to an address once to identify the server there, and then disconnects. Owned by the event loop. */
final class Probe {
    private final Vertx vertx;
    private final Dialler dialler;
    private final Hello hello;
    private final PeerConnection.PeerValidator validator;
    private final HostAndPort address;
    private final Promise<PeerInfo> found = Promise.promise();

    Probe(Vertx vertx, Dialler dialler, Hello hello, PeerConnection.PeerValidator validator, HostAndPort address) {
        this.vertx = vertx;
        this.dialler = dialler;
        this.hello = hello;
        this.validator = validator;
        this.address = address;
    }

    /** Returns the server's handshake, or fails with an IOException whose message is suitable for an operator. */
    Future<PeerInfo> run(long timeoutMillis) {
        long timer = vertx.setTimer(
                timeoutMillis,
                late -> fail("no response from " + address + " within " + timeoutMillis
                        + " ms; check that the server is running and reachable"));
        dialler.dial(address, false).onComplete(connected -> {
            if (connected.failed()) {
                fail("cannot connect to " + address + ": " + SocketFailure.reason(connected.cause()));
            } else if (found.future().isComplete()) {
                Wire.abort(connected.result());
            } else {
                startHandshake(connected.result());
            }
        });
        return found.future().onComplete(done -> vertx.cancelTimer(timer));
    }

    private void startHandshake(NetSocket socket) {
        FrameReader reader = new FrameReader(Hello.LENGTH_MAX);
        found.future().onComplete(done -> Wire.abort(socket));
        socket.exceptionHandler(failure -> {
            // The close handler runs next and handles the failure.
        });
        socket.closeHandler(closed ->
                fail(address + " closed the connection; check that this is the Raft address of a Balsa server"));
        socket.handler(chunk -> onData(socket, reader, chunk));
        Wire.write(socket, Hello.LENGTH_MAX + Frame.PREFIX_BYTES, hello.withoutClusterUuid()::encode);
    }

    private void onData(NetSocket socket, FrameReader reader, Buffer chunk) {
        try {
            reader.add(chunk);
            ByteBuffer frame = reader.next();
            if (frame != null && Frame.isEmpty(frame, Frame.UUID_WANTED)) {
                Wire.write(socket, Hello.LENGTH_MAX + Frame.PREFIX_BYTES, hello::encode);
            } else if (frame != null) {
                checkResponse(Hello.decode(frame));
            }
        } catch (MalformedFrameException | HandshakeRejectedException invalid) {
            fail("invalid response from " + address + ": " + invalid.getMessage());
        }
    }

    private void checkResponse(Hello response) {
        NodeId expected = hello.to();
        if (!response.clusterId().equals(hello.clusterId())) {
            fail(response.from() + " at " + address + " belongs to cluster '" + response.clusterId() + "', not to '"
                    + hello.clusterId() + "'");
        } else if (!response.from().equals(expected)) {
            fail(response.from() + " is at " + address + ", not " + expected);
        } else if (!response.rejection().isEmpty()) {
            fail(expected + " at " + address + " rejected the connection: " + response.rejection()
                    + (response.lastLogIndex() > 0
                            ? "; to add it, start it with an empty data directory and --join"
                            : ""));
        } else {
            String rejection = validator.checkHello(response);
            if (rejection == null) {
                found.tryComplete(response.peerInfo());
            } else {
                fail(rejection);
            }
        }
    }

    private void fail(String reason) {
        found.tryFail(new IOException(reason));
    }
}
