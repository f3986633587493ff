package io.balsa.report.metrics;

/** The traffic between this server and all its peers since startup. */
public record TransportTotals(
        long messagesSent,
        long bytesSent,
        long messagesReceived,
        long bytesReceived,
        long messagesDropped,
        long connects,
        long losses,
        long refusals,
        int peersConnected) {}
