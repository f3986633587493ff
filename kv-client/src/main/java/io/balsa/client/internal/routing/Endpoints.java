package io.balsa.client.internal.routing;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the known servers and selects one for each request. Thread-safe.
 *
 * <p>A write and a read by lease go to the leader when it is known. Everything else goes to one preferred server, chosen at random so that
 * many clients spread, and kept until it fails: a client that changed servers on every call would run into a dead one on
 * every third. Members that {@link MemberDiscovery} has reached, and targets of redirects, are used when the others fail. The
 * configured endpoints are never dropped.
 *
 * <p>While the leader itself cannot be reached, the endpoint that forwards to it counts as the leader.
 */
public final class Endpoints {
    private static final int LEARNT_MAX = 16;
    /** A server that answered within this time is taken to be running. */
    private static final long ALIVE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long AVOID_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final int configured;
    private final boolean learns;
    private final Map<Endpoint, Long> heardAtNanos = new ConcurrentHashMap<>();
    private final AtomicLong newestRevision = new AtomicLong();
    private final Map<Endpoint, Long> terms = new ConcurrentHashMap<>();
    /** Endpoints that have not responded since they failed at this time. */
    private final Map<Endpoint, Long> failedAtNanos = new ConcurrentHashMap<>();

    private volatile Consumer<Endpoint> verifier = endpoint -> {};

    // Guarded by this.
    /** The configured ones, then those that were learnt, the latest last. */
    private final List<Endpoint> known;

    private int preferred;
    /** The leader's URL as a follower last reported it, and its parsed form. */
    private String advertisedUrl = "";

    private @Nullable Endpoint advertised;
    /** Read without the lock as well. */
    private volatile @Nullable Endpoint leader;

    public Endpoints(List<Endpoint> configured) {
        this(configured, true);
    }

    public Endpoints(List<Endpoint> configured, boolean learns) {
        this.known = new ArrayList<>(configured.stream().distinct().toList());
        this.configured = known.size();
        this.learns = learns;
        this.preferred = ThreadLocalRandom.current().nextInt(known.size());
    }

    /** That one server, and none that it names. */
    public static Endpoints only(Endpoint endpoint) {
        return new Endpoints(List.of(endpoint), false);
    }

    /** The server to ask next; null when each was tried already. */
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
        // A last resort, in case the follower died before its leader's address was verified.
        return advertised == null || tried.contains(advertised) || failedAtNanos.containsKey(advertised)
                ? null
                : advertised;
    }

    public synchronized void leaderIs(Endpoint endpoint) {
        if (!endpoint.equals(leader) && mayUse(endpoint)) {
            leader = endpoint;
            add(endpoint);
        }
    }

    /** Returns whether this client is allowed to connect there. */
    synchronized boolean mayUse(Endpoint endpoint) {
        return learns || known.contains(endpoint);
    }

    boolean learns() {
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
            preferred = (preferred > index ? preferred - 1 : preferred) % known.size();
            leader = endpoint.equals(leader) ? null : leader;
        }
    }

    /** Forgets the learned servers that are no longer members. */
    public synchronized void retain(Set<Endpoint> members) {
        all().stream().filter(endpoint -> !members.contains(endpoint)).forEach(this::remove);
        if (advertised != null && !members.contains(advertised)) {
            advertised = null;
            advertisedUrl = "";
        }
        for (Map<Endpoint, Long> notes : List.of(heardAtNanos, failedAtNanos, terms)) {
            notes.keySet().removeIf(endpoint -> !members.contains(endpoint) && !known.contains(endpoint));
        }
    }

    /** Returns whether it is in use, and has not failed since its last response. */
    synchronized boolean isUsable(Endpoint endpoint) {
        return known.contains(endpoint) && !failedAtNanos.containsKey(endpoint);
    }

    /** Sets who is told about a leader that is not {@link #isUsable usable}. */
    public void onUnverifiedLeader(Consumer<Endpoint> listener) {
        verifier = listener;
    }

    /** Sends further writes directly to the leader if it is usable, and otherwise through {@code follower} again. */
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
                leaderIs(named);
                return;
            }
            leaderIs(follower);
        }
        if (named != null) {
            verifier.accept(named);
        }
    }

    /** Records a request without a result. A learned address that has never responded is dropped. */
    public void unresponsive(Endpoint endpoint) {
        failedAtNanos.put(endpoint, System.nanoTime());
        if (!heardAtNanos.containsKey(endpoint)) {
            remove(endpoint);
        }
    }

    /** Returns false for an address that seems to be on another network. */
    public synchronized boolean isWorthTrying(Endpoint endpoint) {
        Long failedAt = failedAtNanos.get(endpoint);
        return known.contains(endpoint) || (learns && (failedAt == null || System.nanoTime() - failedAt > AVOID_NANOS));
    }

    public void sawTerm(Endpoint endpoint, long term) {
        if (term >= 0) {
            terms.put(endpoint, term);
        }
    }

    /** Returns the Raft term of its last response, or -1. */
    public long termAt(Endpoint endpoint) {
        return terms.getOrDefault(endpoint, -1L);
    }

    /** Learns from a response; {@code wantsLeader} as in {@link #choose}. */
    public void responded(Endpoint endpoint, HttpTransport.Reply reply, boolean wantsLeader) {
        heardFrom(endpoint);
        saw(reply.revision());
        if (wantsLeader && !reply.leaderUrl().isEmpty()) {
            forwardedBy(endpoint, reply.leaderUrl());
        }
    }

    public synchronized void forgetLeader() {
        leader = null;
    }

    /** It did not serve: it does not lead any more as far as this client knows, and the others come before it. */
    public synchronized void failed(Endpoint endpoint) {
        if (endpoint.equals(leader)) {
            leader = null;
        }
        if (known.get(preferred).equals(endpoint)) {
            preferred = (preferred + 1) % known.size();
        }
    }

    public @Nullable Endpoint leader() {
        return leader;
    }

    public synchronized boolean areSeveral() {
        return known.size() > 1;
    }

    public synchronized List<Endpoint> all() {
        return List.copyOf(known);
    }

    /**
     * Whether a write should wait for a search for the leader instead of going to {@code chosen}, which is not known to lead and may
     * be paused.
     */
    public boolean isUncertain(Endpoint chosen) {
        return !chosen.equals(leader()) && areSeveral() && silentNanos(chosen, System.nanoTime()) > ALIVE_NANOS_MAX;
    }

    /** It answered something just now. */
    void heardFrom(Endpoint endpoint) {
        heardAtNanos.put(endpoint, System.nanoTime());
        failedAtNanos.remove(endpoint);
    }

    /** An answer has shown this revision of the store. */
    void saw(long revision) {
        if (revision > newestRevision.get()) {
            newestRevision.accumulateAndGet(revision, Math::max);
        }
    }

    /** The newest that any answer has shown; 0: none has. */
    public long newestRevision() {
        return newestRevision.get();
    }

    /** Since its last answer; Long.MAX_VALUE when there was none. */
    public long silentNanos(Endpoint endpoint, long nowNanos) {
        Long heard = heardAtNanos.get(endpoint);
        return heard == null ? Long.MAX_VALUE : nowNanos - heard;
    }
}
