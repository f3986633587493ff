package io.balsa.port.http.cluster;

import static io.balsa.port.http.support.CommonParameters.TIMEOUT;

import io.balsa.node.ChangeResult;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.Refusal;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.JsonBody;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Limits;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.ClusterAuthorizer;
import io.balsa.port.http.support.ClusterView;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.Conditions;
import io.balsa.port.http.support.EntityTags;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.NodeId;
import io.balsa.raft.Proposal;
import io.balsa.report.health.ClusterHealth;
import io.balsa.report.health.Finding;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@code /v1/cluster} and its {@code members}: shows and changes the membership. */
public final class MemberService implements Service {
    private static final String MEMBERS = "/v1/cluster/members";

    /** The default timeout for looking up a new member. A resolver waits 5 s for each response that is lost. */
    private static final long LOOKUP_MILLIS_DEFAULT = 30_000;

    private final NodeGateway gateway;
    private final Responses responses;
    private final ClusterView cluster;
    private final MemberProbe memberProbe;
    private final ClusterAuthorizer authorizer;
    private final HealthProbe healthProbe;

    public MemberService(
            NodeGateway gateway,
            ClusterView cluster,
            MemberProbe memberProbe,
            ClusterAuthorizer authorizer,
            HealthProbe healthProbe) {
        this.healthProbe = healthProbe;
        this.authorizer = authorizer;
        this.gateway = gateway;
        this.responses = gateway.responses;
        this.cluster = cluster;
        this.memberProbe = memberProbe;
    }

    @Override
    public void register(Routes routes) {
        routes.get("/v1/cluster", this::show).requires(RoutePermission.VIEW);
        gateway.operatorChange(routes.post(MEMBERS, this::add)).takesBody().takesConditions();
        gateway.operatorChange(routes.delete(
                        MEMBERS + "/{id}", exchange -> change(exchange, new MembershipChange.Remove(member(exchange)))))
                .takesConditions();
        gateway.operatorChange(routes.post(
                        MEMBERS + "/{id}/promote",
                        exchange -> change(exchange, new MembershipChange.Promote(member(exchange)))))
                .takesConditions();
    }

    /** Sends the members as this server knows them, and their health. */
    private void show(Exchange exchange) {
        healthProbe.check(exchange, (status, health) -> {
            responses.raftHeaders(exchange, status.leader(), status.term());
            show(exchange, 200, status, status.membership(), health);
        });
    }

    private void show(
            Exchange exchange,
            int httpStatus,
            NodeStatus status,
            Membership membership,
            @Nullable ClusterHealth health) {
        exchange.response().header(Headers.ETAG, EntityTags.ofJson(membership.revision()));
        exchange.response().sendObject(httpStatus, json -> {
            json.field("clusterId", cluster.id());
            json.nullable("clusterUuid", cluster.uuid());
            responses.leaderFields(json, status);
            json.field("term", status.term());
            json.field("membershipRevision", membership.revision());
            json.field("failureTolerance", membership.failureTolerance());
            json.beginArray("members");
            for (Member member : membership.members()) {
                member(json, status, member, health);
            }
            json.endArray();
            if (health != null) {
                health(json, health);
            }
        });
    }

    private static void health(JsonBuffer json, ClusterHealth health) {
        json.field("health", health.verdict().label());
        json.field("currentFailureTolerance", health.currentFailureTolerance());
        json.field("healthSummary", health.summary());
        json.beginArray("findings");
        for (Finding finding : health.findings()) {
            json.beginObject();
            json.field("name", finding.name());
            json.field("where", finding.where());
            json.field("what", finding.what());
            json.field("mend", finding.mend());
            json.endObject();
        }
        json.endArray();
    }

    private void member(JsonBuffer json, NodeStatus status, Member member, @Nullable ClusterHealth health) {
        json.beginObject();
        json.field("id", member.id().toString());
        json.field("role", member.isVoter() ? "voter" : "learner");
        json.field("autoPromote", member.role() == Member.Role.JOINING);
        json.nullable("raftAddress", member.address().isEmpty() ? null : member.address());
        json.nullable("httpUrl", responses.url(member.id()));
        json.nullable("dataDirectoryId", member.directoryId().isEmpty() ? null : member.directoryId());
        json.field("isLeader", member.id().equals(status.leader()));
        for (NodeStatus.Member progress : status.members()) {
            if (status.isLeader() && progress.id().equals(member.id())) {
                json.field("matchIndex", progress.matchIndex());
                json.field("lag", Math.max(0, status.log().lastIndex() - progress.matchIndex()));
                json.field("sinceContactMillis", progress.sinceContactMillis());
            }
        }
        if (health != null) {
            json.field("health", health.stateOf(member.id().toString()).label());
        }
        json.endObject();
    }

    private void add(Exchange exchange) {
        exchange.readBody(Limits.REQUEST_BYTES_MAX, "the request body", body -> add(exchange, body));
    }

    private void add(Exchange exchange, ByteBuffer body) {
        AddRequest request = AddRequest.of(body);
        exchange.setAuditTarget(request.id() + "=" + request.address());
        authorizer.requireOperator(exchange, () -> add(exchange, request));
    }

