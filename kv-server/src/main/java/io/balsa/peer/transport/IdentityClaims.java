package io.balsa.peer.transport;

import io.balsa.base.logging.QuietLog;
import io.balsa.raft.Member;
import io.balsa.raft.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets only one process at a time act as each peer. Two copies of a data directory could vote twice in one term.
 *
 * <p>While one process is connected and responsive, a second one with the same server ID is rejected. The exception is
 * a second process whose data directory and address match the membership better. All members therefore choose the same
 * process, regardless of which one connects first.
 *
 * <p>The rejection is provisional at first, because the first process may have died without closing its connection.
 * Once both are proven to be running, the second is reported as a duplicate. If it runs on a copy of the data
 * directory, that copy is now outdated, so it stays rejected even after the first process stops.
 *
 * <p>Owned by the event loop, except for {@link #duplicates}.
 */
final class IdentityClaims {
    /**
     * This many pings prove that a process is still alive. It sends each one only after the previous pong, so they
     * cannot all have been in flight when it died.
     */
    private static final int PINGS_AS_PROOF = 3;

    /** A rejected process reconnects about once a second. After this long without an attempt, it counts as stopped. */
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int REJECTED_PROCESSES_MAX = 64;

    private final Function<NodeId, @Nullable Member> members;
    private final Function<NodeId, @Nullable Hello> responders;
    private final QuietLog log;

    /** The rejected processes, least recently seen first. Guarded by this. */
    private final Map<String, RejectedProcess> rejectedProcesses = new LinkedHashMap<>(16, 0.75f, true);

    private static final class RejectedProcess {
        @Nullable
        AcceptedConnection holder;
        /**
         * The number of pings that the accepted process had sent on {@link #holder} when the other process was first
         * rejected. If this number keeps rising, both processes are running at the same time.
         */
        long pings;

        long seenAtNanos;

        @Nullable
        Duplicate proven;

        boolean isExpired() {
            return System.nanoTime() - seenAtNanos > EXPIRY_NANOS;
        }
    }

    /**
     * @param responders returns the hello that a peer sent on this server's outbound connection, or null if there is no
     *     such connection
     */
    IdentityClaims(
            Function<NodeId, @Nullable Member> members, Function<NodeId, @Nullable Hello> responders, QuietLog log) {
        this.members = members;
        this.responders = responders;
        this.log = log;
    }

    /**
     * Checks a process that has connected to this server.
     *
     * @param host the source address of its connection
     * @param holder the established connection with the same server ID, if any
     * @return the reason for rejecting the process, or null if it is accepted
     */
    synchronized @Nullable String checkDialler(Hello claim, String host, @Nullable AcceptedConnection holder) {
        RejectedProcess known = rejectedProcesses.get(key(claim));
        if (known != null && known.proven != null && known.proven.isCopy()) {
            known.seenAtNanos = System.nanoTime();
            return report(known.proven);
        }
        Hello responder = responders.apply(claim.from());
        Hello held = otherLiveProcess(holder, claim);
        if (holder != null && held != null && rank(held, responder) >= rank(claim, responder)) {
            return reject(claim, host, holder, held);
        }
        if (responder != null && rank(responder, responder) > rank(claim, responder)) {
            return inUse(responder);
        }
        rejectedProcesses.remove(key(claim));
        return null;
    }

    /** Checks a process that this server has dialled. Returns why it is rejected, or null. */
    synchronized @Nullable String checkResponder(Hello response, @Nullable AcceptedConnection holder) {
        RejectedProcess known = rejectedProcesses.get(key(response));
        if (known != null && known.proven != null && known.proven.isCopy()) {
            return reason(known.proven);
        }
        Hello held = otherLiveProcess(holder, response);
        return held != null && rank(held, response) > rank(response, response) ? inUse(held) : null;
    }

    /**
     * Returns the running processes that are rejected because another process has the same server ID. A process is
     * included only once both are known to have run at the same time, which rules out a restart. Thread-safe.
     */
    synchronized List<Duplicate> duplicates() {
        return rejectedProcesses.values().stream()
                .filter(rival -> !rival.isExpired())
                .<Duplicate>mapMulti((rival, out) -> {
                    if (rival.proven != null) {
                        out.accept(rival.proven);
                    }
                })
                .toList();
    }

    private static @Nullable Hello otherLiveProcess(@Nullable AcceptedConnection holder, Hello hello) {
        Hello held = holder == null || !holder.isResponsive() ? null : holder.hello();
        return held == null || held.isSameProcess(hello) ? null : held;
    }

    /**
     * Scores how well a process matches the membership. The data directory weighs most, then the address, then whether
     * the process responded on this server's outbound connection.
     */
    private int rank(Hello hello, @Nullable Hello responder) {
        Member member = members.apply(hello.from());
        boolean hasDirectory = member != null && member.directoryId().equals(hello.dataDirectoryId());
        boolean hasAddress = member != null && member.address().equals(hello.raftAddress());
        boolean responds = responder != null && responder.isSameProcess(hello);
        return (hasDirectory ? 4 : 0) + (hasAddress ? 2 : 0) + (responds ? 1 : 0);
    }

    private String reject(Hello claim, String host, AcceptedConnection holder, Hello held) {
        RejectedProcess rival = rejectedProcesses.computeIfAbsent(key(claim), process -> new RejectedProcess());
        if (rejectedProcesses.size() > REJECTED_PROCESSES_MAX) {
            rejectedProcesses.remove(rejectedProcesses.keySet().iterator().next());
        }
        rival.seenAtNanos = System.nanoTime();
        if (rival.holder != holder) {
            rival.holder = holder;
            rival.pings = holder.pings();
        }
        if (holder.pings() - rival.pings < PINGS_AS_PROOF) {
            return inUse(held);
        }
        Duplicate proven = new Duplicate(
                claim.from(),
                location(claim, host),
                location(held, holder.host()),
                claim.dataDirectoryId().equals(held.dataDirectoryId()));
        rival.proven = proven;
        return report(proven);
    }

    private String report(Duplicate duplicate) {
        String reason = reason(duplicate);
        log.warn("duplicate " + duplicate.id(), reason);
        return reason;
    }

    private static String reason(Duplicate duplicate) {
        return "two processes run as " + duplicate.id()
                + (duplicate.isCopy() ? " with copies of one data directory" : "") + ": " + duplicate.accepted()
                + " and " + duplicate.rejected() + "; the second is rejected and must be stopped";
    }

    private static String inUse(Hello held) {
        return "another process is still connected as " + held.from() + ", with the address " + held.raftAddress();
    }

    /** Describes where a process runs. Adds the source host, because cloned machines may advertise the same address. */
    private static String location(Hello hello, String host) {
        return hello.raftAddress().startsWith(host + ":")
                ? hello.raftAddress()
                : hello.raftAddress() + " (connecting from " + host + ")";
    }

    private static String key(Hello hello) {
        return hello.from() + " " + hello.processId();
    }
}
