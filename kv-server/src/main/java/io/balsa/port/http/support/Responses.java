package io.balsa.port.http.support;

import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.Refusal;
import io.balsa.node.SpaceStatus;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Problem;
import io.balsa.raft.NodeId;
import io.balsa.tls.PeerCertificate;
import org.jspecify.annotations.Nullable;

/** Writes the headers and error responses that all endpoints share. Owned by one event loop. */
public final class Responses {
    private static final CharSequence KV_REVISION = Headers.of("Kv-Revision");
    private static final CharSequence KV_WRITE_SINCE = Headers.of("Kv-Write-Since");
    private static final CharSequence RAFT_TERM = Headers.of("Raft-Term");
    private static final CharSequence RAFT_LEADER = Headers.of("Raft-Leader");
    private static final CharSequence RAFT_LEADER_URL = Headers.of("Raft-Leader-Url");
    private static final CharSequence RAFT_CONSISTENCY = Headers.of("Raft-Consistency");
    private static final CharSequence RAFT_SLOW = Headers.of("Raft-Slow");
    private static final CharSequence RAFT_TOPOLOGY = Headers.of("Raft-Topology");
    private static final CharSequence TRUE = Headers.of("true");
    private static final CharSequence LINEARIZABLE = Headers.of("linearizable");
    private static final CharSequence LEASE = Headers.of("lease");
    private static final CharSequence AUTHENTICATE = Headers.of("WWW-Authenticate");
    private static final CharSequence BEARER = Headers.of("Bearer");
    private static final CharSequence STALE = Headers.of("stale");

    public final Node node;
    public final Authenticator callers;
    public final Topology topology;

    private final ClusterView cluster;
    private final SpaceStatus spaceStatus;

    /**
     * The last term sent. It and the following header values are cached in encoded form, because most responses repeat
     * them.
     */
    private long term = -1;

    private CharSequence termText = "";
    private long revision = -1;
    private CharSequence revisionText = "";
    private @Nullable NodeId leader;
    private CharSequence leaderText = "";

    public Responses(ClusterView cluster, SpaceStatus spaceStatus) {
        this.node = cluster.node();
        this.callers = new Authenticator(node);
        this.topology = new Topology(cluster);

        this.cluster = cluster;
        this.spaceStatus = spaceStatus;
    }

    public void raftHeaders(Exchange exchange, @Nullable NodeId leaderId, long currentTerm) {
        if (currentTerm != term) {
            term = currentTerm;
            termText = Headers.of(Long.toString(currentTerm));
        }
        exchange.response().header(RAFT_TERM, termText);
        if (leaderId == null) {
            return;
        }
        if (!leaderId.equals(leader)) {
            leader = leaderId;
            leaderText = Headers.of(leaderId.toString());
        }
        exchange.response().header(RAFT_LEADER, leaderText);
        if (isSlowFollower()) {
            exchange.response().header(RAFT_SLOW, TRUE);
        }
        String url =
                exchange.wantsForwarding() && !leaderId.equals(node.status().id()) ? url(leaderId) : null;
        if (url != null) {
            exchange.response().header(RAFT_LEADER_URL, url);
        }
        if (exchange.head().wantsTopology()
                && maySeeMembers(exchange)
                && !topology.current().isEmpty()) {
            exchange.response().header(RAFT_TOPOLOGY, topology.current());
        }
    }

    private boolean maySeeMembers(Exchange exchange) {
        return !node.access().isAuthEnabled() || user(exchange) != null;
    }

    /** Returns whether clients should prefer another server. */
    public boolean isSlowFollower() {
        return cluster.vitals().get().isSlowFollower();
    }

    /** Sets {@code Kv-Revision}. The text is cached, because reads often see the same revision. */
    public void revisionHeader(Exchange exchange, long storeRevision) {
        if (storeRevision != revision) {
            revision = storeRevision;
            revisionText = Long.toString(storeRevision);
        }
        exchange.response().header(KV_REVISION, revisionText);
    }

    /**
     * Offers write sessions with {@code Kv-Write-Since}.
     *
     * @param writtenIndex the log index of the request's last write, which the status may not show yet, or 0
     */
    public void writeSinceHeader(Exchange exchange, long writtenIndex) {
        long index = Math.max(writtenIndex, node.status().log().commitIndex());
        exchange.response().header(KV_WRITE_SINCE, Long.toString(index));
    }

