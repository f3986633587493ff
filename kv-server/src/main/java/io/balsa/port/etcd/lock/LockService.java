package io.balsa.port.etcd.lock;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.balsa.etcd.proto.CampaignRequest;
import io.balsa.etcd.proto.CampaignResponse;
import io.balsa.etcd.proto.LeaderKey;
import io.balsa.etcd.proto.LeaderRequest;
import io.balsa.etcd.proto.LeaderResponse;
import io.balsa.etcd.proto.LockRequest;
import io.balsa.etcd.proto.LockResponse;
import io.balsa.etcd.proto.ProclaimRequest;
import io.balsa.etcd.proto.ProclaimResponse;
import io.balsa.etcd.proto.ResignRequest;
import io.balsa.etcd.proto.ResignResponse;
import io.balsa.etcd.proto.ResponseHeader;
import io.balsa.etcd.proto.UnlockRequest;
import io.balsa.etcd.proto.UnlockResponse;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.port.etcd.support.Failures;
import io.balsa.port.etcd.support.Keys;
import io.balsa.port.watch.WatchLoop;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Serves the Lock and Election methods. Owned by one event loop. */
public final class LockService implements Service {
    /** The TTL of the lease that is created for a request without one, as in etcd. */
    private static final long DEFAULT_TTL_MILLIS = 60_000;

    private final EtcdNode node;
    private final WatchLoop watches;

    public LockService(EtcdNode node, WatchLoop watches) {
        this.node = node;
        this.watches = watches;
    }

    @Override
    public void register(Handlers handlers) {
        Waits waits = new Waits(node, watches, handlers.loop());
        handlers.unary(Methods.LOCK, (request, call) -> lock(request, call, waits));
        handlers.unary(Methods.UNLOCK, this::unlock);
        handlers.unary(Methods.CAMPAIGN, (request, call) -> campaign(request, call, waits));
        handlers.unary(Methods.PROCLAIM, this::proclaim);
        handlers.unary(Methods.LEADER, this::leader);
        handlers.unary(Methods.OBSERVE, (request, call) -> observe(request, call, waits));
        handlers.unary(Methods.RESIGN, this::resign);
    }

    private void lock(LockRequest request, Call<LockResponse> call, Waits waits) {
        ByteString name = name(request.getName(), call);
        Candidacy candidacy = candidacy(
                call,
                waits,
                (own, header) -> LockResponse.newBuilder()
                        .setHeader(header)
                        .setKey(Keys.bytes(own.key()))
                        .build());
        join(call, candidacy, name, request.getLease(), ByteString.EMPTY);
    }

    private void unlock(UnlockRequest request, Call<UnlockResponse> call) {
        call.auditTarget(request.getKey()::toStringUtf8);
        commit(
                call,
                Queues.always(new TxnOperation.Delete(Keys.key(request.getKey()))),
                done -> call.reply(
                        UnlockResponse.newBuilder().setHeader(header(done)).build()));
    }

    private void campaign(CampaignRequest request, Call<CampaignResponse> call, Waits waits) {
        ByteString name = name(request.getName(), call);
        Candidacy candidacy = candidacy(
                call,
                waits,
                (own, header) -> CampaignResponse.newBuilder()
                        .setHeader(header)
                        .setLeader(LeaderKey.newBuilder()
                                .setName(name)
                                .setKey(Keys.bytes(own.key()))
                                .setRev(own.createRevision())
                                .setLease(own.lease()))
                        .build());
        join(call, candidacy, name, request.getLease(), request.getValue());
    }

    /**
     * Creates the candidacy of a call. {@code response} is kept while the call waits, so it must not hold on to the
     * request's memory.
     */
    private <R extends Message> Candidacy candidacy(
            Call<R> call, Waits waits, BiFunction<KeyValue, ResponseHeader, R> response) {
        Candidacy candidacy = new Candidacy(waits.of(call), waits::cleanup, new Candidacy.Listener() {
            @Override
            public void granted(KeyValue own, long revision) {
                call.reply(response.apply(own, node.header(revision)));
            }

            @Override
            public void deleted() {
                call.fail(StatusCode.UNKNOWN.error("mutex: session is expired"));
            }
        });
        call.onClose(candidacy::end);
        return candidacy;
    }

