package io.balsa.client.internal.routing;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.ExpectedCluster;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.ServerReport;
import io.balsa.client.internal.support.BackgroundLog;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the client's cluster was replaced, after a configured endpoint has named another one. Thread-safe.
 *
 * <p>The client follows a cluster with a leader once new lookups and connections have shown nothing else for
 * {@link #EVIDENCE}. It never follows one that it has left, or has seen working beside its own.
 *
 * <p>One query of each server suffices if the client's cluster has never served it. The first server to respond may
 * have been a leftover of a recovered cluster, which will never have a leader.
 */
public final class ClusterSurvey {
    /** Shorter than the default deadline, so that the call that meets a restored cluster can still succeed. */
    private static final Duration EVIDENCE = Duration.ofSeconds(3);

    /** Time alone is no evidence, because the client may be paused, and a balancer shows one server per connection. */
    private static final int SIGHTINGS_MIN = 10;

    private static final Duration QUERY_INTERVAL = Duration.ofMillis(100);
    private static final Duration REQUEST_MAX = Duration.ofMillis(1_500);
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** After this time, a survey is assumed to have died of an internal error. */
    private static final long STALLED_NANOS = Duration.ofSeconds(30).toNanos();

    private static final int CANDIDATES_MAX = 8;

    private static final String SEVERAL = "the endpoints lead to several other clusters";
    private static final String BESIDE = "it has seen that cluster beside its own; restart the client to switch";

    private final Endpoints endpoints;
    private final BackgroundLog log = new BackgroundLog();
    private final HttpTransport transport;
    private final Scheduler timer;
    private final Runnable onReplaced;

    // Guarded by this.
    /** The reason for each cluster that the client will never follow. */
    private final Map<String, String> excluded = new HashMap<>();

    private final Map<String, Candidate> candidates = new HashMap<>();

    /** Creates a survey that runs {@code onReplaced} after each switch to another cluster. That must not block. */
    public ClusterSurvey(Endpoints endpoints, HttpTransport transport, Scheduler timer, Runnable onReplaced) {
        this.endpoints = endpoints;
        this.transport = transport;
        this.timer = timer;
        this.onReplaced = onReplaced;
    }

    /** Starts a survey in the background, and returns why the client does not follow that cluster, or "" if it does. */
    public synchronized String met(String uuid) {
        if (uuid.equals(endpoints.cluster().uuid())) {
            return "";
        }
        String reason = excluded.get(uuid);
        if (reason != null) {
            return reason;
        }
        if (candidates.size() == CANDIDATES_MAX
                && !candidates.containsKey(uuid)
                && !candidates.values().removeIf(Candidate::isIdle)) {
            return SEVERAL;
        }
        Candidate candidate = candidates.computeIfAbsent(uuid, _ -> new Candidate());
        candidate.awaitsRound = !candidate.isIdle();
        if (!candidate.awaitsRound) {
            candidate.busyUntilNanos = timer.nanoTime() + STALLED_NANOS;
            timer.arm(Duration.ZERO, new Round(uuid, candidate)::start);
        }
        return candidate.doubt;
    }

    private synchronized void exclude(String uuid, String reason) {
        excluded.put(uuid, reason);
    }

    /** Ends the pause after a round. The client may never meet that cluster beside its own again, so no sighting is dropped. */
    private synchronized void resume(String uuid, Candidate candidate) {
        candidate.busyUntilNanos = timer.nanoTime();
        if (candidate.awaitsRound) {
            var _ = met(uuid);
        }
    }

    /** What is known about another cluster. Guarded by the survey. */
    private final class Candidate {
        long busyUntilNanos = timer.nanoTime();
        /** Whether the client has met the cluster since its last round began. */
        boolean awaitsRound;

        String doubt = "it is still checking whether its own cluster was replaced";

        boolean isIdle() {
            return timer.nanoTime() - busyUntilNanos >= 0;
        }
    }

    /** Queries every known server repeatedly, to decide about one candidate. */
    private final class Round {
        private final String candidate;
        private final Candidate state;
        private final Cluster own = endpoints.cluster();
        private final long ownResponses = own.responses();
        private final TimeLimit time = new TimeLimit(EVIDENCE, timer::nanoTime);
        private final List<Endpoint> servers = endpoints.all();

        // Guarded by this.
        private final Set<String> seen = new TreeSet<>();
        private int running = servers.size();
        private int sightings;
        private boolean hasOwnLeader;
        private boolean hasThirdCluster;

        Round(String candidate, Candidate state) {
            this.candidate = candidate;
            this.state = state;
        }

        void start() {
            servers.forEach(server -> new Query(server).send());
        }

        /** Records a response, and returns whether to query that server again. */
        private synchronized boolean record(Endpoint server, String uuid, boolean hasLeader) {
            if (!uuid.equals(ExpectedCluster.NONE)) {
                seen.add(server + " serves " + OneLine.of(uuid));
            }
            boolean isOwn = uuid.equals(own.uuid());
            boolean isOtherWorking = !isOwn && hasLeader && endpoints.isConfigured(server);
            boolean isSighting = isOtherWorking && uuid.equals(candidate);
            hasOwnLeader |= isOwn && hasLeader;
            hasThirdCluster |= isOtherWorking && !isSighting;
            sightings += isSighting ? 1 : 0;
            return own.hasServed() && !hasOwnLeader && (!time.isExpired() || (isSighting && sightings < SIGHTINGS_MIN));
        }

        private synchronized boolean isLastToEnd() {
            return --running == 0;
        }

        /** Returns why the candidate is no replacement, or null if it is one. */
        private synchronized @Nullable String objection() {
            if (hasOwnLeader) {
                return BESIDE;
            }
            if (own.hasServed() && own.responses() != ownResponses) {
                return "a server of its own cluster still responds";
            }
            if (hasThirdCluster) {
                return SEVERAL;
            }
            return sightings < (own.hasServed() ? SIGHTINGS_MIN : 1)
                    ? "that cluster has no leader, or does not let this client read /v1/status"
                    : null;
        }

        private synchronized String describe() {
            return String.join(", ", seen);
        }

        private void decide() {
            String objection = objection();
            String replaced = "cluster " + own.uuid() + " was replaced: " + describe();
            if (objection != null) {
                refuse(
                        objection,
                        "this client uses only cluster " + own.uuid() + ", and does not follow " + OneLine.of(candidate)
                                + ", because " + objection + ": " + describe());
            } else if (!endpoints.followsReplacement() && own.hasServed()) {
                own.declineReplacement(replaced);
                refuse("it is configured not to follow a replacement", replaced);
            } else if (follow()) {
                warn(
                        replaced
                                + ". This client continues with the new cluster; its leases and locks are lost, and its watches and caches are reset");
                onReplaced.run();
            }
            timer.arm(PAUSE, () -> resume(candidate, state));
        }

        /** Records the reason, and logs the warning if that has changed. */
        private void refuse(String reason, String warning) {
            synchronized (ClusterSurvey.this) {
                if (!own.isReplaced() && !state.doubt.equals(reason)) {
                    state.doubt = reason;
                    warn(warning);
                }
            }
        }

        /** Switches to the candidate, unless another round has switched first. */
        private boolean follow() {
            synchronized (ClusterSurvey.this) {
                if (own.isReplaced()) {
                    return false;
                }
                exclude(own.uuid(), "it has left that cluster; restart the client to return");
                endpoints.replaceCluster(candidate);
                return true;
            }
        }

        private void warn(String warning) {
            log.warn(warning, null);
        }

        /** A request that any cluster may serve. */
        private final class Query implements ExpectedCluster {
            private final Endpoint server;
            private volatile @Nullable String actual;
            private volatile boolean namesLeader;

            Query(Endpoint server) {
                this.server = server;
            }

            @Override
            public String uuid() {
                return "";
            }

            /**
             * Records the responder's cluster, and fails the request unless that is the client's own and has a leader.
             * After a failure, the next query resolves the name again and opens a new connection, so it can reach
             * another of the servers behind this endpoint.
             */
            @Override
            public @Nullable String check(Endpoint responder, String actualUuid, boolean hasLeader) {
                actual = actualUuid;
                namesLeader = hasLeader && !actualUuid.equals(NONE);
                return actualUuid.equals(own.uuid()) && hasLeader ? null : "not this client's cluster with a leader";
            }

            void send() {
                HttpTransport.Exchange exchange = transport.openUrgent(server, ServerReport.STATUS.expecting(this));
                Runnable disarm = timer.arm(REQUEST_MAX, exchange::abort);
                var _ = exchange.reply().whenComplete((reply, failure) -> {
                    disarm.run();
                    // A proxy may drop the UUID's header, so this server may belong to the client's cluster.
                    onResponse(Objects.requireNonNullElse(
                            actual, ServerReport.of(reply).status() == null ? NONE : own.uuid()));
                });
                exchange.start();
            }

            private void onResponse(String uuid) {
                if (uuid.equals(own.uuid())) {
                    own.responded();
                    if (namesLeader) {
                        // Unlike a call's late response, this one was requested after the candidate had responded.
                        exclude(candidate, BESIDE);
                    }
                }
                if (record(server, uuid, namesLeader)) {
                    timer.arm(QUERY_INTERVAL, new Query(server)::send);
                } else if (isLastToEnd()) {
                    decide();
                }
            }
        }
    }
}
