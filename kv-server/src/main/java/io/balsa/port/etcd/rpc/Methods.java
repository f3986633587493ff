package io.balsa.port.etcd.rpc;

import static io.balsa.port.etcd.rpc.Method.Effect.ADMINISTER;
import static io.balsa.port.etcd.rpc.Method.Effect.READ;
import static io.balsa.port.etcd.rpc.Method.Effect.WRITE;
import static io.balsa.port.etcd.rpc.Method.Kind.BIDIRECTIONAL;
import static io.balsa.port.etcd.rpc.Method.Kind.BLOCKING;
import static io.balsa.port.etcd.rpc.Method.Kind.PROBE;
import static io.balsa.port.etcd.rpc.Method.Kind.SERVER_STREAM;
import static io.balsa.port.etcd.rpc.Method.Kind.UNARY;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.balsa.etcd.proto.AlarmRequest;
import io.balsa.etcd.proto.AlarmResponse;
import io.balsa.etcd.proto.AuthChangeResponse;
import io.balsa.etcd.proto.AuthDisableRequest;
import io.balsa.etcd.proto.AuthEnableRequest;
import io.balsa.etcd.proto.AuthFile;
import io.balsa.etcd.proto.AuthRoleAddRequest;
import io.balsa.etcd.proto.AuthRoleDeleteRequest;
import io.balsa.etcd.proto.AuthRoleGetRequest;
import io.balsa.etcd.proto.AuthRoleGetResponse;
import io.balsa.etcd.proto.AuthRoleGrantPermissionRequest;
import io.balsa.etcd.proto.AuthRoleListRequest;
import io.balsa.etcd.proto.AuthRoleListResponse;
import io.balsa.etcd.proto.AuthRoleRevokePermissionRequest;
import io.balsa.etcd.proto.AuthStatusRequest;
import io.balsa.etcd.proto.AuthStatusResponse;
import io.balsa.etcd.proto.AuthUserAddRequest;
import io.balsa.etcd.proto.AuthUserChangePasswordRequest;
import io.balsa.etcd.proto.AuthUserDeleteRequest;
import io.balsa.etcd.proto.AuthUserGetRequest;
import io.balsa.etcd.proto.AuthUserGetResponse;
import io.balsa.etcd.proto.AuthUserGrantRoleRequest;
import io.balsa.etcd.proto.AuthUserListRequest;
import io.balsa.etcd.proto.AuthUserListResponse;
import io.balsa.etcd.proto.AuthUserRevokeRoleRequest;
import io.balsa.etcd.proto.AuthenticateRequest;
import io.balsa.etcd.proto.AuthenticateResponse;
import io.balsa.etcd.proto.CampaignRequest;
import io.balsa.etcd.proto.CampaignResponse;
import io.balsa.etcd.proto.ClusterFile;
import io.balsa.etcd.proto.CompactionRequest;
import io.balsa.etcd.proto.CompactionResponse;
import io.balsa.etcd.proto.DefragmentRequest;
import io.balsa.etcd.proto.DefragmentResponse;
import io.balsa.etcd.proto.DeleteRangeRequest;
import io.balsa.etcd.proto.DeleteRangeResponse;
import io.balsa.etcd.proto.ElectionFile;
import io.balsa.etcd.proto.HashKVRequest;
import io.balsa.etcd.proto.HashKVResponse;
import io.balsa.etcd.proto.HashRequest;
import io.balsa.etcd.proto.HashResponse;
import io.balsa.etcd.proto.HealthCheckRequest;
import io.balsa.etcd.proto.HealthCheckResponse;
import io.balsa.etcd.proto.HealthFile;
import io.balsa.etcd.proto.HealthResponse;
import io.balsa.etcd.proto.KvFile;
import io.balsa.etcd.proto.LeaderRequest;
import io.balsa.etcd.proto.LeaderResponse;
import io.balsa.etcd.proto.LeaseFile;
import io.balsa.etcd.proto.LeaseGrantRequest;
import io.balsa.etcd.proto.LeaseGrantResponse;
import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.LeaseKeepAliveResponse;
import io.balsa.etcd.proto.LeaseLeasesRequest;
import io.balsa.etcd.proto.LeaseLeasesResponse;
import io.balsa.etcd.proto.LeaseRevokeRequest;
import io.balsa.etcd.proto.LeaseRevokeResponse;
import io.balsa.etcd.proto.LeaseTimeToLiveRequest;
import io.balsa.etcd.proto.LeaseTimeToLiveResponse;
import io.balsa.etcd.proto.LockFile;
import io.balsa.etcd.proto.LockRequest;
import io.balsa.etcd.proto.LockResponse;
import io.balsa.etcd.proto.MaintenanceFile;
import io.balsa.etcd.proto.MemberListRequest;
import io.balsa.etcd.proto.MemberListResponse;
import io.balsa.etcd.proto.MoveLeaderRequest;
import io.balsa.etcd.proto.MoveLeaderResponse;
import io.balsa.etcd.proto.ProbeRequest;
import io.balsa.etcd.proto.ProclaimRequest;
import io.balsa.etcd.proto.ProclaimResponse;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.PutResponse;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.etcd.proto.ResignRequest;
import io.balsa.etcd.proto.ResignResponse;
import io.balsa.etcd.proto.SnapshotRequest;
import io.balsa.etcd.proto.SnapshotResponse;
import io.balsa.etcd.proto.StatusRequest;
import io.balsa.etcd.proto.StatusResponse;
import io.balsa.etcd.proto.TextResponse;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.etcd.proto.TxnResponse;
import io.balsa.etcd.proto.UnlockRequest;
import io.balsa.etcd.proto.UnlockResponse;
import io.balsa.etcd.proto.VersionResponse;
import io.balsa.etcd.proto.WatchFile;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import java.util.List;

