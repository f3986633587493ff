package io.balsa.port.etcd.cluster;

import io.balsa.etcd.proto.AlarmRequest;
import io.balsa.etcd.proto.AlarmResponse;
import io.balsa.etcd.proto.AlarmType;
import io.balsa.etcd.proto.DefragmentResponse;
import io.balsa.etcd.proto.MoveLeaderRequest;
import io.balsa.etcd.proto.MoveLeaderResponse;
import io.balsa.etcd.proto.StatusResponse;
import io.balsa.kv.Role;
import io.balsa.node.LeaderTransfer;
import io.balsa.node.NodeStatus;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.raft.NodeId;
import io.balsa.report.metrics.StoreSizes;
import io.balsa.report.metrics.StoreView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The status, alarms and leadership transfers of the Maintenance service. */
public final class MaintenanceService implements Service {

    private final EtcdNode node;
    private final StoreView store;
    private final LeaderTransfer transfer;

    public MaintenanceService(EtcdNode node, StoreView store, LeaderTransfer transfer) {
        this.node = node;
        this.store = store;
        this.transfer = transfer;
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(
                Methods.STATUS,
                (request, call) ->
                        node.requireLocally(call, Role.ClusterPermission.NOTHING, () -> call.reply(status())));
        handlers.unary(Methods.ALARM, this::alarm);
        // Defragment has nothing to do, because the store compacts its files by itself.
        handlers.unary(
                Methods.DEFRAGMENT,
                (request, call) -> node.require(
                        call,
                        Role.ClusterPermission.OPERATE,
                        () -> call.reply(DefragmentResponse.getDefaultInstance())));
        handlers.unary(Methods.MOVE_LEADER, this::moveLeader);
    }

    private boolean isFull() {
        return store.spaceStatus().spaceAlarm() != null;
    }

    private StatusResponse status() {
        NodeStatus status = node.status();
        StoreSizes sizes = store.sizes().get();
        NodeId leader = status.leader();
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(node.header(status.state().revision()))
                .setVersion(ProbeService.SERVER_VERSION)
                .setDbSize(Math.max(sizes.stateBytes(), sizes.quotaUsedBytes()))
                .setDbSizeInUse(sizes.quotaUsedBytes())
                .setLeader(leader == null ? 0 : node.ids().member(leader))
                .setRaftIndex(status.log().commitIndex())
                .setRaftTerm(status.term())
                .setRaftAppliedIndex(status.state().appliedIndex())
                .setIsLearner(status.membership().contains(status.id())
                        && !status.membership().isVoter(status.id()));
        if (leader == null) {
            response.addErrors(Errors.NO_LEADER.message());
        }
        if (isFull()) {
            response.addErrors("memberID:" + node.ids().member(status.id()) + " alarm:NOSPACE");
        }
        return response.build();
    }

    /**
     * Handles etcd's Alarm call. The only alarm is NOSPACE, which clears by itself when space is freed, so a request to
     * deactivate it changes nothing.
     */
    private void alarm(AlarmRequest request, Call<AlarmResponse> call) {
        switch (request.getAction()) {
            case GET ->
                node.requireLocally(
                        call,
                        Role.ClusterPermission.NOTHING,
                        () -> call.reply(alarms(isFull() && request.getAlarm() != AlarmType.CORRUPT)));
            case DEACTIVATE -> node.require(call, Role.ClusterPermission.OPERATE, () -> call.reply(alarms(false)));
            case ACTIVATE, UNRECOGNIZED ->
                call.fail(StatusCode.UNIMPLEMENTED.error(
                        "Balsa raises and clears alarms automatically: use 'balsa status'"));
        }
    }

    private AlarmResponse alarms(boolean noSpace) {
        NodeStatus status = node.status();
        AlarmResponse.Builder response =
                AlarmResponse.newBuilder().setHeader(node.header(status.state().revision()));
        if (noSpace) {
            response.addAlarmsBuilder()
                    .setMemberID(node.ids().member(status.id()))
                    .setAlarm(AlarmType.NOSPACE);
        }
        return response.build();
    }

    private void moveLeader(MoveLeaderRequest request, Call<MoveLeaderResponse> call) {
        call.auditTarget(() -> Objects.toString(voter(request.getTargetID()), Long.toHexString(request.getTargetID())));
        node.require(call, Role.ClusterPermission.OPERATE, () -> {
            NodeId target = voter(request.getTargetID());
            if (target == null) {
                throw new RpcException(Errors.BAD_TRANSFEREE);
            }
            transfer.transfer(target, call.timeoutMillis(), call.then(result -> transferred(target, result, call)));
        });
    }

    private @Nullable NodeId voter(long id) {
        return node.status().membership().voters().stream()
                .filter(voter -> node.ids().member(voter) == id)
                .findFirst()
                .orElse(null);
    }

    private static void transferred(NodeId target, LeaderTransfer.Result result, Call<MoveLeaderResponse> call) {
        switch (result) {
            case LeaderTransfer.Result.Done done -> {
                if (done.leader().equals(target)) {
                    call.reply(MoveLeaderResponse.getDefaultInstance());
                } else {
                    call.fail(Errors.LEADER_CHANGED);
                }
            }
            case LeaderTransfer.Result.Refused refused -> call.fail(EtcdNode.error(refused.reason()));
            case LeaderTransfer.Result.NoTarget _ -> call.fail(Errors.BAD_TRANSFEREE);
            case LeaderTransfer.Result.TimedOut _ -> call.fail(Errors.TIMEOUT);
        }
    }
}
