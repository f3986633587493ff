package io.balsa.client.internal.routing;

import io.balsa.client.ServerStatus;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.ServerReport;
import io.balsa.client.internal.protocol.Topology;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the known servers and selects one for each request. Thread-safe.
 *
 * <p>Writes and lease reads go to the leader if it is known. Other requests go to one preferred server, which is chosen
 * at random to spread clients and kept until it fails or is slow; round-robin would keep hitting a dead server.
 * Members that {@link MemberDiscovery} has reached, and targets of redirects, are used when the others fail.
 * The configured endpoints are never dropped.
 *
 * <p>Background work has a <em>home</em>, which is also chosen at random, and forwards to the leader. It changes only when
 * another server has done work that it has failed to do, so neither an election nor an outage moves it.
 *
 * <p>Each endpoint has a {@linkplain EndpointStatus.State state}, which only {@link #recordResponse} and
 * {@link #recordFailure} change. The route is separate from it, because a server that responds may still be unable to
 * serve a request: {@link #setLeader}, {@link #routeAround} and {@link #avoid} change the route.
 *
 * <p>While the leader itself cannot be reached, the endpoint that forwards to it counts as the leader.
 */
public final class Endpoints {
    private static final int LEARNT_MAX = 16;
    /** A server that responded within this time is assumed to be running. */
    private static final long ALIVE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long AVOID_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final int configured;
    private final boolean learns;
    private final boolean followsReplacement;
    private final LongSupplier nanoTime;
    /** Has no entry for an endpoint of which nothing is known. */
    private final Map<Endpoint, EndpointStatus> statuses = new ConcurrentHashMap<>();

    private final RetryBudget budget;

    /** Gives each client its own order of servers, so that those of a failed home spread over the others. */
    private final long salt = ThreadLocalRandom.current().nextLong();

    /** When the newest request that has had a response was sent. */
    private volatile long answeredSentAtNanos;

    private volatile BiConsumer<Cluster, Topology> topologyListener = (_, _) -> {};
    private final AtomicLong newestRevision = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();

    private final Set<Endpoint> recentLeaders = ConcurrentHashMap.newKeySet();

    private volatile Consumer<Endpoint> leftBehindListener = endpoint -> {};
    private volatile Consumer<Endpoint> verifier = endpoint -> {};
    private volatile UnaryOperator<String> otherClusterListener = uuid -> "";
    private volatile Cluster cluster = new Cluster(this, "");

    // Guarded by this.
    /** The configured endpoints, followed by the learned ones in order of discovery. */
    private final List<Endpoint> known;

    private int preferred;
    private Endpoint home;
    /** The leader's URL as a follower last reported it, and its parsed form. */
    private String advertisedUrl = "";

    private @Nullable Endpoint advertised;
    /** The presumed leader, or null. Also read without the lock. */
    private volatile @Nullable Endpoint leader;

    public Endpoints(List<Endpoint> configured, boolean learns, boolean followsReplacement, LongSupplier nanoTime) {
        this.known = new ArrayList<>(configured.stream().distinct().toList());
        this.configured = known.size();
        this.learns = learns;
        this.followsReplacement = followsReplacement;
        this.nanoTime = nanoTime;
        this.preferred = ThreadLocalRandom.current().nextInt(known.size());
        this.home = known.get(preferred);
        this.budget = new RetryBudget(nanoTime);
        this.answeredSentAtNanos = nanoTime.getAsLong();
    }

    /** Returns an instance with a single endpoint, which never learns others. */
    public static Endpoints only(Endpoint endpoint) {
        return new Endpoints(List.of(endpoint), false, false, System::nanoTime);
    }

    /** Returns the cluster that new requests must expect. */
    public Cluster cluster() {
        return cluster;
    }

    public RetryBudget budget() {
        return budget;
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    synchronized boolean isConfigured(Endpoint endpoint) {
        return known.subList(0, configured).contains(endpoint);
    }

    /** Sets the listener that gets another cluster's UUID from a configured endpoint, and returns why it is not used. */
    public void onOtherCluster(UnaryOperator<String> listener) {
        otherClusterListener = listener;
    }

    String metOtherCluster(String uuid) {
        return otherClusterListener.apply(uuid);
    }

    /** Switches to another cluster, and forgets what was learned about the previous one. */
    synchronized void replaceCluster(String uuid) {
        cluster.markReplaced();
        retain(Set.of());
        leader = null;
        statuses.values().forEach(status -> status.recordTerm(EndpointStatus.NO_TERM));
        recentLeaders.clear();
        newestRevision.set(0);
        cluster = new Cluster(this, uuid);
    }

    /** Returns the server to try next, or null if all are in {@code tried}. */
    public synchronized @Nullable Endpoint choose(boolean wantsLeader, Set<Endpoint> tried) {
        if (wantsLeader && leader != null && !tried.contains(leader)) {
            return leader;
        }
        for (int i = 0; i < known.size(); i++) {
            Endpoint candidate = known.get((preferred + i) % known.size());
            if (!tried.contains(candidate)) {
                return candidate;
            }
        }
        return lastResort(tried);
    }

    /** Returns the leader that a follower has named, even though its address has not been verified. */
    private synchronized @Nullable Endpoint lastResort(Set<Endpoint> tried) {
        return advertised == null
                        || tried.contains(advertised)
                        || stateOf(advertised).hasFailed()
                ? null
                : advertised;
    }

    /** Like {@link #choose}, for background work. Servers that have just failed come last. */
    public synchronized @Nullable Endpoint chooseHome(Set<Endpoint> tried) {
        if (!tried.contains(home) && !hasJustFailed(home)) {
            return home;
        }
        return known.stream()
                .filter(server -> !tried.contains(server))
                .min(Comparator.comparing(this::hasJustFailed)
                        .thenComparing(server -> !server.equals(home))
                        .thenComparingLong(server -> new SplittableRandom(salt + server.hashCode()).nextLong()))
                .orElseGet(() -> lastResort(tried));
    }

    /** Like {@link #chooseHome}, for a long poll. A leader that has just responded comes first, because it is fastest. */
    public @Nullable Endpoint chooseForWait(Set<Endpoint> tried) {
        Endpoint presumed = leader;
        return presumed != null && !tried.contains(presumed) && showsLife(presumed, ALIVE_NANOS_MAX)
                ? presumed
                : chooseHome(tried);
    }

    /** Makes a server that has done background work the home. */
    public synchronized void settleAt(Endpoint endpoint) {
        if (!endpoint.equals(home) && known.contains(endpoint)) {
            home = endpoint;
        }
    }

    /** Moves the home away from this server, unless all others have failed. */
    public synchronized void leaveHome(Endpoint endpoint) {
        Endpoint next = endpoint.equals(home) ? chooseHome(Set.of(endpoint)) : null;
        if (next != null && !hasJustFailed(next)) {
            settleAt(next);
        }
    }

    public synchronized void setLeader(Endpoint endpoint) {
        if (!endpoint.equals(leader) && mayUse(endpoint)) {
            leader = endpoint;
            recentLeaders.add(endpoint);
            add(endpoint);
        }
    }

    /** Sets the leader that a response of {@code source} names, unless that is a late one from an earlier term. */
    public void leaderReportedBy(Endpoint source, Endpoint named) {
        if (!named.equals(leader) && !isBehind(source)) {
            setLeader(named);
        }
    }

    /** Like {@link #leaderReportedBy}, for news that no call needs yet. It therefore causes no probe of an unusable leader. */
    public synchronized void leaderAnnouncedBy(Endpoint source, String leaderUrl) {
        Endpoint named = leader != null && leader.url().equals(leaderUrl) ? leader : Endpoint.ofLocation(leaderUrl);
        if (named != null && isUsable(named)) {
            leaderReportedBy(source, named);
        } else if (leader != null && isBehind(leader) && wasLeader(leader)) {
            leader = null;
        }
    }

    /** Returns whether the endpoint has been taken for the leader, and has reported no other term since. */
    public boolean wasLeader(Endpoint endpoint) {
        return recentLeaders.contains(endpoint);
    }

    /** Sets the listener for a server that seems to have missed an election. It must not block. */
    public void onLeftBehind(Consumer<Endpoint> listener) {
        leftBehindListener = listener;
    }

    /** Prefers another server to this one, and tells the listener, if it has not reported the latest term. */
    public void leaveIfBehind(Endpoint endpoint) {
        if (isOutdated(termAt(endpoint)) && preferOtherThan(endpoint)) {
            leftBehindListener.accept(endpoint);
        }
    }

    /** Returns whether another server has reported a later term than the endpoint did last. */
    public boolean isBehind(Endpoint endpoint) {
        long term = termAt(endpoint);
        return term >= 0 && isOutdated(term);
    }

    /** Returns whether the discovery setting allows this client to connect to the endpoint. */
    synchronized boolean mayUse(Endpoint endpoint) {
        return learns || known.contains(endpoint);
    }

    public boolean followsReplacement() {
        return followsReplacement;
    }

    public boolean learns() {
        return learns;
    }

    public synchronized void add(Endpoint endpoint) {
        if (!known.contains(endpoint)) {
            if (known.size() == configured + LEARNT_MAX) {
                remove(known.get(configured));
            }
            known.add(endpoint);
        }
    }

    private synchronized void remove(Endpoint endpoint) {
        int index = known.indexOf(endpoint);
        if (index >= configured) {
            known.remove(index);
            recentLeaders.remove(endpoint);
            preferred = (preferred > index ? preferred - 1 : preferred) % known.size();
            leader = endpoint.equals(leader) ? null : leader;
            home = endpoint.equals(home) ? known.get(preferred) : home;
        }
    }

    /** Removes the discovered endpoints that are no longer cluster members. */
    public synchronized void retain(Set<Endpoint> members) {
        all().stream().filter(endpoint -> !members.contains(endpoint)).forEach(this::remove);
        if (advertised != null && !members.contains(advertised)) {
            advertised = null;
            advertisedUrl = "";
        }
        statuses.keySet().removeIf(endpoint -> !members.contains(endpoint) && !known.contains(endpoint));
    }

    private EndpointStatus.State stateOf(Endpoint endpoint) {
        EndpointStatus status = statuses.get(endpoint);
        return status == null ? EndpointStatus.State.UNTRIED : status.state();
    }

    /** Returns the endpoint's status for an update. Looks it up first, because {@code computeIfAbsent} may lock. */
    private EndpointStatus statusOf(Endpoint endpoint) {
        EndpointStatus status = statuses.get(endpoint);
        return status != null ? status : statuses.computeIfAbsent(endpoint, absent -> new EndpointStatus());
    }

    /** Returns whether the endpoint is known and has not failed since its last response. */
    public synchronized boolean isUsable(Endpoint endpoint) {
        return known.contains(endpoint) && !stateOf(endpoint).hasFailed();
    }

    /** Sets the listener for a server that the client would use if it were {@link #isUsable usable}. It must not block. */
    public void onUnverified(Consumer<Endpoint> listener) {
        verifier = listener;
    }

    /**
     * Records that {@code follower} forwarded a request. Later writes go directly to the leader if its address is
     * usable, and otherwise through the follower again.
     */
    void forwardedBy(Endpoint follower, String leaderUrl) {
        Endpoint named;
        synchronized (this) {
            if (!leaderUrl.equals(advertisedUrl)) {
                Endpoint parsed = Endpoint.ofLocation(leaderUrl);
                advertisedUrl = leaderUrl;
                advertised = parsed != null && mayUse(parsed) ? parsed : null;
            }
            named = advertised;
            if (named != null && isUsable(named)) {
                leaderReportedBy(follower, named);
                return;
            }
            leaderReportedBy(follower, follower);
        }
        if (named != null) {
            verifier.accept(named);
        }
    }

    /** Sets the listener for the leader and the members in a status. */
    public void onTopology(BiConsumer<Cluster, Topology> listener) {
        topologyListener = listener;
    }

    /** Records a failed or unanswered request, and drops a discovered endpoint that has never responded. */
    public void recordFailure(Endpoint endpoint) {
        if (statusOf(endpoint).recordFailure(nanoTime.getAsLong()) == EndpointStatus.State.UNREACHED) {
            remove(endpoint);
        }
    }

    /**
     * Returns whether to try an endpoint that a server has named. An unknown endpoint qualifies only if discovery is on
     * and it has not failed recently, because it may be on an unreachable network.
     */
    public synchronized boolean isWorthTrying(Endpoint endpoint) {
        return known.contains(endpoint) || (learns && !hasJustFailed(endpoint));
    }

    boolean hasJustFailed(Endpoint endpoint) {
        EndpointStatus status = statuses.get(endpoint);
        return status != null && status.nanosSinceFailure(nanoTime.getAsLong()) <= AVOID_NANOS;
    }

    public void recordTerm(Endpoint endpoint, long term) {
        if (term < 0 || term == termAt(endpoint)) {
            return;
        }
        if (termAt(endpoint) != EndpointStatus.NO_TERM && cluster.features().mayBeProxy(endpoint)) {
            failures.incrementAndGet(); // Other connections to this address may lead to a leader that hangs.
        }
        statusOf(endpoint).recordTerm(term);
        if (!endpoint.equals(leader)) {
            recentLeaders.remove(endpoint);
        }
        recentLeaders.stream().filter(this::isBehind).forEach(this::leaveIfBehind);
    }

    /** Returns the Raft term in the endpoint's last response, or -1 if unknown. */
    public long termAt(Endpoint endpoint) {
        EndpointStatus status = statuses.get(endpoint);
        return status == null ? EndpointStatus.NO_TERM : status.term();
    }

    /**
     * Returns whether a usable server has reported a later term. Only each server's last response counts, because terms
     * start over when a cluster is rebuilt at the same addresses.
     */
    boolean isOutdated(long term) {
        return all().stream().anyMatch(server -> isUsable(server) && termAt(server) > term);
    }

    /** Records a response and its revision. If {@code wantsLeader} is set, also records the leader that it names. */
    public void responded(Endpoint endpoint, HttpTransport.Reply reply, boolean wantsLeader) {
        recordResponse(endpoint);
        recordRevision(reply.revision());
        if (wantsLeader && !reply.leaderUrl().isEmpty()) {
            forwardedBy(endpoint, reply.leaderUrl());
        }
    }

    public synchronized void forgetLeader() {
        leader = null;
    }

    /** Stops treating an endpoint that failed a request as the leader or the preferred server. Its state stays the same. */
    public synchronized void routeAround(Endpoint endpoint) {
        failures.incrementAndGet();
        if (endpoint.equals(leader)) {
            leader = null;
        }
        if (known.get(preferred).equals(endpoint)) {
            preferred = (preferred + 1) % known.size();
        }
    }

    /** Moves reads and the home away from a slow server. Returns false if all others have failed since their last response. */
    public boolean avoid(Endpoint slow) {
        if (preferOtherThan(slow)) {
            leaveHome(slow);
            return true;
        }
        all().forEach(verifier);
        return false;
    }

    private synchronized boolean preferOtherThan(Endpoint slow) {
        for (int i = 0; i < known.size(); i++) {
            int index = (preferred + i) % known.size();
            if (!known.get(index).equals(slow) && isUsable(known.get(index))) {
                preferred = index;
                return true;
            }
        }
        return false;
    }

    /** Notes that a connection has left a request without a response, although its endpoint may work. */
    public void recordOvertaken() {
        failures.incrementAndGet();
    }

    /** Returns a number that grows when a request fails or is overtaken, and with each election behind a proxy. */
    public long failures() {
        return failures.get();
    }

    public @Nullable Endpoint leader() {
        return leader;
    }

    public synchronized boolean hasSeveral() {
        return known.size() > 1;
    }

    public synchronized List<Endpoint> all() {
        return List.copyOf(known);
    }

    /**
     * Returns whether a write should wait for a leader search before it is sent. That is the case if {@code chosen} is
     * not known to be the leader and has not responded recently, so its process may be paused.
     */
    public boolean isUncertain(Endpoint chosen) {
        return !chosen.equals(leader()) && hasSeveral() && !showsLife(chosen, ALIVE_NANOS_MAX);
    }

    /** Records the status in a report, if it has one. */
    void record(Cluster of, Endpoint server, ServerReport report) {
        ServerStatus status = report.status();
        if (status != null) {
            of.features().record(report);
            recordResponse(server);
            recordRevision(status.revision());
            recordTerm(server, status.term());
        }
        Topology topology = report.topology();
        if (topology != null) {
            topologyListener.accept(of, topology);
        }
    }

    /** Records that the server has sent something, such as a response or a heartbeat. */
    public void recordResponse(Endpoint endpoint) {
        statusOf(endpoint).recordResponse(nanoTime.getAsLong());
    }

    /** Records how long a response took that did not wait for an event. */
    public void recordResponseTime(Endpoint endpoint, long tookNanos) {
        long now = nanoTime.getAsLong();
        statusOf(endpoint).recordResponseTime(tookNanos, now);
        budget.responded(tookNanos, now);
        recordAnswered(now - tookNanos);
    }

    void recordAnswered(long sentAtNanos) {
        if (sentAtNanos - answeredSentAtNanos > 0) {
            answeredSentAtNanos = sentAtNanos; // A race can only lose evidence, which the next response brings again.
        }
    }

    /** Returns how long the server's last response took, or 0 if there is no recent one. */
    public long responseNanos(Endpoint endpoint) {
        EndpointStatus status = statuses.get(endpoint);
        return status == null ? 0 : status.responseNanos(nanoTime.getAsLong());
    }

    /** Returns whether any server has responded to a request that was sent after this time. */
    public boolean hasAnsweredAfter(long nanos) {
        return answeredSentAtNanos - nanos > 0;
    }

    /** Returns whether the server has sent anything within this time. */
    public boolean showsLife(Endpoint endpoint, long withinNanos) {
        return nanosSinceResponse(endpoint, nanoTime.getAsLong()) <= withinNanos;
    }

    void recordRevision(long revision) {
        if (revision > newestRevision.get()) {
            newestRevision.accumulateAndGet(revision, Math::max);
        }
    }

    /** Returns the highest revision that any response has reported, or 0 if none has. */
    public long newestRevision() {
        return newestRevision.get();
    }

    /** Returns the time since the endpoint's last response, or {@link Long#MAX_VALUE} if it has never responded. */
    public long nanosSinceResponse(Endpoint endpoint, long nowNanos) {
        EndpointStatus status = statuses.get(endpoint);
        return status == null ? Long.MAX_VALUE : status.nanosSinceResponse(nowNanos);
    }
}
