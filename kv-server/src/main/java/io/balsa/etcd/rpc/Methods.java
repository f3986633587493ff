package io.balsa.etcd.rpc;

import static io.balsa.etcd.rpc.Method.Effect.ADMINISTER;
import static io.balsa.etcd.rpc.Method.Effect.READ;
import static io.balsa.etcd.rpc.Method.Effect.WRITE;
import static io.balsa.etcd.rpc.Method.Kind.BIDIRECTIONAL;
import static io.balsa.etcd.rpc.Method.Kind.BLOCKING;
import static io.balsa.etcd.rpc.Method.Kind.PROBE;
import static io.balsa.etcd.rpc.Method.Kind.SERVER_STREAM;
import static io.balsa.etcd.rpc.Method.Kind.UNARY;

import com.google.protobuf.Message;
import io.balsa.etcd.proto.AlarmRequest;
import io.balsa.etcd.proto.AlarmResponse;
import io.balsa.etcd.proto.AuthChangeResponse;
import io.balsa.etcd.proto.AuthDisableRequest;
import io.balsa.etcd.proto.AuthEnableRequest;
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
import io.balsa.etcd.proto.CompactionRequest;
import io.balsa.etcd.proto.CompactionResponse;
import io.balsa.etcd.proto.DefragmentRequest;
import io.balsa.etcd.proto.DefragmentResponse;
import io.balsa.etcd.proto.DeleteRangeRequest;
import io.balsa.etcd.proto.DeleteRangeResponse;
import io.balsa.etcd.proto.HashKVRequest;
import io.balsa.etcd.proto.HashKVResponse;
import io.balsa.etcd.proto.HashRequest;
import io.balsa.etcd.proto.HashResponse;
import io.balsa.etcd.proto.HealthCheckRequest;
import io.balsa.etcd.proto.HealthCheckResponse;
import io.balsa.etcd.proto.HealthResponse;
import io.balsa.etcd.proto.LeaderRequest;
import io.balsa.etcd.proto.LeaderResponse;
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
import io.balsa.etcd.proto.LockRequest;
import io.balsa.etcd.proto.LockResponse;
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
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import java.util.List;

/** The methods of etcd's API that this port can serve. */
public final class Methods {
    public static final Method<RangeRequest, RangeResponse> RANGE = new Method<>(
            "etcdserverpb.KV/Range",
            List.of("kv/range"),
            UNARY,
            READ,
            RangeRequest.getDefaultInstance(),
            RangeResponse.getDefaultInstance());
    public static final Method<PutRequest, PutResponse> PUT = new Method<>(
            "etcdserverpb.KV/Put",
            List.of("kv/put"),
            UNARY,
            WRITE,
            PutRequest.getDefaultInstance(),
            PutResponse.getDefaultInstance());
    public static final Method<DeleteRangeRequest, DeleteRangeResponse> DELETE_RANGE = new Method<>(
            "etcdserverpb.KV/DeleteRange",
            List.of("kv/deleterange"),
            UNARY,
            WRITE,
            DeleteRangeRequest.getDefaultInstance(),
            DeleteRangeResponse.getDefaultInstance());
    public static final Method<TxnRequest, TxnResponse> TXN = new Method<>(
            "etcdserverpb.KV/Txn",
            List.of("kv/txn"),
            UNARY,
            WRITE,
            TxnRequest.getDefaultInstance(),
            TxnResponse.getDefaultInstance());
    public static final Method<CompactionRequest, CompactionResponse> COMPACT = new Method<>(
            "etcdserverpb.KV/Compact",
            List.of("kv/compaction"),
            UNARY,
            ADMINISTER,
            CompactionRequest.getDefaultInstance(),
            CompactionResponse.getDefaultInstance());

    public static final Method<WatchRequest, WatchResponse> WATCH = new Method<>(
            "etcdserverpb.Watch/Watch",
            List.of("watch"),
            BIDIRECTIONAL,
            READ,
            WatchRequest.getDefaultInstance(),
            WatchResponse.getDefaultInstance());

