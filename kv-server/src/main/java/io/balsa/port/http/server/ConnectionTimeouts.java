package io.balsa.port.http.server;

import io.balsa.port.admission.PortLimits;
import io.balsa.port.admission.StallTimeouts;
import io.netty.channel.Channel;

/** Tracks the timeouts of one connection. Owned by its event loop. */
final class ConnectionTimeouts {

    private final Channel channel;
    private final PortLimits limits;

    /** When the first byte of the incomplete request arrived, or negative if there is no such request. */
    private long arrivingSince = -1;

    private long lastReceivedMillis;
    private boolean inBody;
    /** Whether a request is waiting for the node to respond. */
    private boolean isWaiting;

    private long lastActivity;
    /** When the client stopped reading its responses, or negative while it reads them. */
    private long stalledSince = -1;
    /** The connection is closed if the client reads nothing for this long. */
    private long stallMillisMax = StallTimeouts.RESPONSE_MILLIS;

    ConnectionTimeouts(Channel channel, PortLimits limits) {
        this.channel = channel;
        this.limits = limits;
        this.lastActivity = nowMillis();
    }

    /** Records that part of a request has arrived. */
    void receiving() {
        lastReceivedMillis = nowMillis();
        if (arrivingSince < 0) {
            arrivingSince = lastReceivedMillis;
        }
    }

    void headReceived() {
        inBody = true;
    }

    /** Restarts the upload stall timer after the server paused reading, which must not count against the client. */
    void readingResumed() {
        lastReceivedMillis = nowMillis();
    }

    /**
     * Returns whether an upload has been idle for longer than the timeout that applies when request memory is scarce.
     */
    boolean isUploadStalled() {
        return channel.config().isAutoRead() && nowMillis() - lastReceivedMillis > StallTimeouts.SCARCE_MILLIS;
    }

    void requestReceived() {
        arrivingSince = -1;
        inBody = false;
        lastActivity = nowMillis();
    }

    /** Records that a request is waiting for the node, which suspends the idle and request timeouts. */
    void onWaitStarted() {
        isWaiting = true;
    }

    /** Records the response to a request that was announced by {@link #onWaitStarted}. */
    void onWaitEnded() {
        isWaiting = false;
        lastActivity = nowMillis();
        if (arrivingSince >= 0) {
            // Restart the timeout of a partly received pipelined request, which the server did not read during the
            // wait.
            arrivingSince = nowMillis();
        }
    }

    void useStreamTimeout() {
        stallMillisMax = StallTimeouts.STREAM_MILLIS;
    }

    /** Resets the stall timer, because the client has read most of the pending data. */
    void resetStallTimer() {
        stalledSince = -1;
    }

    /** Returns whether the stall, request or idle timeout has expired. Called periodically. */
    boolean isExpired() {
        long nowMillis = nowMillis();
        if (channel.isWritable()) {
            stalledSince = -1;
        } else if (stalledSince < 0) {
            stalledSince = nowMillis;
        } else if (nowMillis - stalledSince > stallMillisMax) {
            return true;
        }
        if (isWaiting) {
            return false;
        }
        if (arrivingSince >= 0) {
            long max = inBody ? limits.headMillisMax() + limits.bodyMillisMax() : limits.headMillisMax();
            return nowMillis - arrivingSince > max;
        }
        return nowMillis - lastActivity > limits.idleMillisMax();
    }

    private static long nowMillis() {
        return System.nanoTime() / 1_000_000;
    }
}
