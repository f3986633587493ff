package io.balsa.etcd.lock;

import com.google.protobuf.ByteString;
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
import io.balsa.etcd.proto.UnlockRequest;
import io.balsa.etcd.proto.UnlockResponse;
import io.balsa.etcd.rpc.Call;
import io.balsa.etcd.rpc.Handlers;
import io.balsa.etcd.rpc.Methods;
import io.balsa.etcd.rpc.RpcException;
import io.balsa.etcd.rpc.Service;
import io.balsa.etcd.rpc.StatusCode;
import io.balsa.etcd.support.EtcdNode;
import io.balsa.etcd.support.Keys;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.watch.WatchLoop;

/** Serves the Lock and Election methods. Owned by one event loop. */
public final class LockService implements Service {
    private final Queues queues;

    public LockService(EtcdNode node, WatchLoop loop) {
        this.queues = new Queues(node, loop);
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(Methods.LOCK, this::lock);
        handlers.unary(Methods.UNLOCK, this::unlock);
        handlers.unary(Methods.CAMPAIGN, this::campaign);
        handlers.unary(Methods.PROCLAIM, this::proclaim);
        handlers.unary(Methods.LEADER, this::leader);
        handlers.unary(Methods.OBSERVE, this::observe);
        handlers.unary(Methods.RESIGN, this::resign);
    }

    private void lock(LockRequest request, Call<LockResponse> call) {
        new Candidacy(
                        queues,
                        call,
                        request.getName(),
                        (own, outcome) -> call.reply(LockResponse.newBuilder()
                                .setHeader(queues.header(outcome))
                                .setKey(Keys.bytes(own.key()))
                                .build()))
                .start(request.getLease(), ByteString.EMPTY);
    }

    private void unlock(UnlockRequest request, Call<UnlockResponse> call) {
        call.auditTarget(request.getKey()::toStringUtf8);
        queues.commit(
                call,
                Queues.always(new TxnOperation.Delete(Keys.key(request.getKey()))),
                done -> call.reply(UnlockResponse.newBuilder()
                        .setHeader(queues.header(done))
                        .build()));
    }

    private void campaign(CampaignRequest request, Call<CampaignResponse> call) {
        new Candidacy(
                        queues,
                        call,
                        request.getName(),
                        (own, outcome) -> call.reply(CampaignResponse.newBuilder()
                                .setHeader(queues.header(outcome))
                                .setLeader(LeaderKey.newBuilder()
                                        .setName(request.getName())
                                        .setKey(Keys.bytes(own.key()))
                                        .setRev(own.createRevision())
                                        .setLease(own.lease()))
                                .build()))
                .start(request.getLease(), request.getValue());
    }

    private void proclaim(ProclaimRequest request, Call<ProclaimResponse> call) {
        LeaderKey leader = request.getLeader();
        Key key = keyOf(request.hasLeader(), leader, call);
        queues.commit(call, ifLeader(key, leader, Keys.update(key, request.getValue(), leader.getLease())), done -> {
            if (!done.succeeded()) {
                throw new RpcException(StatusCode.UNKNOWN.error("election: not leader"));
            }
            call.reply(
                    ProclaimResponse.newBuilder().setHeader(queues.header(done)).build());
        });
    }

    private void resign(ResignRequest request, Call<ResignResponse> call) {
        Key key = keyOf(request.hasLeader(), request.getLeader(), call);
        queues.commit(
                call,
                ifLeader(key, request.getLeader(), new TxnOperation.Delete(key)),
                done -> call.reply(ResignResponse.newBuilder()
                        .setHeader(queues.header(done))
                        .build()));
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
        call.auditTarget(request.getName()::toStringUtf8);
        queues.commit(
                call, Queues.always(Queues.first(Queues.range(request.getName()), RangeRead.Content.VALUES)), read -> {
                    KeyValue leader = Queues.found(read, 0);
                    if (leader == null) {
                        throw new RpcException(StatusCode.UNKNOWN.error("election: no leader"));
                    }
                    call.reply(LeaderResponse.newBuilder()
                            .setHeader(queues.header(read))
                            .setKv(Keys.message(leader))
                            .build());
                });
    }

    private void observe(LeaderRequest request, Call<LeaderResponse> call) {
        call.auditTarget(request.getName()::toStringUtf8);
        new Observation(queues, call, Queues.range(request.getName())).start();
    }
}