    public static final Method<LeaseGrantRequest, LeaseGrantResponse> LEASE_GRANT = new Method<>(
            "etcdserverpb.Lease/LeaseGrant",
            List.of("lease/grant"),
            UNARY,
            WRITE,
            LeaseGrantRequest.getDefaultInstance(),
            LeaseGrantResponse.getDefaultInstance());
    public static final Method<LeaseRevokeRequest, LeaseRevokeResponse> LEASE_REVOKE = new Method<>(
            "etcdserverpb.Lease/LeaseRevoke",
            List.of("lease/revoke", "kv/lease/revoke"),
            UNARY,
            WRITE,
            LeaseRevokeRequest.getDefaultInstance(),
            LeaseRevokeResponse.getDefaultInstance());
    public static final Method<LeaseKeepAliveRequest, LeaseKeepAliveResponse> LEASE_KEEP_ALIVE = new Method<>(
            "etcdserverpb.Lease/LeaseKeepAlive",
            List.of("lease/keepalive"),
            BIDIRECTIONAL,
            WRITE,
            LeaseKeepAliveRequest.getDefaultInstance(),
            LeaseKeepAliveResponse.getDefaultInstance());
    public static final Method<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> LEASE_TIME_TO_LIVE = new Method<>(
            "etcdserverpb.Lease/LeaseTimeToLive",
            List.of("lease/timetolive", "kv/lease/timetolive"),
            UNARY,
            READ,
            LeaseTimeToLiveRequest.getDefaultInstance(),
            LeaseTimeToLiveResponse.getDefaultInstance());
    public static final Method<LeaseLeasesRequest, LeaseLeasesResponse> LEASE_LEASES = new Method<>(
            "etcdserverpb.Lease/LeaseLeases",
            List.of("lease/leases", "kv/lease/leases"),
            UNARY,
            READ,
            LeaseLeasesRequest.getDefaultInstance(),
            LeaseLeasesResponse.getDefaultInstance());

    public static final Method<LockRequest, LockResponse> LOCK = new Method<>(
            "v3lockpb.Lock/Lock",
            List.of("lock/lock"),
            BLOCKING,
            WRITE,
            LockRequest.getDefaultInstance(),
            LockResponse.getDefaultInstance());
    public static final Method<UnlockRequest, UnlockResponse> UNLOCK = new Method<>(
            "v3lockpb.Lock/Unlock",
            List.of("lock/unlock"),
            UNARY,
            WRITE,
            UnlockRequest.getDefaultInstance(),
            UnlockResponse.getDefaultInstance());

    public static final Method<CampaignRequest, CampaignResponse> CAMPAIGN = new Method<>(
            "v3electionpb.Election/Campaign",
            List.of("election/campaign"),
            BLOCKING,
            WRITE,
            CampaignRequest.getDefaultInstance(),
            CampaignResponse.getDefaultInstance());
    public static final Method<ProclaimRequest, ProclaimResponse> PROCLAIM = new Method<>(
            "v3electionpb.Election/Proclaim",
            List.of("election/proclaim"),
            UNARY,
            WRITE,
            ProclaimRequest.getDefaultInstance(),
            ProclaimResponse.getDefaultInstance());
    public static final Method<LeaderRequest, LeaderResponse> LEADER = new Method<>(
            "v3electionpb.Election/Leader",
            List.of("election/leader"),
            UNARY,
            READ,
            LeaderRequest.getDefaultInstance(),
            LeaderResponse.getDefaultInstance());
    public static final Method<LeaderRequest, LeaderResponse> OBSERVE = new Method<>(
            "v3electionpb.Election/Observe",
            List.of("election/observe"),
            SERVER_STREAM,
            READ,
            LeaderRequest.getDefaultInstance(),
            LeaderResponse.getDefaultInstance());
    public static final Method<ResignRequest, ResignResponse> RESIGN = new Method<>(
            "v3electionpb.Election/Resign",
            List.of("election/resign"),
            UNARY,
            WRITE,
            ResignRequest.getDefaultInstance(),
            ResignResponse.getDefaultInstance());

    public static final Method<MemberListRequest, MemberListResponse> MEMBER_LIST = new Method<>(
            "etcdserverpb.Cluster/MemberList",
            List.of("cluster/member/list"),
            UNARY,
            READ,
            MemberListRequest.getDefaultInstance(),
            MemberListResponse.getDefaultInstance());

