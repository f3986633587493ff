package io.balsa.port.http.watch;

import io.balsa.node.NodeStatus;
import io.balsa.node.Refusal;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.support.HistoryProblems;
import io.balsa.port.http.support.Responses;
import io.balsa.port.watch.Watch;
import io.balsa.port.watch.WatchEvent;
import io.balsa.port.watch.Watcher;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A long-polling watch, which responds on the first matching change or on timeout. Owned by its event loop. */
final class WatchPoll implements Watcher {
    /**
     * Once a response has this many bytes, the remaining events omit their previous values. This limits heap use: the
     * response is built in memory, and cannot be cut short in the middle of a revision.
     */
    private static final long BYTES_WITH_PREVIOUS_MAX = 2 << 20;

    private final Responses responses;
    private final WatchEventEncoder encoder;
    private final Exchange exchange;
    private final boolean previous;
    private final @Nullable Watch watch;

    private final List<ByteBuffer> events = new ArrayList<>();
    private long bytes;

    /** Creates the watch with {@code open}, which returns null if there are too many watches. */
    WatchPoll(
            Responses responses,
            WatchEventEncoder encoder,
            Exchange exchange,
            boolean previous,
            Function<Watcher, @Nullable Watch> open) {
        this.responses = responses;
        this.encoder = encoder;
        this.exchange = exchange;
        this.previous = previous;
        this.watch = open.apply(this);
    }

    boolean isRefused() {
        return watch == null;
    }

    void start(long millisMax) {
        if (watch != null) {
            exchange.beginLongWait(() -> endWith(Problem.stopping()));
            watch.start(millisMax);
        }
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public boolean wantsPrevious() {
        return previous;
    }

    @Override
    public void changed(WatchEvent change, boolean more) {
        boolean withPrevious =
                previous && bytes < BYTES_WITH_PREVIOUS_MAX && watch != null && !watch.hasCompactedPrevious(change);
        ByteBuffer event = encoder.change(change, false, more, withPrevious);
        events.add(event);
        bytes += event.remaining();
    }

    @Override
    public void progress(long revision) {}

    @Override
    public void settled(long revision) {
        if (!events.isEmpty()) {
            respond(revision);
        }
    }

    @Override
    public void compacted(long oldest) {
        close();
        exchange.response().send(HistoryProblems.watchCompacted(oldest));
    }

    @Override
    public void denied() {
        responses.denied(exchange, responses.node.access().userOf(responses.callers.credential(exchange)) != null);
    }

    @Override
    public void leaderless() {
        if (watch != null && watch.revision() < 0) {
            // Fail only a watch that has not started. A started one keeps waiting, and reports its revision at the
            // timeout.
            timedOut();
        }
    }

    @Override
    public void timedOut() {
        NodeStatus status = responses.node.status();
        endWith(responses.problem(status.leader() == null ? Refusal.NO_LEADER : Refusal.TIMEOUT, status.leader()));
    }

    /** Responds with the watch's events and position, or with {@code problem} if it has no position yet. */
    private void endWith(Problem problem) {
        long deliveredRevision = watch == null ? -1 : watch.revision();
        if (deliveredRevision >= 0) {
            respond(deliveredRevision);
        } else {
            close();
            exchange.response().send(problem);
        }
    }

    private void respond(long deliveredRevision) {
        close();
        byte[] begin = "{\"events\":[".getBytes(StandardCharsets.US_ASCII);
        byte[] end = ("],\"next\":" + (deliveredRevision + 1) + "}\n").getBytes(StandardCharsets.US_ASCII);
        ByteBuffer body = ByteBuffer.allocate(Math.toIntExact(begin.length + bytes + end.length));
        body.put(begin);
        for (int i = 0; i < events.size(); i++) {
            if (i > 0) {
                body.put(body.position() - 1, (byte) ','); // Replaces the newline.
            }
            body.put(events.get(i));
        }
        if (!events.isEmpty()) {
            body.position(body.position() - 1);
        }
        exchange.response().send(200, Headers.JSON, body.put(end).flip());
    }

    private void close() {
        if (watch != null) {
            watch.close();
        }
    }
}