/**
 * The methods of etcd's API that this port can serve. The {@code .proto} files declare their names, types and streams,
 * and this table adds their effects and their paths in the JSON gateway.
 */
public final class Methods {
    private static final FileDescriptor KV_SERVICE = KvFile.getDescriptor();
    private static final FileDescriptor WATCH_SERVICE = WatchFile.getDescriptor();
    private static final FileDescriptor LEASE_SERVICE = LeaseFile.getDescriptor();
    private static final FileDescriptor LOCK_SERVICE = LockFile.getDescriptor();
    private static final FileDescriptor ELECTION_SERVICE = ElectionFile.getDescriptor();
    private static final FileDescriptor CLUSTER_SERVICE = ClusterFile.getDescriptor();
    private static final FileDescriptor MAINTENANCE_SERVICE = MaintenanceFile.getDescriptor();
    private static final FileDescriptor AUTH_SERVICE = AuthFile.getDescriptor();
    private static final FileDescriptor HEALTH_SERVICE = HealthFile.getDescriptor();

    public static final Method<RangeRequest, RangeResponse> RANGE = rpc(KV_SERVICE, "Range", READ, "kv/range");
    public static final Method<PutRequest, PutResponse> PUT = rpc(KV_SERVICE, "Put", WRITE, "kv/put");
    public static final Method<DeleteRangeRequest, DeleteRangeResponse> DELETE_RANGE =
            rpc(KV_SERVICE, "DeleteRange", WRITE, "kv/deleterange");
    public static final Method<TxnRequest, TxnResponse> TXN = rpc(KV_SERVICE, "Txn", WRITE, "kv/txn");
    public static final Method<CompactionRequest, CompactionResponse> COMPACT =
            rpc(KV_SERVICE, "Compact", ADMINISTER, "kv/compaction");

    public static final Method<WatchRequest, WatchResponse> WATCH = rpc(WATCH_SERVICE, "Watch", READ, "watch");

    public static final Method<LeaseGrantRequest, LeaseGrantResponse> LEASE_GRANT =
            rpc(LEASE_SERVICE, "LeaseGrant", WRITE, "lease/grant");
    public static final Method<LeaseRevokeRequest, LeaseRevokeResponse> LEASE_REVOKE =
            rpc(LEASE_SERVICE, "LeaseRevoke", WRITE, "lease/revoke", "kv/lease/revoke");
    public static final Method<LeaseKeepAliveRequest, LeaseKeepAliveResponse> LEASE_KEEP_ALIVE =
            rpc(LEASE_SERVICE, "LeaseKeepAlive", WRITE, "lease/keepalive");
    public static final Method<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> LEASE_TIME_TO_LIVE =
            rpc(LEASE_SERVICE, "LeaseTimeToLive", READ, "lease/timetolive", "kv/lease/timetolive");
    public static final Method<LeaseLeasesRequest, LeaseLeasesResponse> LEASE_LEASES =
            rpc(LEASE_SERVICE, "LeaseLeases", READ, "lease/leases", "kv/lease/leases");

    public static final Method<LockRequest, LockResponse> LOCK =
            blocking(rpc(LOCK_SERVICE, "Lock", WRITE, "lock/lock"));
    public static final Method<UnlockRequest, UnlockResponse> UNLOCK =
            rpc(LOCK_SERVICE, "Unlock", WRITE, "lock/unlock");

