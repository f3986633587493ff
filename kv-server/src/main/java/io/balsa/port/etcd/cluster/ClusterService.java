package io.balsa.port.etcd.cluster;

import io.balsa.etcd.proto.MemberListRequest;
import io.balsa.etcd.proto.MemberListResponse;
import io.balsa.kv.Role;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.support.EtcdNode;
import java.util.List;
import java.util.function.Consumer;

/**
 * {@code Cluster.MemberList}. Clients use it to discover endpoints before they authenticate, so it needs no credentials. Raft
 * addresses are included only for callers who may view the cluster.
 */
public final class ClusterService implements Service {
    private final EtcdNode node;
    private final MemberUrls urls;

    public ClusterService(EtcdNode node, MemberUrls urls) {
        this.node = node;
        this.urls = urls;
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(Methods.MEMBER_LIST, this::list);
    }

    private void list(MemberListRequest request, Call<MemberListResponse> call) {
        Runnable respond = () -> {
            Consumer<Boolean> known = call.then(complete -> call.reply(members(call)));
            urls.whenKnown().onComplete(result -> known.accept(result.succeeded()));
        };
        if (request.getLinearizable()) {
            node.whenCurrent(call, respond);
        } else {
            respond.run();
        }
    }

    private MemberListResponse members(Call<?> call) {
        boolean mayView = node.access().isPermitted(node.caller(call), Role.ClusterPermission.VIEW);
        MemberListResponse.Builder response = MemberListResponse.newBuilder().setHeader(node.header(0));
        for (var member : node.status().membership().members()) {
            response.addMembersBuilder()
                    .setID(node.ids().member(member.id()))
                    .setName(member.id().toString())
                    .addAllPeerURLs(mayView ? List.of("tcp://" + member.address()) : List.of())
                    .addAllClientURLs(urls.of(member.id()))
                    .setIsLearner(!member.isVoter());
        }
        return response.build();
    }
}
