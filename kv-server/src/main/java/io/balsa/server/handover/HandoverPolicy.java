package io.balsa.server.handover;

import io.balsa.node.NodeStatus;
import io.balsa.raft.NodeId;
import io.balsa.report.elections.Handover;
import io.balsa.report.health.Speed;
import io.balsa.report.health.SpeedMeter;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a leader should transfer leadership: away from itself if a majority of caught-up voters is clearly
 * faster, or else to a healthy voter with a higher priority. Every kind of decision has a {@link Cooldown}, so that
 * leadership cannot flap. The target must reach every member that the leader reaches, so that no server is left without
 * a leader. Deterministic and not thread-safe.
 */
public final class HandoverPolicy {
    private static final long REPORT_AGE_MILLIS_MAX = 3_000;
    private static final long CONTACT_MILLIS_MAX = 1_500;

    /** A voter is caught up if it has what was committed one to two of these intervals ago. */
    private static final long CATCH_UP_MILLIS = 500;

    /** How long a voter must stay caught up and connected before its priority counts. */
    private static final long STABLE_MILLIS = 5_000;

    /** A transfer that has not succeeded after this time has failed. */
    private static final long ATTEMPT_MILLIS = 5_000;

    /**
     * The last report of another server that is ready to serve.
     *
     * @param priority its {@link #offeredPriority}
     * @param reachable the members that have recently responded to it
     * @param requestedAtMillis when the report was requested, so the figures are at least this recent
     */
    public record Peer(NodeId id, Speed speed, int priority, List<NodeId> reachable, long requestedAtMillis) {}

    private final int priority;
    private final Cooldown priorityAttempts = new Cooldown(Duration.ofSeconds(5), Duration.ofMinutes(5));
    private final Cooldown slowAttempts = new Cooldown(Duration.ofSeconds(5), Duration.ofMinutes(5));
    private final Cooldown slowHandovers = new Cooldown(Duration.ofMinutes(1), Duration.ofHours(1));
    private final Cooldown prioritySuspension = new Cooldown(Duration.ofMinutes(1), Duration.ofHours(1));
    private final Map<NodeId, Long> caughtUpSinceMillis = new TreeMap<>();

    /** When a peer's report last lacked a member that this leader reached. Kept for {@link #STABLE_MILLIS}. */
    private final Map<NodeId, Long> linkMissingAtMillis = new TreeMap<>();

    /** The term in which this server leads, or 0. */
    private long term;

    private Handover.@Nullable Reason attempted;
    private long attemptedAtMillis;
    private long lastFastMillis;
    private long requiredIndex;
    private long nextRequiredIndex;
    private long nextRequiredAtMillis;

    public HandoverPolicy(int priority) {
        this.priority = priority;
    }

    /** Returns the priority to report to the leader, which is 0 for some time after this server has lost leadership. */
    public int offeredPriority(long nowMillis) {
        return prioritySuspension.isActive(nowMillis) ? 0 : priority;
    }

    /**
     * Returns the transfer to start, or null. Call it several times a second, in any role.
     *
     * @param isBusy whether the leader's own load may explain its pauses, which would then follow leadership
     */
    public @Nullable Handover decide(long nowMillis, NodeStatus status, Speed own, boolean isBusy, List<Peer> peers) {
        trackTerm(nowMillis, status);
        if (!status.isLeader()) {
            return null;
        }
        trackVoters(nowMillis, status);
        trackLinks(nowMillis, status, peers);
        boolean isSlow = own.isClearlySlowerThan(Speed.FAST) && !(isBusy && own.isDueToPauses());
        if (!isSlow) {
            lastFastMillis = nowMillis;
        }
        if (attempted != null && nowMillis - attemptedAtMillis < ATTEMPT_MILLIS) {
            return null;
        }
        List<Peer> voters = peers.stream()
                .filter(peer -> caughtUpSinceMillis.containsKey(peer.id()))
                .filter(peer -> nowMillis - peer.requestedAtMillis() <= REPORT_AGE_MILLIS_MAX)
                .toList();
        Handover handover = !isSlow || slowAttempts.isActive(nowMillis) || slowHandovers.isActive(nowMillis)
                ? null
                : toFaster(own, voters, status);
        if (handover == null && !priorityAttempts.isActive(nowMillis)) {
            handover = toPreferred(nowMillis, own, voters);
        }
        attempted = handover == null ? null : handover.reason();
        if (handover != null) {
            attemptedAtMillis = nowMillis;
            (attempted == Handover.Reason.PRIORITY ? priorityAttempts : slowAttempts).start(nowMillis);
        }
        return handover;
    }

