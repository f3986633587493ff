package io.balsa.port.http.lease;

import io.balsa.kv.Access;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.Credential;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Outcome;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.DelegatingNode;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Delays lease renewals briefly, and combines those of one caller into one log entry. The delay is harmless: clients
 * renew well before expiry, and the shortest TTL is one second. A renewal that the combined entry does not confirm is
 * repeated alone, which yields its error. The entry has the longest timeout of its renewals, and each of them still
 * ends at its own. Owned by one event loop.
 */
public final class RenewalBatcher {
    private static final long INTERVAL_MILLIS = 50;

    /** Authorizing a renewal takes longer with each of the caller's grants, and nothing can interrupt an entry. */
    private static final int GRANTS_MAX = 32;

    private final Timer timer;
    private Map<Sender, Group> pending = new LinkedHashMap<>();

    /** Schedules a task on the event loop. */
    public interface Timer {
        void after(long millis, Runnable task);
    }

    /** What renewals must have in common to share an entry. */
    private record Sender(Credential caller, boolean forwards) {}

    private record Delayed(long lease, WriteRequest request, Consumer<WriteResult> reply) {
        long timeoutMillis() {
            return request.timeoutMillis();
        }
    }

    public RenewalBatcher(Timer timer) {
        this.timer = timer;
    }

    /**
     * Returns a view of {@code target} that delays renewals until the next batch. It passes other writes on immediately,
     * including a renewal with an idempotency key.
     *
     * @param target a node that acts as {@code caller}
     */
    public Node batching(Node target, Credential caller) {
        return new DelegatingNode(target) {
            @Override
            public void write(WriteRequest request, Consumer<WriteResult> reply) {
                try {
                    if (CommandCodec.decode(request.command()) instanceof LeaseCommand.KeepAlive renewal) {
                        Group group = groupOf(new Sender(caller, target.forwards()), target);
                        group.renewals.add(new Delayed(renewal.lease(), request, reply));
                    } else {
                        target.write(request, reply);
                    }
                } catch (MalformedCommandException impossible) {
                    throw new AssertionError("this server encoded it", impossible);
                }
            }
        };
    }

    private Group groupOf(Sender sender, Node target) {
        if (pending.isEmpty()) {
            // All event loops flush at the same instants, so their renewals share an iteration of the Raft loop.
            long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
            timer.after(INTERVAL_MILLIS - Math.floorMod(now, INTERVAL_MILLIS), this::flush);
        }
        return pending.computeIfAbsent(sender, _ -> new Group(sender, target));
    }

    private void flush() {
        Map<Sender, Group> due = pending;
        pending = new LinkedHashMap<>();
        due.values().forEach(Group::submit);
    }

    /** The renewals of one sender in one interval. */
    private final class Group {
        private final Sender sender;
        private final Node node;
        private final List<Delayed> renewals = new ArrayList<>();

        Group(Sender sender, Node node) {
            this.sender = sender;
            this.node = node;
        }

        void submit() {
            // A leader of release 0.10.0 may not have activated the version, and cannot before it has seen every
            // member.
            boolean isActive = node.status().membership().commandVersion() >= CommandVersions.COMBINED_RENEWALS;
            int size = isActive && renewals.size() > 1 && hasFewGrants() ? LeaseCommand.KeepAliveAll.SIZE_MAX : 1;
            for (int from = 0; from < renewals.size(); from += size) {
                List<Delayed> part = renewals.subList(from, Math.min(from + size, renewals.size()));
                if (part.size() == 1) {
                    node.write(part.getFirst().request, part.getFirst().reply);
                } else {
                    new Combined(node, part).submit();
                }
            }
        }

        private boolean hasFewGrants() {
            Access access = node.access();
            if (!access.isAuthEnabled()) {
                return true;
            }
            String user = access.userOf(sender.caller);
            return user != null && access.grantCount(user) <= GRANTS_MAX;
        }
    }

    /** The renewals of one log entry. Its result arrives on any thread. */
    private final class Combined {
        private final Node node;
        private final long startNanos = System.nanoTime();
        /** The renewals without a result: a suffix of the entry's, which are ordered by timeout. Guarded by this. */
        private List<Delayed> open;

        Combined(Node node, List<Delayed> renewals) {
            this.node = node;
            this.open = renewals.stream()
                    .sorted(Comparator.comparingLong(Delayed::timeoutMillis))
                    .toList();
        }

        void submit() {
            LeaseCommand command = new LeaseCommand.KeepAliveAll(
                    open.stream().map(Delayed::lease).toList());
            long longestMillis = open.getLast().timeoutMillis();
            scheduleExpiry();
            node.write(CommandCodec.encode(command), longestMillis, this::complete);
        }

        private synchronized void scheduleExpiry() {
            if (!open.isEmpty()
                    && open.getFirst().timeoutMillis() < open.getLast().timeoutMillis()) {
                long shortestMillis = open.getFirst().timeoutMillis();
                timer.after(leftMillis(open.getFirst()), () -> expire(shortestMillis));
            }
        }

        private void expire(long timeoutMillis) {
            for (Delayed renewal : take(timeoutMillis)) {
                NodeStatus status = node.status();
                renewal.reply.accept(
                        new WriteResult.Unknown(Uncertainty.COMMIT_TIMEOUT, status.leader(), status.term()));
            }
            scheduleExpiry();
        }

        /** Removes and returns the open renewals with at most this timeout. */
        private synchronized List<Delayed> take(long timeoutMillis) {
            List<Delayed> taken = open.stream()
                    .takeWhile(renewal -> renewal.timeoutMillis() <= timeoutMillis)
                    .toList();
            open = List.copyOf(open.subList(taken.size(), open.size()));
            return taken;
        }

        private long leftMillis(Delayed renewal) {
            return Math.max(1, renewal.timeoutMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        }

        private void complete(WriteResult result) {
            List<Delayed> renewals = take(Long.MAX_VALUE);
            if (!(result instanceof WriteResult.Applied applied)) {
                renewals.forEach(renewal -> renewal.reply.accept(result));
                return;
            }
            for (int i = 0; i < renewals.size(); i++) {
                Delayed renewal = renewals.get(i);
                long ttlMillis = applied.outcome() instanceof Outcome.Renewed renewed
                        ? renewed.ttlMillis().get(renewed.ttlMillis().size() - renewals.size() + i)
                        : 0;
                if (ttlMillis > 0) {
                    Outcome granted = new Outcome.Granted(applied.outcome().revision(), renewal.lease, ttlMillis);
                    renewal.reply.accept(new WriteResult.Applied(granted, applied.index(), applied.term()));
                } else {
                    node.write(renewal.request.command(), leftMillis(renewal), renewal.reply);
                }
            }
        }
    }
}
