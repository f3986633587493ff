package io.balsa.server.cluster;

import java.util.Arrays;

/**
 * The types of requests that servers send each other outside the Raft protocol, with the bytes that identify them.
 *
 * <p>A server responds with its status report to an unknown type that starts with the byte of {@link #REPORT}. The prefix
 * {@code -1, 1} is reserved for the transport's {@code ForwardLink.OFFER}, and {@code -1, 4} must not be reused.
 */
enum PeerRequestType {
    /** Asks for the server's status report, a JSON object. */
    REPORT(-1),
    /** Asks for the URL of the server's etcd port. */
    ETCD_URL(-1, 2),
    /** Asks for the server IDs that the peer has seen two processes use at the same time. */
    DUPLICATES(-1, 3),
    /** Asks whether the server's event loops lag. The response is one byte, which is 1 if they do. */
    LAG(-1, 5),

    /**
     * Asks for the peer's election journal; see {@link TransportJournals}. Unlike the other types, this request has no
     * type prefix. It is recognized by its first byte, which is never negative.
     */
    JOURNAL;

    @SuppressWarnings("ImmutableEnumChecker") // Only copies leave this class.
    private final byte[] prefix;

    PeerRequestType(int... prefix) {
        this.prefix = new byte[prefix.length];
        for (int i = 0; i < prefix.length; i++) {
            this.prefix[i] = (byte) prefix[i];
        }
    }

    /** Returns a request of this type without arguments. */
    byte[] request() {
        return prefix.clone();
    }

    /** Returns the type of a request, or throws IllegalArgumentException if it is unknown. */
    static PeerRequestType of(byte[] request) {
        if (request.length == 0 || request[0] >= 0) {
            return JOURNAL;
        }
        for (PeerRequestType type : values()) {
            if (Arrays.equals(request, type.prefix)) {
                return type;
            }
        }
        if (request[0] == REPORT.prefix[0]) {
            return REPORT;
        }
        throw new IllegalArgumentException("unknown peer request type " + request[0]);
    }
}
