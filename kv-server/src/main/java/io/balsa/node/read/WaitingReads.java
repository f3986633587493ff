package io.balsa.node.read;

import io.balsa.kv.Query;
import io.balsa.node.Consistency;
import io.balsa.node.Observer;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.raft.Raft;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tracks linearizable reads until their read index is confirmed and applied. Lease reads get their read index
 * immediately while the lease is valid. All other reads of one loop iteration share one ReadIndex request.
 *
 * <p>If the response is late or the leader changes, the request is retried with a new ID. A response to any attempt is
 * valid, because the reads arrived before the first one. If only the last attempt counted, a network or disk slower
 * than the retry interval would starve all reads. Used only by the Raft thread.
 */
public final class WaitingReads {
    record Read(Query query, long startedAtNanos, long deadlineTick, Consumer<ReadResult> reply) {}

    private static final class Batch {
        final List<Read> reads;
        final Consistency consistency;
        final List<Long> ids = new ArrayList<>(1);
        long requestedTick;
        long readIndex = -1;

        Batch(List<Read> reads, Consistency consistency) {
            this.reads = reads;
            this.consistency = consistency;
        }

        boolean confirmed() {
            return readIndex >= 0;
        }
    }

    private final Raft raft;
    private final ReadyReads ready;
    private final Observer observer;
    private final int retryTicks;
    private final List<Batch> batches = new ArrayList<>();
    private List<Read> incoming = new ArrayList<>();
    private List<Read> incomingByLease = new ArrayList<>();
    private long nextId;

    /**
     * Creates an empty queue.
     *
     * @param ready receives each read once the state is recent enough for it
     * @param firstId the first request ID; the IDs must not overlap with those of another run of this server
     */
    public WaitingReads(Raft raft, ReadyReads ready, Observer observer, int retryTicks, long firstId) {
        this.raft = raft;
        this.ready = ready;
        this.observer = observer;
        this.retryTicks = retryTicks;
        this.nextId = firstId;
    }

    public int size() {
        int size = ready.size() + incoming.size() + incomingByLease.size();
        for (Batch batch : batches) {
            size += batch.reads.size();
        }
        return size;
    }

    public void add(
            Query query, Consistency consistency, long nowNanos, long deadlineTick, Consumer<ReadResult> reply) {
        Read read = new Read(query, nowNanos, deadlineTick, reply);
        switch (consistency) {
            case STALE -> ready.add(read, consistency, 0, nowNanos);
            case LEASE -> incomingByLease.add(read);
            case LINEARIZABLE -> incoming.add(read);
        }
    }

    /**
     * Requests a read index for new reads and retries overdue requests. Called once per loop iteration, before
     * takeReady.
     */
    public void requestReadIndex(long tick, boolean leaderFound) {
        for (Batch batch : batches) {
            if (!batch.confirmed() && (leaderFound || tick - batch.requestedTick >= retryTicks)) {
                requestReadIndex(batch, tick);
            }
        }
        readByLease();
        if (!incoming.isEmpty()) {
            Batch batch = new Batch(incoming, Consistency.LINEARIZABLE);
            incoming = new ArrayList<>();
            batches.add(batch);
            requestReadIndex(batch, tick);
        }
    }

    private void readByLease() {
        if (incomingByLease.isEmpty()) {
            return;
        }
        long readIndex = raft.readLeases().readIndex();
        if (readIndex < 0) {
            incoming.addAll(incomingByLease);
        } else {
            Batch batch = new Batch(incomingByLease, Consistency.LEASE);
            batch.readIndex = readIndex;
            batches.add(batch);
        }
        incomingByLease = new ArrayList<>();
    }

    private void requestReadIndex(Batch batch, long tick) {
        long id = nextId++;
        batch.ids.add(id);
        batch.requestedTick = tick;
        raft.readIndex(id); // Without a leader, this has no effect and is retried later.
    }

    public void confirmed(long id, long readIndex) {
        for (Batch batch : batches) {
            if (!batch.confirmed() && batch.ids.contains(id)) {
                batch.readIndex = readIndex;
            }
        }
    }

    public void serve(long lastApplied, long nowNanos) {
        ready.serveQueued(nowNanos);
        Iterator<Batch> iterator = batches.iterator();
        while (iterator.hasNext()) {
            Batch batch = iterator.next();
            if (batch.confirmed() && batch.readIndex <= lastApplied) {
                iterator.remove();
                for (Read read : batch.reads) {
                    ready.add(read, batch.consistency, batch.readIndex, nowNanos);
                }
            }
        }
    }

    public void expire(long tick) {
        reject(read -> read.deadlineTick() <= tick, raft.leader() == null ? Refusal.NO_LEADER : Refusal.TIMEOUT);
        ready.removeIf(rejecting(read -> read.deadlineTick() <= tick, Refusal.BUSY));
    }

    public void stop() {
        incoming.addAll(incomingByLease);
        incomingByLease = new ArrayList<>();
        batches.add(new Batch(incoming, Consistency.LINEARIZABLE));
        incoming = new ArrayList<>();
        reject(read -> true, Refusal.STOPPING);
        ready.removeIf(rejecting(read -> true, Refusal.STOPPING));
    }

    private void reject(Predicate<Read> which, Refusal reason) {
        for (Batch batch : batches) {
            batch.reads.removeIf(rejecting(which, reason));
        }
        batches.removeIf(batch -> batch.reads.isEmpty());
    }

    /** Returns a predicate that sends a rejection to each read that matches {@code which}. */
    private Predicate<Read> rejecting(Predicate<Read> which, Refusal reason) {
        return read -> {
            if (!which.test(read)) {
                return false;
            }
            observer.readRefused(reason);
            read.reply().accept(new ReadResult.Refused(reason, raft.leader(), raft.currentTerm()));
            return true;
        };
    }
}
