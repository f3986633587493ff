package io.balsa.peer.forward;

import io.balsa.node.NodeStatus;
import io.balsa.node.PeerLink;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The follower's end of one connection to a leader. A request that is still queued is certainly not applied; one that was sent has an
 * unknown outcome until its result arrives. Owned by the Raft thread.
 */
final class Session {
    /** The extra time for a result to arrive after the timeout, which the leader enforces. */
    private static final long GRACE_MILLIS = 1_000;
    /** How long to wait for results from a deposed leader. If it is still running, it reports them sooner. */
    private static final int DEPOSED_TICKS_MAX = 50;

    private static final int EXPIRE_TICKS = 10;

    private final Forwarder forwarder;
    private final NodeId peer;
    private final PeerLink link;
    private final FrameBuilder requests;

    private final Lane urgent = new Lane();
    private final Lane small = new Lane();
    private final Lane large = new Lane();

    /** Requests that were sent and have no result yet. */
    private final Map<Long, Lane.Entry> inFlight = new HashMap<>();
    /**
     * Sent requests whose callers were already told that the outcome is unknown. They still count as in flight, because
     * the leader may still hold them.
     */
    private final Map<Long, Lane.Entry> abandoned = new HashMap<>();

    private long lastId;
    private long ticks;
    private long deposedTicks;

    Session(Forwarder forwarder, NodeId peer, PeerLink link) {
        this.forwarder = forwarder;
        this.peer = peer;
        this.link = link;
        this.requests = new FrameBuilder(link::send);
        link.onResults(this::receive);
    }

    void add(Call<?> call) {
        deposedTicks = 0;
        // A call is rejected if it is still queued after half of its timeout. A lock wait may have a timeout of zero,
        // so it may instead stay queued for a grace period after its deadline.
        long expiryMillis = call.kind == Call.LOCK_WAIT ? -GRACE_MILLIS : call.remainingMillis() / 2;
        Lane.Entry entry = new Lane.Entry(
                call, FrameBuilder.REQUEST_HEAD_BYTES + call.body().remaining(), call.cost(), expiryMillis);
        if (!laneOf(entry).offer(entry)) {
            call.reject(Refusal.BUSY, forwarder.node.status());
        }
    }

    private Lane laneOf(Lane.Entry entry) {
        return switch (entry.cost().traffic()) {
            case URGENT -> urgent;
            case SMALL -> small;
            case LARGE -> large;
        };
    }

    /** Sends queued requests, as far as the limits on bytes in flight allow. */
    void flush() {
        send(urgent);
        send(small);
        if (forwarder.hasResultMemory.getAsBoolean()) {
            send(large);
        }
        requests.flush();
    }

    private void send(Lane lane) {
        Lane.Entry entry;
        while (link.state() == PeerLink.State.OPEN && link.isWritable() && (entry = lane.poll()) != null) {
            Call<?> call = entry.call();
            long id = ++lastId;
            int millis = Math.clamp(call.remainingMillis(), 1, Integer.MAX_VALUE);
            inFlight.put(id, entry);
            ByteBuffer body = call.body().duplicate();
            requests.reserve(entry.requestBytes())
                    .putLong(id)
                    .put(call.kind)
                    .putLong(call.argument())
                    .putInt(millis)
                    .putInt(body.remaining())
                    .put(body);
        }
    }

    private void receive(ByteBuffer frame) {
        while (frame.hasRemaining()) {
            finish(frame.getLong(), FrameBuilder.readBody(frame));
        }
        flush();
    }

    private void finish(long id, byte[] result) {
        Lane.Entry awaited = inFlight.remove(id);
        Lane.Entry entry = awaited == null ? abandoned.remove(id) : awaited;
        if (entry != null) {
            laneOf(entry).release(entry);
        }
        if (awaited != null) {
            deliver(awaited.call(), result);
        }
    }

    private <R> void deliver(Call<R> call, byte[] bytes) {
        R result;
        try {
            result = call.decode(bytes);
        } catch (IllegalArgumentException unknownFormat) {
            result = null;
        }
        if (result == null) {
            call.lost(Uncertainty.LEADER_CHANGED, forwarder.node.status());
            return;
        }
        Refusal refusal = call.refusal(result);
        if (refusal == Refusal.NOT_LEADER || refusal == Refusal.NO_LEADER || refusal == Refusal.STOPPING) {
            forwarder.retry(call);
        } else if (call.isInterrupted(result) && call.isRepeatable()) {
            forwarder.repeat(call);
        } else {
            call.received(result, forwarder.node);
        }
    }

    /** Handles timeouts and leader changes. Returns false once the connection is lost and all requests are dealt with. */
    boolean tick(NodeStatus status) {
        if (link.state() == PeerLink.State.CLOSED) {
            close(Uncertainty.LEADER_CHANGED, status);
            return false;
        }
        boolean peerIsLeader = peer.equals(status.leader());
        deposedTicks = peerIsLeader || status.leader() == null ? 0 : deposedTicks + 1;
        if (!peerIsLeader) {
            unqueue(entry -> true, forwarder::retry);
        }
        if (++ticks % EXPIRE_TICKS == 0) {
            unqueue(
                    entry -> entry.call().remainingMillis() < entry.expiryMillis(),
                    call -> call.reject(Refusal.BUSY, status));
            abandon(call -> call.remainingMillis() < -GRACE_MILLIS, Uncertainty.COMMIT_TIMEOUT, status);
        }
        if (deposedTicks >= DEPOSED_TICKS_MAX) {
            abandon(call -> true, Uncertainty.LEADER_CHANGED, status);
        } else if (deposedTicks == 1) {
            abandon(Call::isRepeatable, Uncertainty.LEADER_CHANGED, status);
        }
        flush();
        return true;
    }

    void close(Uncertainty reason, NodeStatus status) {
        unqueue(entry -> true, forwarder::retry);
        abandon(call -> true, reason, status);
    }

    private void unqueue(Predicate<Lane.Entry> which, Consumer<Call<?>> to) {
        urgent.remove(which, to);
        small.remove(which, to);
        large.remove(which, to);
    }

    private void abandon(Predicate<Call<?>> which, Uncertainty reason, NodeStatus status) {
        inFlight.entrySet().removeIf(sent -> {
            Call<?> call = sent.getValue().call();
            if (!which.test(call)) {
                return false;
            }
            abandoned.put(sent.getKey(), sent.getValue());
            if (reason == Uncertainty.LEADER_CHANGED && call.isRepeatable()) {
                forwarder.repeat(call);
            } else {
                call.lost(reason, status);
            }
            return true;
        });
    }

    boolean isIdle() {
        return inFlight.isEmpty() && urgent.isEmpty() && small.isEmpty() && large.isEmpty();
    }
}