    public static final Method<StatusRequest, StatusResponse> STATUS = new Method<>(
            "etcdserverpb.Maintenance/Status",
            List.of("maintenance/status"),
            UNARY,
            READ,
            StatusRequest.getDefaultInstance(),
            StatusResponse.getDefaultInstance());
    public static final Method<AlarmRequest, AlarmResponse> ALARM = new Method<>(
            "etcdserverpb.Maintenance/Alarm",
            List.of("maintenance/alarm"),
            UNARY,
            READ,
            AlarmRequest.getDefaultInstance(),
            AlarmResponse.getDefaultInstance());
    public static final Method<DefragmentRequest, DefragmentResponse> DEFRAGMENT = new Method<>(
            "etcdserverpb.Maintenance/Defragment",
            List.of("maintenance/defragment"),
            UNARY,
            READ,
            DefragmentRequest.getDefaultInstance(),
            DefragmentResponse.getDefaultInstance());
    public static final Method<MoveLeaderRequest, MoveLeaderResponse> MOVE_LEADER = new Method<>(
            "etcdserverpb.Maintenance/MoveLeader",
            List.of("maintenance/transfer-leadership"),
            UNARY,
            ADMINISTER,
            MoveLeaderRequest.getDefaultInstance(),
            MoveLeaderResponse.getDefaultInstance());

    public static final Method<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE = new Method<>(
            "etcdserverpb.Auth/Authenticate",
            List.of("auth/authenticate"),
            UNARY,
            READ,
            AuthenticateRequest.getDefaultInstance(),
            AuthenticateResponse.getDefaultInstance());
    public static final Method<AuthStatusRequest, AuthStatusResponse> AUTH_STATUS = new Method<>(
            "etcdserverpb.Auth/AuthStatus",
            List.of("auth/status"),
            UNARY,
            READ,
            AuthStatusRequest.getDefaultInstance(),
            AuthStatusResponse.getDefaultInstance());
    public static final Method<AuthEnableRequest, AuthChangeResponse> AUTH_ENABLE = auth(
            "AuthEnable",
            "enable",
            ADMINISTER,
            AuthEnableRequest.getDefaultInstance(),
            AuthChangeResponse.getDefaultInstance());
    public static final Method<AuthDisableRequest, AuthChangeResponse> AUTH_DISABLE = auth(
            "AuthDisable",
            "disable",
            ADMINISTER,
            AuthDisableRequest.getDefaultInstance(),
            AuthChangeResponse.getDefaultInstance());
    public static final Method<AuthUserAddRequest, AuthChangeResponse> USER_ADD = auth(
            "UserAdd",
            "user/add",
            ADMINISTER,
            AuthUserAddRequest.getDefaultInstance(),
            AuthChangeResponse.getDefaultInstance());
    public static final Method<AuthUserGetRequest, AuthUserGetResponse> USER_GET = auth(
            "UserGet",
            "user/get",
            READ,
            AuthUserGetRequest.getDefaultInstance(),
            AuthUserGetResponse.getDefaultInstance());
    public static final Method<AuthUserListRequest, AuthUserListResponse> USER_LIST = auth(
            "UserList",
            "user/list",
            READ,
            AuthUserListRequest.getDefaultInstance(),
            AuthUserListResponse.getDefaultInstance());
    public static final Method<AuthUserDeleteRequest, AuthChangeResponse> USER_DELETE = auth(
            "UserDelete",
            "user/delete",
            ADMINISTER,
            AuthUserDeleteRequest.getDefaultInstance(),
            AuthChangeResponse.getDefaultInstance());
    public static final Method<AuthUserChangePasswordRequest, AuthChangeResponse> USER_CHANGE_PASSWORD = auth(
            "UserChangePassword",
            "user/changepw",
            ADMINISTER,
            AuthUserChangePasswordRequest.getDefaultInstance(),
            AuthChangeResponse.getDefaultInstance());
    public static final Method<AuthUserGrantRoleRequest, AuthChangeResponse> USER_GRANT_ROLE = auth(
            "UserGrantRole",
            "user/grant",
            ADMINISTER,
            AuthUserGrantRoleRequest.getDefaultInstance(),
            AuthChangeResponse.getDefaultInstance());
    public static final Method<AuthUserRevokeRoleRequest, AuthChangeResponse> USER_REVOKE_ROLE = auth(
            "UserRevokeRole",
            "user/revoke",
            ADMINISTER,
            AuthUserRevokeRoleRequest.getDefaultInstance(),
            AuthChangeResponse.getDefaultInstance());
    public static final Method<AuthRoleAddRequest, AuthChangeResponse> ROLE_ADD = auth(
            "RoleAdd",
            "role/add",
            ADMINISTER,
            AuthRoleAddRequest.getDefaultInstance(),
            AuthChangeResponse.getDefaultInstance());
    public static final Method<AuthRoleGetRequest, AuthRoleGetResponse> ROLE_GET = auth(
            "RoleGet",
            "role/get",
            READ,
            AuthRoleGetRequest.getDefaultInstance(),
            AuthRoleGetResponse.getDefaultInstance());
    public static final Method<AuthRoleListRequest, AuthRoleListResponse> ROLE_LIST = auth(
            "RoleList",
            "role/list",
            READ,
            AuthRoleListRequest.getDefaultInstance(),
            AuthRoleListResponse.getDefaultInstance());
    public static final Method<AuthRoleDeleteRequest, AuthChangeResponse> ROLE_DELETE = auth(
            "RoleDelete",
            "role/delete",
            ADMINISTER,
            AuthRoleDeleteRequest.getDefaultInstance(),
            AuthChangeResponse.getDefaultInstance());
    public static final Method<AuthRoleGrantPermissionRequest, AuthChangeResponse> ROLE_GRANT_PERMISSION = auth(
            "RoleGrantPermission",
            "role/grant",
            ADMINISTER,
            AuthRoleGrantPermissionRequest.getDefaultInstance(),
            AuthChangeResponse.getDefaultInstance());
    public static final Method<AuthRoleRevokePermissionRequest, AuthChangeResponse> ROLE_REVOKE_PERMISSION = auth(
            "RoleRevokePermission",
            "role/revoke",
            ADMINISTER,
            AuthRoleRevokePermissionRequest.getDefaultInstance(),
            AuthChangeResponse.getDefaultInstance());

