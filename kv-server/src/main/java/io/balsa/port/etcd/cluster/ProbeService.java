package io.balsa.port.etcd.cluster;

import io.balsa.etcd.proto.HealthCheckResponse;
import io.balsa.etcd.proto.HealthCheckResponse.ServingStatus;
import io.balsa.etcd.proto.HealthResponse;
import io.balsa.etcd.proto.TextResponse;
import io.balsa.etcd.proto.VersionResponse;
import io.balsa.node.NodeStatus;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.report.metrics.StoreView;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** {@code /version}, {@code /health}, {@code /livez}, {@code /readyz} and gRPC's health service. None needs credentials. */
public final class ProbeService implements Service {
    /**
     * The etcd version that this port reports to clients. It has no suffix, because Patroni parses it as three
     * integers.
     */
    static final String SERVER_VERSION = "3.5.30";

    private static final String CLUSTER_VERSION = "3.5.0";

    /**
     * The liveness check fails if the Raft loop has not run for this long. {@code /livez} on the native port uses the
     * same limit.
     */
    private static final long TURN_AGE_MILLIS_MAX = 10_000;

    /** The checks of {@code /livez} and {@code /readyz}, which clients name in lower case. */
    private enum Check {
        DATA_CORRUPTION,
        SERIALIZABLE_READ,
        LINEARIZABLE_READ,
        NON_LEARNER;

        String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final EtcdNode node;
    private final StoreView store;
    private final LongSupplier lastTurnAgeMillis;

    /** {@code lastTurnAgeMillis} supplies the time since the Raft loop last finished an iteration. */
    public ProbeService(EtcdNode node, StoreView store, LongSupplier lastTurnAgeMillis) {
        this.node = node;
        this.store = store;
        this.lastTurnAgeMillis = lastTurnAgeMillis;
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(
                Methods.VERSION,
                (request, call) -> call.reply(VersionResponse.newBuilder()
                        .setEtcdserver(SERVER_VERSION)
                        .setEtcdcluster(CLUSTER_VERSION)
                        .build()));
        handlers.unary(Methods.HEALTH, (request, call) -> health(call));
        handlers.unary(Methods.LIVEZ, (request, call) -> check(call, EnumSet.of(Check.SERIALIZABLE_READ)));
        handlers.unary(Methods.READYZ, (request, call) -> check(call, EnumSet.allOf(Check.class)));
        // As in etcd, only the server as a whole has a status, and it does not depend on a leader.
        handlers.unary(Methods.HEALTH_CHECK, (request, call) -> {
            if (!request.getService().isEmpty()) {
                throw new RpcException(StatusCode.NOT_FOUND.error("unknown service"));
            }
            call.reply(serving(ServingStatus.SERVING));
        });
        handlers.unary(
                Methods.HEALTH_WATCH,
                (request, call) -> call.send(serving(
                        request.getService().isEmpty() ? ServingStatus.SERVING : ServingStatus.SERVICE_UNKNOWN)));
    }

    private static HealthCheckResponse serving(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }

    private void health(Call<HealthResponse> call) {
        Map<String, List<String>> parameters = parameters(call);
        if (store.spaceStatus().spaceAlarm() != null
                && !parameters.getOrDefault("exclude", List.of()).contains("NOSPACE")) {
            replyHealth(call, "ALARM NOSPACE");
        } else if (isDataMissing()) {
            replyHealth(call, "ALARM CORRUPT");
        } else if (parameters.getOrDefault("serializable", List.of()).indexOf("true") == 0) {
            String stuck = stuck();
            replyHealth(call, stuck == null ? "" : "RANGE ERROR:" + stuck);
        } else if (node.status().leader() == null) {
            replyHealth(call, "RAFT NO LEADER");
        } else {
            node.awaitQuorum(
                    call, refusal -> replyHealth(call, refusal == null ? "" : "RANGE ERROR:" + refusal.message()));
        }
    }

    private boolean isDataMissing() {
        return node.status().data() == NodeStatus.Data.MISSING;
    }

    /** An empty reason means that the server is healthy. */
    private static void replyHealth(Call<HealthResponse> call, String reason) {
        call.reply(HealthResponse.newBuilder()
                .setHealth(Boolean.toString(reason.isEmpty()))
                .setReason(reason)
                .build());
    }

    /** Runs the checks that the path selects and the query does not exclude. */
    private void check(Call<TextResponse> call, Set<Check> checks) {
        Map<String, List<String>> parameters = parameters(call);
        String path = new QueryStringDecoder(call.uri()).rawPath();
        boolean single = path.lastIndexOf('/') > 0;
        List<String> excluded = parameters.getOrDefault("exclude", List.of());
        checks.removeIf(check -> excluded.contains(check.id()) || (single && !path.endsWith("/" + check.id())));
        boolean verbose = parameters.containsKey("verbose");
        if (checks.contains(Check.LINEARIZABLE_READ)) {
            node.awaitQuorum(call, refusal -> report(call, checks, refusal, verbose));
        } else {
            report(call, checks, null, verbose);
        }
    }

    private void report(Call<TextResponse> call, Set<Check> checks, @Nullable RpcError noQuorum, boolean verbose) {
        StringBuilder lines = new StringBuilder();
        boolean passed = true;
        for (Check check : checks) {
            String failure = switch (check) {
                // A server quarantines a corrupt store instead of serving it.
                case DATA_CORRUPTION -> isDataMissing() ? "the data files were deleted or moved" : null;
                case SERIALIZABLE_READ -> stuck();
                case LINEARIZABLE_READ -> noQuorum == null ? null : noQuorum.message();
                case NON_LEARNER ->
                    node.status().membership().isVoter(node.status().id()) ? null : "this server is not a voter";
            };
            passed &= failure == null;
            lines.append(
                    failure == null ? "[+]" + check.id() + " ok\n" : "[-]" + check.id() + " failed: " + failure + "\n");
        }
        call.reply(TextResponse.newBuilder()
                .setFailed(!passed)
                .setText(passed ? (verbose ? lines : "") + "ok\n" : lines + "\n")
                .build());
    }

    /**
     * Returns an error message if the Raft loop is stuck, otherwise null. It does not try a real read, because an
     * overloaded server could reject that read, fail the liveness probe and be restarted needlessly.
     */
    private @Nullable String stuck() {
        long ageMillis = lastTurnAgeMillis.getAsLong();
        return ageMillis <= TURN_AGE_MILLIS_MAX ? null : "the Raft loop last ran " + ageMillis + " ms ago";
    }

    private static Map<String, List<String>> parameters(Call<?> call) {
        try {
            return new QueryStringDecoder(call.uri()).parameters();
        } catch (IllegalArgumentException invalid) {
            throw new RpcException(StatusCode.INVALID_ARGUMENT.error("the query has an invalid percent-encoding"));
        }
    }
}