    public static final Method<CampaignRequest, CampaignResponse> CAMPAIGN =
            blocking(rpc(ELECTION_SERVICE, "Campaign", WRITE, "election/campaign"));
    public static final Method<ProclaimRequest, ProclaimResponse> PROCLAIM =
            rpc(ELECTION_SERVICE, "Proclaim", WRITE, "election/proclaim");
    public static final Method<LeaderRequest, LeaderResponse> LEADER =
            rpc(ELECTION_SERVICE, "Leader", READ, "election/leader");
    public static final Method<LeaderRequest, LeaderResponse> OBSERVE =
            rpc(ELECTION_SERVICE, "Observe", READ, "election/observe");
    public static final Method<ResignRequest, ResignResponse> RESIGN =
            rpc(ELECTION_SERVICE, "Resign", WRITE, "election/resign");

    public static final Method<MemberListRequest, MemberListResponse> MEMBER_LIST =
            rpc(CLUSTER_SERVICE, "MemberList", READ, "cluster/member/list");

    public static final Method<StatusRequest, StatusResponse> STATUS =
            rpc(MAINTENANCE_SERVICE, "Status", READ, "maintenance/status");
    public static final Method<AlarmRequest, AlarmResponse> ALARM =
            rpc(MAINTENANCE_SERVICE, "Alarm", READ, "maintenance/alarm");
    public static final Method<DefragmentRequest, DefragmentResponse> DEFRAGMENT =
            rpc(MAINTENANCE_SERVICE, "Defragment", READ, "maintenance/defragment");
    public static final Method<MoveLeaderRequest, MoveLeaderResponse> MOVE_LEADER =
            rpc(MAINTENANCE_SERVICE, "MoveLeader", ADMINISTER, "maintenance/transfer-leadership");

    public static final Method<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE =
            rpc(AUTH_SERVICE, "Authenticate", READ, "auth/authenticate");
    public static final Method<AuthStatusRequest, AuthStatusResponse> AUTH_STATUS =
            rpc(AUTH_SERVICE, "AuthStatus", READ, "auth/status");
    public static final Method<AuthEnableRequest, AuthChangeResponse> AUTH_ENABLE =
            rpc(AUTH_SERVICE, "AuthEnable", ADMINISTER, "auth/enable");
    public static final Method<AuthDisableRequest, AuthChangeResponse> AUTH_DISABLE =
            rpc(AUTH_SERVICE, "AuthDisable", ADMINISTER, "auth/disable");
    public static final Method<AuthUserAddRequest, AuthChangeResponse> USER_ADD =
            rpc(AUTH_SERVICE, "UserAdd", ADMINISTER, "auth/user/add");
    public static final Method<AuthUserGetRequest, AuthUserGetResponse> USER_GET =
            rpc(AUTH_SERVICE, "UserGet", READ, "auth/user/get");
    public static final Method<AuthUserListRequest, AuthUserListResponse> USER_LIST =
            rpc(AUTH_SERVICE, "UserList", READ, "auth/user/list");
    public static final Method<AuthUserDeleteRequest, AuthChangeResponse> USER_DELETE =
            rpc(AUTH_SERVICE, "UserDelete", ADMINISTER, "auth/user/delete");
    public static final Method<AuthUserChangePasswordRequest, AuthChangeResponse> USER_CHANGE_PASSWORD =
            rpc(AUTH_SERVICE, "UserChangePassword", ADMINISTER, "auth/user/changepw");
    public static final Method<AuthUserGrantRoleRequest, AuthChangeResponse> USER_GRANT_ROLE =
            rpc(AUTH_SERVICE, "UserGrantRole", ADMINISTER, "auth/user/grant");
    public static final Method<AuthUserRevokeRoleRequest, AuthChangeResponse> USER_REVOKE_ROLE =
            rpc(AUTH_SERVICE, "UserRevokeRole", ADMINISTER, "auth/user/revoke");
    public static final Method<AuthRoleAddRequest, AuthChangeResponse> ROLE_ADD =
            rpc(AUTH_SERVICE, "RoleAdd", ADMINISTER, "auth/role/add");
    public static final Method<AuthRoleGetRequest, AuthRoleGetResponse> ROLE_GET =
            rpc(AUTH_SERVICE, "RoleGet", READ, "auth/role/get");
    public static final Method<AuthRoleListRequest, AuthRoleListResponse> ROLE_LIST =
            rpc(AUTH_SERVICE, "RoleList", READ, "auth/role/list");
    public static final Method<AuthRoleDeleteRequest, AuthChangeResponse> ROLE_DELETE =
            rpc(AUTH_SERVICE, "RoleDelete", ADMINISTER, "auth/role/delete");
    public static final Method<AuthRoleGrantPermissionRequest, AuthChangeResponse> ROLE_GRANT_PERMISSION =
            rpc(AUTH_SERVICE, "RoleGrantPermission", ADMINISTER, "auth/role/grant");
    public static final Method<AuthRoleRevokePermissionRequest, AuthChangeResponse> ROLE_REVOKE_PERMISSION =
            rpc(AUTH_SERVICE, "RoleRevokePermission", ADMINISTER, "auth/role/revoke");

