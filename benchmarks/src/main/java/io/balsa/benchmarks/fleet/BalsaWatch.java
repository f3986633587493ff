package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.Consumer;

/** A watch that reconnects like one of the Java client. Confined to its event loop. */
final class BalsaWatch {
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofMillis(4_500);
    private static final long STABLE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Router router;
    private final String selector;
    private final Consumer<String> onLines;
    private final Consumer<Boolean> onOpen;
    private final RetryPacer.Job job;
    private final BitSet tried = new BitSet();
    private boolean isClosed;
    private boolean hasEventThisRound;
    /** Whether a whole round of servers has failed since the last event. */
    boolean hasFailedEverywhere;

    // State of the current connection.
    private long connectedAtNanos;
    private boolean hasEvent;
    private String partialLine = "";
    private Runnable cancelTimeout = () -> {};
    private Runnable disconnect = () -> {};

    /** Creates a watch that passes complete lines to {@code onLines}, and tells {@code onOpen} whether it is current. */
    BalsaWatch(Router router, String selector, Consumer<String> onLines, Consumer<Boolean> onOpen) {
        this.router = router;
        this.onLines = onLines;
        this.onOpen = onOpen;
        this.job = router.pacer.new Job();
        this.selector = selector;
    }

    void connect() {
        int server = router.choose(tried);
        if (server < 0) {
            tried.clear();
            hasFailedEverywhere = !hasEventThisRound;
            hasEventThisRound = false;
            job.retry(TimeLimit.FOREVER, this::connect);
            return;
        }
        tried.set(server);
        connectedAtNanos = System.nanoTime();
        hasEvent = false;
        partialLine = "";
        HttpConnection connection = router.pools.connect(server);
        disconnect = connection::close;
        cancelTimeout = router.arm(HEARTBEAT_TIMEOUT, connection::close);
        String request = router.pools.request(
                "GET /v1/watch?" + selector + "&initial",
                "",
                "Accept: application/x-ndjson\r\n",
                "Watch-Heartbeat: true\r\n");
        connection.send(request, true, reply -> received(server, connection, reply));
    }

    void close() {
        isClosed = true;
        job.reset();
        disconnect.run();
    }

    private void received(int server, HttpConnection connection, Reply reply) {
        cancelTimeout.run();
        if (isClosed) {
            return;
        }
        if (reply.isLast()) {
            connection.close();
            onOpen.accept(false);
            if (hasEvent && System.nanoTime() - connectedAtNanos > STABLE_NANOS) {
                tried.clear();
                tried.set(server);
                job.reset();
            }
            connect();
            return;
        }
        cancelTimeout = router.arm(HEARTBEAT_TIMEOUT, connection::close);
        String text = partialLine + reply.body(); // An event may be split between two reads.
        partialLine = text.substring(text.lastIndexOf('\n') + 1);
        if (text.contains("\"no-leader\"")) {
            connection.close();
        } else if (!hasEvent && text.contains("\"progress\"")) {
            hasEvent = true;
            hasEventThisRound = true;
            hasFailedEverywhere = false;
            onOpen.accept(true);
            router.pacer.succeeded();
        }
        onLines.accept(text.substring(0, text.length() - partialLine.length()));
    }
}
