package io.balsa.peer.transport;

/** Thrown when a well-formed handshake is rejected by either side. The message gives the reason. */
final class HandshakeRejectedException extends Exception {
    private static final long serialVersionUID = 1;

    HandshakeRejectedException(String message) {
        super(message);
    }
}
