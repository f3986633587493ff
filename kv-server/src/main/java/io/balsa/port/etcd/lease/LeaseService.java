package io.balsa.port.etcd.lease;

import io.balsa.etcd.proto.LeaseGrantRequest;
import io.balsa.etcd.proto.LeaseGrantResponse;
import io.balsa.etcd.proto.LeaseLeasesResponse;
import io.balsa.etcd.proto.LeaseRevokeRequest;
import io.balsa.etcd.proto.LeaseRevokeResponse;
import io.balsa.etcd.proto.LeaseStatus;
import io.balsa.etcd.proto.LeaseTimeToLiveRequest;
import io.balsa.etcd.proto.LeaseTimeToLiveResponse;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Consistency;
import io.balsa.node.WriteResult;
import io.balsa.port.admission.RemainingTtl;
import io.balsa.port.admission.ResponseMemory;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.etcd.support.Failures;
import io.balsa.port.etcd.support.Keys;
import java.util.concurrent.TimeUnit;

/** Grants, renews, revokes and lists etcd leases. Owned by one event loop. */
public final class LeaseService implements Service {
    /** The minimum TTL of etcd with its default election timeout. Shorter TTLs are raised to it. */
    private static final long TTL_SECONDS_MIN = 2;

    private static final int PAGE_LEASES = 1_000;

    /** The heap that a listed lease takes. */
    private static final int LEASE_BYTES = 48;

    private final EtcdNode node;
    private final ResponseMemory memory;
    private final KeepAliveStream.Shared renewals = new KeepAliveStream.Shared();

    public LeaseService(EtcdNode node, ResponseMemory memory) {
        this.node = node;
        this.memory = memory;
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(Methods.LEASE_GRANT, (request, call) -> grant(node, request, call));
        handlers.unary(Methods.LEASE_REVOKE, this::revoke);
        handlers.unary(Methods.LEASE_TIME_TO_LIVE, this::timeToLive);
        handlers.unary(Methods.LEASE_LEASES, (request, call) -> list(call));
        handlers.stream(Methods.LEASE_KEEP_ALIVE, call -> new KeepAliveStream(node, renewals, call));
    }

    static void grant(EtcdNode node, LeaseGrantRequest request, Call<LeaseGrantResponse> call) {
        long seconds = Math.max(TTL_SECONDS_MIN, request.getTTL());
        long millis = TimeUnit.SECONDS.toMillis(seconds);
        if (millis > LeaseCommand.TTL_MILLIS_MAX) {
            throw new RpcException(Errors.LEASE_TTL_TOO_LARGE);
        }
        node.whenReady(call, () -> {
            long requestNanos = System.nanoTime();
            node.write(call, new LeaseCommand.GrantEtcd(request.getID(), millis), applied -> {
                Outcome.Granted granted = Failures.expect(Outcome.Granted.class, applied.outcome());
                LeaseGrantResponse response = LeaseGrantResponse.newBuilder()
                        .setHeader(node.header(granted.revision()))
                        .setID(granted.lease())
                        .setTTL(seconds)
                        .build();
                if (RemainingTtl.isDelayed(requestNanos)) {
                    renewAndReply(node, call, response);
                } else {
                    call.reply(response);
                }
            });
        });
    }

    /** Renews a delayed grant instead of reporting less, because clients keep the reported TTL as the lease's own. */
    private static void renewAndReply(EtcdNode node, Call<LeaseGrantResponse> call, LeaseGrantResponse response) {
        LeaseCommand renewal = new LeaseCommand.KeepAlive(response.getID(), 0, LeaseKind.ETCD);
        node.as(node.caller(call)).write(CommandCodec.encode(renewal), call.timeoutMillis(), call.then(result -> {
            if (result instanceof WriteResult.Applied applied && applied.outcome() instanceof Outcome.Granted) {
                call.reply(response);
            } else {
                call.fail(Errors.TIMEOUT); // Other errors would imply that the grant was not applied.
            }
        }));
    }

    private void revoke(LeaseRevokeRequest request, Call<LeaseRevokeResponse> call) {
        call.auditTarget(() -> "lease " + request.getID());
        node.whenReady(
                call,
                () -> node.write(call, new LeaseCommand.Revoke(request.getID(), LeaseKind.ETCD), applied -> {
                    Outcome.Ended ended = Failures.expect(Outcome.Ended.class, applied.outcome());
                    call.reply(LeaseRevokeResponse.newBuilder()
                            .setHeader(node.header(ended.revision()))
                            .build());
                }));
    }

    private void timeToLive(LeaseTimeToLiveRequest request, Call<LeaseTimeToLiveResponse> call) {
        call.auditTarget(() -> "lease " + request.getID());
        Query query = new Query.Lease(request.getID(), LeaseKind.ETCD, request.getKeys());
        node.whenReady(
                call,
                () -> node.read(call, query, Consistency.LINEARIZABLE, result -> {
                    QueryResult.Lease lease = (QueryResult.Lease) result;
                    LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                            .setHeader(node.header(lease.revision()))
                            .setID(request.getID())
                            .setTTL(
                                    lease.ttlMillis() == 0
                                            ? -1
                                            : TimeUnit.MILLISECONDS.toSeconds(lease.remainingMillis() - 1))
                            .setGrantedTTL(TimeUnit.MILLISECONDS.toSeconds(lease.ttlMillis()));
                    lease.attached().forEach(key -> response.addKeys(Keys.bytes(key)));
                    call.reply(response.build());
                }));
    }

    private void list(Call<LeaseLeasesResponse> call) {
        LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder();
        call.onClose(() -> memory.releaseCollected((long) LEASE_BYTES * response.getLeasesCount()));
        node.whenReady(call, () -> listAfter(0, call, response));
    }

    private void listAfter(long after, Call<LeaseLeasesResponse> call, LeaseLeasesResponse.Builder response) {
        Consistency consistency = after == 0 ? Consistency.LINEARIZABLE : Consistency.STALE;
        node.read(call, new Query.Leases(after, PAGE_LEASES, LeaseKind.ETCD), consistency, result -> {
            QueryResult.Leases page = (QueryResult.Leases) result;
            if (!call.isOpen()) {
                return;
            }
            if (!memory.tryCollect(LEASE_BYTES * page.items().size())) {
                throw new RpcException(Errors.TOO_MANY_REQUESTS);
            }
            page.items()
                    .forEach(
                            lease -> response.addLeases(LeaseStatus.newBuilder().setID(lease.id())));
            if (page.last() == 0) {
                call.reply(response.setHeader(node.header(page.revision())).build());
            } else {
                listAfter(page.last(), call, response);
            }
        });
    }
}
