package io.balsa.port.etcd.server;

import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;
import java.util.List;

/** Explains what to use instead of the etcd methods that Balsa does not implement. */
final class Unsupported {
    private static final int PATH_CHARS_MAX = 200;

    /**
     * The advice for one unsupported method, which is identified by its gRPC name and by its path in the JSON gateway.
     */
    private record Advice(String grpc, String gateway, String text) {
        boolean matches(String path) {
            return path.startsWith("/etcdserverpb." + grpc) || path.startsWith("/v3/" + gateway);
        }
    }

    private static final List<Advice> ADVICE = List.of(
            new Advice("Cluster/MemberAdd", "cluster/member/add", "use 'balsa member add'"),
            new Advice("Cluster/MemberRemove", "cluster/member/remove", "use 'balsa member remove'"),
            new Advice(
                    "Cluster/MemberUpdate",
                    "cluster/member/update",
                    "restart the member with 'balsa server --advertise-raft'"),
            new Advice(
                    "Cluster/MemberPromote",
                    "cluster/member/promote",
                    "'balsa member add' promotes a new member when it has caught up"),
            new Advice(
                    "Maintenance/Downgrade", "maintenance/downgrade", "see docs/operating/upgrade.md for downgrades"));

    private Unsupported() {}

    static RpcError error(String path) {
        String shown = path.length() > PATH_CHARS_MAX ? path.substring(0, PATH_CHARS_MAX) + "..." : path;
        String advice = ADVICE.stream()
                .filter(candidate -> candidate.matches(path))
                .map(found -> ": " + found.text())
                .findFirst()
                .orElse("");
        return StatusCode.UNIMPLEMENTED.error("Balsa does not implement " + shown + advice);
    }
}