    /** Sets {@code Raft-Consistency} to the level at which the read was served. */
    public void consistencyHeader(Exchange exchange, Consistency served) {
        exchange.response()
                .header(
                        RAFT_CONSISTENCY,
                        switch (served) {
                            case LINEARIZABLE -> LINEARIZABLE;
                            case LEASE -> LEASE;
                            case STALE -> STALE;
                        });
    }

    /** Records the authenticated user for the audit log. The name stays if the credential is revoked later. */
    public void recordUser(Exchange exchange) {
        String user = user(exchange);
        if (user != null) {
            exchange.setUser(user);
        }
    }

    /** Returns the authenticated user, or null if there is none. */
    public @Nullable String user(Exchange exchange) {
        return node.access().userOf(callers.credential(exchange));
    }

    /** Responds with 403 for a known caller and 401 otherwise. */
    public void denied(Exchange exchange, boolean known) {
        recordUser(exchange);
        if (!known) {
            exchange.response().header(AUTHENTICATE, BEARER);
        }
        exchange.response().send(denial(exchange, known, (RoutePermission) exchange.permission()));
    }

    /**
     * Audits a denial that does not become the HTTP status, such as that of one operation in a batch, and returns its
     * error.
     */
    public Problem deniedInPart(Exchange exchange, @Nullable String target, boolean known, RoutePermission needed) {
        recordUser(exchange);
        Problem problem = denial(exchange, known, needed);
        exchange.audit(target, problem.code().status(), problem.code().text());
        return problem;
    }

    private Problem denial(Exchange exchange, boolean known, RoutePermission needed) {
        if (!known && exchange.head().authorization() != null) {
            return Problems.invalidToken();
        }
        PeerCertificate certificate = exchange.clientCertificate();
        if (!known && certificate != null && !certificate.mayLogIn()) {
            return Problems.certificateLoginOff();
        }
        String user = known ? user(exchange) : null;
        return user == null ? Problems.denied(known) : needed.deniedTo(user);
    }

    /** Responds to a request that the node rejected, with a redirect if another server is the leader. */
    public void refused(Exchange exchange, Refusal reason, @Nullable NodeId leaderId, long currentTerm) {
        raftHeaders(exchange, leaderId, currentTerm);
        Problem problem = problem(reason, leaderId);
        String location = location(exchange, problem, leaderId);
        if (location != null) {
            exchange.response().header(Headers.LOCATION, location);
        }
        exchange.response().send(problem);
    }

    public Problem problem(Refusal reason, @Nullable NodeId leaderId) {
        boolean mayBeDueToStall = reason == Refusal.NO_LEADER || reason == Refusal.BUSY || reason == Refusal.TIMEOUT;
        if (mayBeDueToStall && cluster.vitals().get().stalledMillis() > 0) {
            return Problems.stuck();
        }
        if (reason == Refusal.NO_LEADER && cluster.node().status().data() == NodeStatus.Data.MISSING) {
            return Problems.dataMissing();
        }
        if (reason == Refusal.NO_LEADER && cluster.claimedBy().get() != null) {
            return Problems.claimed();
        }
        NodeId remover = reason == Refusal.NO_LEADER ? cluster.removedBy().get() : null;
        if (remover != null) {
            return remover.equals(cluster.node().status().id()) ? Problems.notAMember() : Problems.removed(remover);
        }
        return reason == Refusal.SPACE_QUOTA
                ? Problems.spaceQuota(spaceStatus.spaceAlarm())
                : Problems.of(reason, leaderId, url(leaderId));
    }

    /** Returns the request's URL at the leader if {@code problem} is a redirect, otherwise null. */
    public @Nullable String location(Exchange exchange, Problem problem, @Nullable NodeId leaderId) {
        String url = problem.code().equals(Problems.NOT_LEADER) ? url(leaderId) : null;
        return url == null ? null : (url.endsWith("/") ? url.substring(0, url.length() - 1) : url) + exchange.target();
    }

    /** Returns whether this server has lost its files, and no server that it can reach can give a newer backup. */
    public boolean mayHoldLastCopy() {
        return cluster.vitals().get().mayHoldLastCopy();
    }

    /** Returns the HTTP URL of {@code server}, or null if it is unknown. */
    public @Nullable String url(@Nullable NodeId server) {
        return server == null ? null : cluster.httpUrl().apply(server);
    }

    public void leaderFields(JsonBuffer json, NodeStatus status) {
        json.nullable("leader", status.leader());
        json.nullable("leaderUrl", url(status.leader()));
    }
}