    public static final Method<HealthCheckRequest, HealthCheckResponse> HEALTH_CHECK = new Method<>(
            "grpc.health.v1.Health/Check",
            List.of(),
            UNARY,
            READ,
            HealthCheckRequest.getDefaultInstance(),
            HealthCheckResponse.getDefaultInstance());

    public static final Method<HealthCheckRequest, HealthCheckResponse> HEALTH_WATCH = new Method<>(
            "grpc.health.v1.Health/Watch",
            List.of(),
            SERVER_STREAM,
            READ,
            HealthCheckRequest.getDefaultInstance(),
            HealthCheckResponse.getDefaultInstance());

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

    public static final Method<HashRequest, HashResponse> HASH = new Method<>(
            "etcdserverpb.Maintenance/Hash",
            List.of("maintenance/hash"),
            UNARY,
            READ,
            HashRequest.getDefaultInstance(),
            HashResponse.getDefaultInstance());

    public static final Method<HashKVRequest, HashKVResponse> HASH_KV = new Method<>(
            "etcdserverpb.Maintenance/HashKV",
            List.of("maintenance/hashkv"),
            UNARY,
            READ,
            HashKVRequest.getDefaultInstance(),
            HashKVResponse.getDefaultInstance());

    public static final Method<SnapshotRequest, SnapshotResponse> SNAPSHOT = new Method<>(
            "etcdserverpb.Maintenance/Snapshot",
            List.of("maintenance/snapshot"),
            SERVER_STREAM,
            ADMINISTER,
            SnapshotRequest.getDefaultInstance(),
            SnapshotResponse.getDefaultInstance());

    public static final Method<ProbeRequest, TextResponse> METRICS =
            probe(TextResponse.getDefaultInstance(), "/metrics");

    private Methods() {}

    /** Returns whether the method is a health check or {@code /version}. */
    public static boolean isProbe(Method<?, ?> method) {
        return method.kind() == PROBE ? !method.equals(METRICS) : method.name().startsWith("grpc.health.");
    }

    private static <Q extends Message, R extends Message> Method<Q, R> auth(
            String name, String path, Method.Effect effect, Q request, R response) {
        return new Method<>("etcdserverpb.Auth/" + name, List.of("auth/" + path), UNARY, effect, request, response);
    }

    private static <R extends Message> Method<ProbeRequest, R> probe(R response, String path, String... subpaths) {
        return new Method<>(path, List.of(subpaths), PROBE, READ, ProbeRequest.getDefaultInstance(), response);
    }
}
