package io.balsa.peer.transport;

/**
 * The statistics of a transport. The last two components are gauges, and the others are cumulative counters.
 *
 * @param messagesSent messages written to a connection, whether or not they arrived
 * @param bytesSent the size of the frames with messages and forwarded requests or results
 * @param messagesDropped messages not sent because the peer was disconnected or its queue was full
 * @param connects outbound connections that completed the handshake
 * @param connectFailures outbound connection attempts that failed or were rejected
 * @param refusals inbound connections rejected for an unacceptable or late hello, or because there were too many
 * @param malformedFrames connections closed because of malformed data
 * @param losses established connections that were lost, in either direction
 * @param peersConnected peers with an established outbound connection
 * @param bytesQueued bytes waiting to be sent to all peers
 */
public record TransportStats(
        long messagesSent,
        long bytesSent,
        long messagesReceived,
        long bytesReceived,
        long messagesDropped,
        long connects,
        long connectFailures,
        long refusals,
        long malformedFrames,
        long losses,
        int peersConnected,
        long bytesQueued) {}
