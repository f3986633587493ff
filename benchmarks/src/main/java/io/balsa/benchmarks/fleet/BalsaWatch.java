package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.routing.RetryPacer;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** A watch that reconnects like one of the Java client. Confined to its event loop. */
final class BalsaWatch {
    private static final long SILENCE_NANOS = Duration.ofMillis(4_500).toNanos();
    private static final long HEARTBEAT_DUE_NANOS = Duration.ofSeconds(3).toNanos();
    private static final long SILENCE_NANOS_MAX = Duration.ofSeconds(15).toNanos();
    private static final long STABLE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Router router;
    private final String selector;
    private final Consumer<String> onLines;
    private final Consumer<Boolean> onOpen;
    private final RetryPacer.Job job;
    private final Set<Endpoint> tried = new HashSet<>();

    // State of the current connection.
    private long connectedAtNanos;
    private long heardAtNanos;
    private boolean hasEvent;
    private String partialLine = "";
    private Runnable cancelTimeout = () -> {};

    /** Creates a watch that passes complete lines to {@code onLines}, and tells {@code onOpen} whether it is current. */
    BalsaWatch(Router router, String selector, Consumer<String> onLines, Consumer<Boolean> onOpen) {
        this.router = router;
        this.onLines = onLines;
        this.onOpen = onOpen;
        this.job = router.pacer.new Job();
        this.selector = selector;
    }

    void connect() {
        Endpoint server = router.endpoints.chooseHome(tried);
        if (server == null) {
            tried.clear();
            job.retry(TimeLimit.FOREVER, this::connect);
            return;
        }
        tried.add(server);
        connectedAtNanos = System.nanoTime();
        hasEvent = false;
        partialLine = "";
        HttpConnection connection = router.pools.connect(server);

        heardAtNanos = connectedAtNanos;
        check(server, connection);
        String request = router.pools.request(
                "GET /v1/watch?" + selector + "&initial",
                "",
                "Accept: application/x-ndjson\r\n",
                "Watch-Heartbeat: true\r\n");
        connection.send(request, true, reply -> received(server, connection, reply));
    }

    /** Ends a silent stream once a later request has had its response, and asks for one. */
    private void check(Endpoint server, HttpConnection connection) {
        long leftNanos = heardAtNanos + SILENCE_NANOS - System.nanoTime();
        cancelTimeout = router.arm(
                Duration.ofNanos(leftNanos > 0 ? leftNanos : HEARTBEAT_DUE_NANOS), () -> check(server, connection));
        if (leftNanos <= 0 && !endIfDead(connection)) {
            router.probe(server, () -> endIfDead(connection));
        }
    }

    private boolean endIfDead(HttpConnection connection) {
        long silentNanos = System.nanoTime() - heardAtNanos;
        boolean isDead = silentNanos >= SILENCE_NANOS_MAX
                || (silentNanos >= SILENCE_NANOS
                        && router.endpoints.hasAnsweredAfter(heardAtNanos + HEARTBEAT_DUE_NANOS));
        if (isDead) {
            connection.close();
        }
        return isDead;
    }

    private void received(Endpoint server, HttpConnection connection, Reply reply) {

        if (reply.isLast()) {
            cancelTimeout.run();
            connection.close();
            onOpen.accept(false);
            if (hasEvent && System.nanoTime() - connectedAtNanos > STABLE_NANOS) {
                tried.clear();
                tried.add(server);
                job.reset();
            }
            connect();
            return;
        }
        heardAtNanos = System.nanoTime();
        router.endpoints.recordResponse(server);
        String text = partialLine + reply.body(); // An event may be split between two reads.
        partialLine = text.substring(text.lastIndexOf('\n') + 1);
        if (!hasEvent && heardAtNanos - connectedAtNanos > 2 * SILENCE_NANOS_MAX) {
            System.err.println("a watch of " + selector + " at " + server + " has only heartbeats");
            connection.close();
        } else if (text.contains("\"no-leader\"")) {
            connection.close();
        } else if (!hasEvent && text.contains("\"progress\"")) {
            hasEvent = true;
            if (tried.size() > 1) {
                router.endpoints.settleAt(server);
            }
            onOpen.accept(true);
            router.pacer.succeeded();
        }
        onLines.accept(text.substring(0, text.length() - partialLine.length()));
    }
}