    private void join(Call<?> call, Candidacy candidacy, ByteString name, long lease, ByteString value) {
        if (lease == 0) {
            write(
                    call,
                    new LeaseCommand.GrantEtcd(0, DEFAULT_TTL_MILLIS),
                    Outcome.Granted.class,
                    granted -> join(call, candidacy, name, granted.lease(), value));
            return;
        }
        KeyRange queue = Queues.range(name);
        Key key = Queues.key(name, lease);
        commit(
                call,
                QueueEntry.join(queue, key, Keys.update(key, value, lease)),
                joined -> candidacy.joined(QueueEntry.of(queue, joined), joined.revision()));
    }

    private void proclaim(ProclaimRequest request, Call<ProclaimResponse> call) {
        LeaderKey leader = request.getLeader();
        Key key = keyOf(request.hasLeader(), leader, call);
        commit(call, ifLeader(key, leader, Keys.update(key, request.getValue(), leader.getLease())), done -> {
            if (!done.succeeded()) {
                throw new RpcException(StatusCode.UNKNOWN.error("election: not leader"));
            }
            call.reply(ProclaimResponse.newBuilder().setHeader(header(done)).build());
        });
    }

    private void resign(ResignRequest request, Call<ResignResponse> call) {
        Key key = keyOf(request.hasLeader(), request.getLeader(), call);
        commit(
                call,
                ifLeader(key, request.getLeader(), new TxnOperation.Delete(key)),
                done -> call.reply(
                        ResignResponse.newBuilder().setHeader(header(done)).build()));
    }

    private static Key keyOf(boolean isGiven, LeaderKey leader, Call<?> call) {
        if (!isGiven) {
            throw new RpcException(StatusCode.UNKNOWN.error("\"leader\" field must be provided"));
        }
        call.auditTarget(leader.getKey()::toStringUtf8);
        return Keys.key(leader.getKey());
    }

    private static Command.Txn ifLeader(Key key, LeaderKey leader, TxnOperation then) {
        return Queues.when(key, TxnCondition.Target.CREATE_REVISION, leader.getRev(), then);
    }

    private void leader(LeaderRequest request, Call<LeaderResponse> call) {
        KeyRange queue = Queues.range(name(request.getName(), call));
        commit(call, Queues.always(Queues.first(queue, RangeRead.Content.VALUES)), read -> {
            KeyValue leader = Queues.found(read, 0);
            if (leader == null) {
                throw new RpcException(StatusCode.UNKNOWN.error("election: no leader"));
            }
            call.reply(leaderResponse(leader, read.revision()));
        });
    }

    private void observe(LeaderRequest request, Call<LeaderResponse> call, Waits waits) {
        KeyRange queue = Queues.range(name(request.getName(), call));
        Steps steps = waits.of(call);
        call.onClose(steps::close);
        Observation observation =
                new Observation(steps, queue, (leader, revision) -> call.send(leaderResponse(leader, revision)));
        node.whenReady(call, observation::findLeader);
    }

    private LeaderResponse leaderResponse(KeyValue leader, long revision) {
        return LeaderResponse.newBuilder()
                .setHeader(node.header(revision))
                .setKv(Keys.message(leader))
                .build();
    }

    private static ByteString name(ByteString requested, Call<?> call) {
        ByteString name = Queues.name(requested);
        call.auditTarget(name::toStringUtf8);
        return name;
    }

    private ResponseHeader header(Outcome outcome) {
        return node.header(outcome.revision());
    }

    private void commit(Call<?> call, Command.Txn txn, Consumer<Outcome.Transacted> next) {
        write(call, txn, Outcome.Transacted.class, next);
    }

    private <T extends Outcome> void write(Call<?> call, Command command, Class<T> expected, Consumer<T> next) {
        node.whenReady(
                call,
                () -> node.write(call, command, applied -> next.accept(Failures.expect(expected, applied.outcome()))));
    }
}