    private void trackTerm(long nowMillis, NodeStatus status) {
        long leadsIn = status.isLeader() ? status.term() : 0;
        if (leadsIn == term) {
            return;
        }
        if (term != 0 && attempted != Handover.Reason.PRIORITY) {
            prioritySuspension.start(nowMillis);
            if (attempted != null) {
                slowHandovers.start(nowMillis);
            }
        }

        term = leadsIn;
        attempted = null;
        lastFastMillis = nowMillis;
        caughtUpSinceMillis.clear();
        nextRequiredIndex = status.log().lastIndex();
        nextRequiredAtMillis = nowMillis;
    }

    private void trackVoters(long nowMillis, NodeStatus status) {
        if (nowMillis >= nextRequiredAtMillis) {
            requiredIndex = nextRequiredIndex;
            nextRequiredIndex = status.log().commitIndex();
            nextRequiredAtMillis = nowMillis + CATCH_UP_MILLIS;
        }
        caughtUpSinceMillis.keySet().retainAll(status.membership().voters());
        for (NodeStatus.Member member : status.members()) {
            if (status.membership().isVoter(member.id())
                    && member.matchIndex() >= requiredIndex
                    && member.sinceContactMillis() <= CONTACT_MILLIS_MAX) {
                caughtUpSinceMillis.putIfAbsent(member.id(), nowMillis);
            } else {
                caughtUpSinceMillis.remove(member.id());
            }
        }
    }

    private void trackLinks(long nowMillis, NodeStatus status, List<Peer> peers) {
        linkMissingAtMillis.values().removeIf(atMillis -> nowMillis - atMillis >= STABLE_MILLIS);
        for (Peer peer : peers) {
            if (!reachesAllFollowers(peer, status)) {
                linkMissingAtMillis.put(peer.id(), nowMillis);
            }
        }
    }

    /** Ignores the link to the leader, which replication proves. A slow leader may respond too late to be listed. */
    private static boolean reachesAllFollowers(Peer peer, NodeStatus leader) {
        return leader.members().stream()
                .filter(member -> member.sinceContactMillis() <= CONTACT_MILLIS_MAX)
                .map(NodeStatus.Member::id)
                .filter(id -> !id.equals(leader.id()) && !id.equals(peer.id()))
                .allMatch(peer.reachable()::contains);
    }

    /**
     * Only reports from about the time that the leader was found slow count, or later ones, because all servers may have
     * slowed down together.
     */
    private @Nullable Handover toFaster(Speed own, List<Peer> voters, NodeStatus status) {
        List<Peer> faster = voters.stream()
                .filter(peer -> peer.requestedAtMillis() > lastFastMillis - SpeedMeter.PERIOD_MILLIS)
                .filter(peer -> own.isClearlySlowerThan(peer.speed()))
                .toList();
        Peer target = best(faster.stream()
                .filter(peer -> reachesAllFollowers(peer, status))
                .toList());
        if (target == null || faster.size() < status.membership().majority()) {
            return null;
        }
        return own.isDueToPauses()
                ? new Handover(
                        target.id(),
                        Handover.Reason.PAUSES,
                        own.pauseMillis(),
                        target.speed().pauseMillis())
                : new Handover(
                        target.id(),
                        Handover.Reason.SLOW_DISK,
                        own.flushMillis(),
                        target.speed().flushMillis());
    }

    private @Nullable Handover toPreferred(long nowMillis, Speed own, List<Peer> voters) {
        Peer target = best(voters.stream()
                .filter(peer -> peer.priority() > priority)
                .filter(peer -> !linkMissingAtMillis.containsKey(peer.id()))
                .filter(peer -> nowMillis - caughtUpSinceMillis.getOrDefault(peer.id(), nowMillis) >= STABLE_MILLIS)
                .toList());
        return target != null && (target.speed().isFast() || target.speed().delayMillis() <= own.sustainedMillis())
                ? new Handover(target.id(), Handover.Reason.PRIORITY, priority, target.priority())
                : null;
    }

    /** Picks a target: health comes first, then priority, then the shorter delay. */
    private static @Nullable Peer best(List<Peer> peers) {
        return peers.stream()
                .max(Comparator.comparing((Peer target) -> target.speed().isFast())
                        .thenComparingInt(Peer::priority)
                        .thenComparingLong(target -> -target.speed().delayMillis()))
                .orElse(null);
    }
}