    private void add(Exchange exchange, AddRequest request) {
        long revision = expectedRevision(exchange);
        long timeoutMillis = CommonParameters.timeoutMillis(exchange.parameters());
        NodeStatus status = responses.node.status();
        if (!status.isLeader() && (status.leader() == null || !exchange.wantsForwarding())) {
            Refusal reason = status.leader() == null ? Refusal.NO_LEADER : Refusal.NOT_LEADER;
            responses.refused(exchange, reason, status.leader(), status.term());
            return;
        }
        if (status.membership().contains(request.id())) {
            responses.raftHeaders(exchange, status.leader(), status.term());
            exchange.response().send(Problem.of(Problems.MEMBER_EXISTS, request.id() + " is already a member"));
            return;
        }
        exchange.delegate();
        Node node = gateway.node(exchange);
        Consumer<ChangeResult> changed = exchange.then(result -> changed(exchange, 201, result));
        long lookupMillis =
                exchange.parameters().millis(TIMEOUT, LOOKUP_MILLIS_DEFAULT, CommonParameters.TIMEOUT_MILLIS_MAX);
        long startNanos = System.nanoTime();
        memberProbe.probe(request.id(), request.address(), lookupMillis, found -> {
            if (found instanceof MemberProbe.Result.Found server) {
                MembershipChange change = new MembershipChange.Add(request.learner(server.directoryId()));
                long leftMillis = lookupMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                node.change(change, revision, Math.max(1, Math.min(timeoutMillis, leftMillis)), changed);
            } else {
                exchange.resume(() -> unusable(exchange, ((MemberProbe.Result.Unusable) found).reason()));
            }
        });
    }

    private void unusable(Exchange exchange, String reason) {
        NodeStatus status = responses.node.status();
        responses.raftHeaders(exchange, status.leader(), status.term());
        exchange.response().send(Problem.of(Problems.MEMBER_UNUSABLE, reason + "; nothing was changed"));
    }

    private void change(Exchange exchange, MembershipChange change) {
        long revision = expectedRevision(exchange);
        exchange.admit();
        exchange.delegate();
        long timeoutMillis = CommonParameters.timeoutMillis(exchange.parameters());
        authorizer.requireOperator(
                exchange,
                () -> gateway.node(exchange)
                        .change(
                                change,
                                revision,
                                timeoutMillis,
                                exchange.then(result -> changed(exchange, 200, result))));
    }

    private long expectedRevision(Exchange exchange) {
        if (exchange.head().ifNoneMatch() != null) {
            throw new Refused(Problem.badRequest("a membership change supports If-Match, but not If-None-Match"));
        }
        return Conditions.membershipRevision(
                exchange.head().ifMatch(), responses.node.status().membership().revision());
    }

    private static NodeId member(Exchange exchange) {
        NodeId member = nodeId(exchange.rawVariable());
        exchange.setAuditTarget(member.toString());
        return member;
    }

    /** Parses a server ID. Throws {@link Refused} if it is invalid. */
    static NodeId nodeId(String text) {
        try {
            return NodeId.parse(text);
        } catch (IllegalArgumentException notAnId) {
            throw new Refused(Problem.badRequest(Objects.requireNonNullElse(notAnId.getMessage(), "not a node id")));
        }
    }

    private void changed(Exchange exchange, int httpStatus, ChangeResult result) {
        switch (result) {
            case ChangeResult.Changed changed -> {
                responses.raftHeaders(exchange, changed.leader(), changed.term());
                show(exchange, httpStatus, responses.node.status(), changed.membership(), null);
            }
            case ChangeResult.Rejected rejected -> {
                responses.raftHeaders(exchange, rejected.leader(), rejected.term());
                exchange.response().send(problem(rejected.proposal()));
            }
            case ChangeResult.NotApplied refused ->
                responses.refused(exchange, refused.reason(), refused.leader(), refused.term());
            case ChangeResult.Unknown unknown -> {
                responses.raftHeaders(exchange, unknown.leader(), unknown.term());
                exchange.response().send(Problems.of(unknown.reason(), unknown.leader(), false));
            }
        }
    }

    private static Problem problem(Proposal.Rejected rejected) {
        String detail = rejected.detail() + "; nothing was changed";
        return switch (rejected.reason()) {
            case REVISION_MISMATCH -> Problems.preconditionFailed(detail, rejected.revision());
            case NOT_READY, CHANGE_IN_PROGRESS ->
                Problem.of(Problems.CHANGE_IN_PROGRESS, detail).asRetryable();
            case NO_SUCH_MEMBER -> Problem.of(Problems.MEMBER_NOT_FOUND, detail);
            case ALREADY_A_MEMBER -> Problem.of(Problems.MEMBER_EXISTS, detail);
            case TOO_MANY_MEMBERS ->
                Problem.of(Problems.TOO_MANY_MEMBERS, detail).with("limit", Membership.MEMBERS_MAX);
            case WOULD_COST_THE_QUORUM -> Problem.of(Problems.QUORUM_AT_RISK, detail);
            case NOT_CAUGHT_UP -> Problem.of(Problems.NOT_CAUGHT_UP, detail);
        };
    }

    /** The request body of {@code POST /v1/cluster/members}. */
    private record AddRequest(NodeId id, String address, boolean promote) {
        private static final String EXPECTED_BODY =
                "a JSON object such as {\"id\":\"n4\",\"raftAddress\":\"10.0.0.4:9081\"}; "
                        + "add \"promote\":false to keep the server a learner";

        static AddRequest of(ByteBuffer body) {
            JsonBody json = JsonBody.read(body, EXPECTED_BODY, "id", "raftAddress", "promote");
            NodeId id = nodeId(json.requiredText("id"));
            String address = json.requiredText("raftAddress");
            if (!address.matches("[\\x21-\\x7e]{1,255}:[1-9][0-9]{0,4}")) {
                throw json.bad();
            }
            return new AddRequest(id, address, json.flag("promote", true));
        }

        Member learner(String directoryId) {
            Member.Role standing = promote ? Member.Role.JOINING : Member.Role.LEARNER;
            return new Member(id, standing, directoryId, address);
        }
    }
}
