package io.balsa.http;

import io.balsa.admission.StallTimeouts;
import io.netty.channel.Channel;

/** Tracks the timeouts of one connection. Owned by its event loop. */
final class ConnectionTimeouts {

    private final Channel channel;
    private final HttpConfig config;

    /** When the request that is arriving began to; negative: none is. */
    private long arrivingSince = -1;

    private long lastReceivedMillis;
    private boolean inBody;
    /** Requests that have arrived and wait for an answer. */
    private int waiting;

    private long lastActivity;
    /** Since when the client does not take its answers; negative: it does. */
    private long stalledSince = -1;
    /** An answer that makes no progress towards a client for this long is given up. */
    private long stallMillisMax = StallTimeouts.RESPONSE_MILLIS;

    ConnectionTimeouts(Channel channel, HttpConfig config, long nowMillis) {
        this.channel = channel;
        this.config = config;
        this.lastActivity = nowMillis;
    }

    /** Bytes of a request came, and it is not complete. */
    void arriving(boolean body, long nowMillis) {
        if (arrivingSince < 0) {
            arrivingSince = nowMillis;
        }
        inBody = body;
        lastReceivedMillis = nowMillis;
    }

    /** The server reads again after a pause, which does not count against the client. */
    void readingResumed(long nowMillis) {
        lastReceivedMillis = nowMillis;
    }

    /** Returns whether the client has sent nothing for longer than it may while request memory is scarce. */
    boolean isUploadStalled(long nowMillis) {
        return channel.config().isAutoRead() && nowMillis - lastReceivedMillis > StallTimeouts.SCARCE_MILLIS;
    }

    /** The last byte of a request came. */
    void arrived(long nowMillis) {
        arrivingSince = -1;
        inBody = false;
        lastActivity = nowMillis;
    }

    /** A request waits for the node. */
    void waits() {
        waiting++;
    }

    /** A request that {@link #waits} is answered. */
    void answered(long nowMillis) {
        waiting--;
        lastActivity = nowMillis;
        if (arrivingSince >= 0) {
            arrivingSince = nowMillis; // What was pipelined behind it was not read meanwhile.
        }
    }

    /** Switches to the stall timeout of streams. */
    void mayStall() {
        stallMillisMax = StallTimeouts.STREAM_MILLIS;
    }

    /** The client has read most of what was sent to it. */
    void taken() {
        stalledSince = -1;
    }

    /** It has been too long at what it does. Called now and then. */
    boolean isOverdue(long nowMillis) {
        if (channel.isWritable()) {
            stalledSince = -1;
        } else if (stalledSince < 0) {
            stalledSince = nowMillis;
        } else if (nowMillis - stalledSince > stallMillisMax) {
            return true;
        }
        if (waiting > 0) {
            return false;
        }
        if (arrivingSince >= 0) {
            long max = inBody ? config.headMillisMax() + config.bodyMillisMax() : config.headMillisMax();
            return nowMillis - arrivingSince > max;
        }
        return nowMillis - lastActivity > config.idleMillisMax();
    }
}
