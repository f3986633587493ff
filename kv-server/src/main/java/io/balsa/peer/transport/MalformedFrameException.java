package io.balsa.peer.transport;

/** Thrown when a peer sends invalid data. The connection is closed, because later data cannot be trusted either. */
final class MalformedFrameException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedFrameException(String message) {
        super(message);
    }
}