    public static final Method<HealthCheckRequest, HealthCheckResponse> HEALTH_CHECK =
            rpc(HEALTH_SERVICE, "Check", READ);

    public static final Method<HealthCheckRequest, HealthCheckResponse> HEALTH_WATCH =
            rpc(HEALTH_SERVICE, "Watch", READ);

    public static final Method<ProbeRequest, VersionResponse> VERSION =
            probe(VersionResponse.getDefaultInstance(), "/version");
    public static final Method<ProbeRequest, HealthResponse> HEALTH =
            probe(HealthResponse.getDefaultInstance(), "/health");
    public static final Method<ProbeRequest, TextResponse> LIVEZ =
            probe(TextResponse.getDefaultInstance(), "/livez", "/livez/serializable_read");
    public static final Method<ProbeRequest, TextResponse> READYZ = probe(
            TextResponse.getDefaultInstance(),
            "/readyz",
            "/readyz/data_corruption",
            "/readyz/serializable_read",
            "/readyz/linearizable_read",
            "/readyz/non_learner");

    public static final Method<HashRequest, HashResponse> HASH =
            rpc(MAINTENANCE_SERVICE, "Hash", READ, "maintenance/hash");

    public static final Method<HashKVRequest, HashKVResponse> HASH_KV =
            rpc(MAINTENANCE_SERVICE, "HashKV", READ, "maintenance/hashkv");

    public static final Method<SnapshotRequest, SnapshotResponse> SNAPSHOT =
            rpc(MAINTENANCE_SERVICE, "Snapshot", ADMINISTER, "maintenance/snapshot");

    public static final Method<ProbeRequest, TextResponse> METRICS =
            probe(TextResponse.getDefaultInstance(), "/metrics");

    private Methods() {}

    /** Returns whether the method is a health check or {@code /version}. */
    public static boolean isProbe(Method<?, ?> method) {
        return method.kind() == PROBE ? !method.equals(METRICS) : method.name().startsWith("grpc.health.");
    }

    /** Returns a method of the only service in {@code file}. {@code MethodsTest} checks the type arguments. */
    private static <Q extends Message, R extends Message> Method<Q, R> rpc(
            FileDescriptor file, String name, Method.Effect effect, String... paths) {
        MethodDescriptor rpc = file.getServices().getFirst().findMethodByName(name);
        Method.Kind kind = rpc.isClientStreaming() ? BIDIRECTIONAL : rpc.isServerStreaming() ? SERVER_STREAM : UNARY;
        @SuppressWarnings("unchecked")
        Method<Q, R> method = new Method<>(
                rpc.getService().getFullName() + "/" + name,
                List.of(paths),
                kind,
                effect,
                (Q) emptyMessage(rpc.getInputType()),
                (R) emptyMessage(rpc.getOutputType()));
        return method;
    }

    /** Protobuf has no other way from a descriptor to its generated class. */
    private static Message emptyMessage(Descriptor type) {
        try {
            Class<?> generated = Class.forName(KvFile.class.getPackageName() + "." + type.getName());
            return (Message) generated.getMethod("getDefaultInstance").invoke(null);
        } catch (ReflectiveOperationException missing) {
            throw new LinkageError("no generated class for " + type.getFullName(), missing);
        }
    }

    private static <Q extends Message, R extends Message> Method<Q, R> blocking(Method<Q, R> unary) {
        return new Method<>(unary.name(), unary.paths(), BLOCKING, unary.effect(), unary.request(), unary.response());
    }

    private static <R extends Message> Method<ProbeRequest, R> probe(R response, String path, String... subpaths) {
        return new Method<>(path, List.of(subpaths), PROBE, READ, ProbeRequest.getDefaultInstance(), response);
    }
}
