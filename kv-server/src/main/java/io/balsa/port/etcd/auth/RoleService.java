package io.balsa.port.etcd.auth;

import com.google.protobuf.ByteString;
import io.balsa.etcd.proto.AuthChangeResponse;
import io.balsa.etcd.proto.AuthRoleGetResponse;
import io.balsa.etcd.proto.AuthRoleGrantPermissionRequest;
import io.balsa.etcd.proto.AuthRoleListResponse;
import io.balsa.etcd.proto.Permission;
import io.balsa.kv.AccessEdit;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.Outcome.AccessChanged.Result;
import io.balsa.kv.Role;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.support.EtcdNode;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The methods of the Auth service that manage roles. etcd's read permission is Balsa's read and watch. */
public final class RoleService implements Service {
    private static final int READ = Role.Permission.READ.bit | Role.Permission.WATCH.bit;
    private static final int WRITE = Role.Permission.WRITE.bit;
    private static final KeyRange ALL_KEYS = KeyRange.ofPrefix(new byte[0]);

    /** As a key, the first one; as the end of a range, no end. */
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final EtcdNode node;
    private final AccessCalls calls;

    public RoleService(EtcdNode node) {
        this.node = node;
        this.calls = new AccessCalls(node);
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(
                Methods.ROLE_ADD,
                (request, call) -> calls.change(
                        call,
                        request.getName(),
                        new AccessEdit.AddRole(AccessCalls.unreservedName(request.getName())),
                        Map.of(Result.NOTHING, Errors.ROLE_EXISTS)));
        handlers.unary(
                Methods.ROLE_DELETE,
                (request, call) -> calls.change(
                        call,
                        request.getRole(),
                        new AccessEdit.RemoveRole(AccessCalls.unreservedName(request.getRole())),
                        Map.of()));
        handlers.unary(Methods.ROLE_GET, (request, call) -> get(AccessCalls.name(request.getRole()), call));
        handlers.unary(
                Methods.ROLE_LIST,
                (request, call) -> calls.asOperator(
                        call,
                        () -> call.reply(AuthRoleListResponse.newBuilder()
                                .setHeader(calls.header())
                                .addAllRoles(node.access().roles().keySet())
                                .build())));
        handlers.unary(Methods.ROLE_GRANT_PERMISSION, this::grant);
        handlers.unary(Methods.ROLE_REVOKE_PERMISSION, (request, call) -> {
            Role.Grant revoked = new Role.Grant(keys(request.getKey(), request.getRangeEnd()), Role.Permission.ALL);
            calls.change(
                    call,
                    request.getRole(),
                    new AccessEdit.SetGrant(AccessCalls.unreservedName(request.getRole()), revoked, false),
                    Map.of(Result.NOTHING, Errors.PERMISSION_NOT_GRANTED));
        });
    }

    private void grant(AuthRoleGrantPermissionRequest request, Call<AuthChangeResponse> call) {
        if (!request.hasPerm()) {
            throw new RpcException(Errors.PERMISSION_NOT_GIVEN);
        }
        Permission permission = request.getPerm();
        int bits = switch (permission.getPermType()) {
            case READ -> READ;
            case WRITE -> WRITE;
            case READWRITE -> READ | WRITE;
            case UNRECOGNIZED -> throw AccessCalls.invalid("unknown permission type");
        };
        Role.Grant grant = new Role.Grant(keys(permission.getKey(), permission.getRangeEnd()), bits);
        String name = AccessCalls.unreservedName(request.getName());
        call.auditTarget(() -> name);
        calls.asOperator(call, () -> {
            Role role = node.access().role(name);
            int old = role == null ? 0 : role.permissionsOn(grant.keys());
            if ((old & (READ | WRITE)) == bits) {
                calls.replyUnchanged(call);
            } else {
                calls.write(call, new AccessEdit.SetGrantKeepingLock(name, grant), Map.of());
            }
        });
    }

    private static KeyRange keys(ByteString key, ByteString end) {
        if (end.equals(ZERO) && (key.isEmpty() || key.equals(ZERO))) {
            return ALL_KEYS;
        }
        // The native API shows grants as text.
        if (key.isEmpty() || key.size() > Key.SHORT_BYTES_MAX || !key.isValidUtf8()) {
            throw AccessCalls.invalid(
                    "the key of a permission must be 1 to " + Key.SHORT_BYTES_MAX + " bytes of UTF-8");
        }
        if (end.isEmpty()) {
            return KeyRange.of(Key.wrap(key.toByteArray()));
        }
        KeyRange range = new KeyRange(key.toByteArray(), end.toByteArray());
        if (range.singleKey() == null && !range.equals(KeyRange.ofPrefix(range.start()))) {
            throw AccessCalls.invalid(
                    "a permission must cover one key, a prefix or all keys; other ranges are not supported");
        }
        return range;
    }

    private void get(String name, Call<AuthRoleGetResponse> call) {
        calls.read(
                call,
                user -> node.access().users().getOrDefault(user, List.of()).contains(name),
                access -> {
                    Role role = access.role(name);
                    if (role == null) {
                        throw new RpcException(Errors.ROLE_NOT_FOUND);
                    }
                    AuthRoleGetResponse.Builder response =
                            AuthRoleGetResponse.newBuilder().setHeader(calls.header());
                    visibleGrants(role)
                            .sorted(Comparator.comparing(grant -> grant.keys().start(), Arrays::compareUnsigned))
                            .forEach(grant -> response.addPerm(permission(grant)));
                    call.reply(response.build());
                });
    }

    /** Returns the grants that expose or change values. A role that may take backups can read all keys. */
    private static Stream<Role.Grant> visibleGrants(Role role) {
        Stream<Role.Grant> grants = role.grants().stream().filter(grant -> (grant.permissions() & (READ | WRITE)) != 0);
        if (role.cluster().compareTo(Role.ClusterPermission.BACKUP) < 0) {
            return grants;
        }
        return Stream.concat(
                Stream.of(new Role.Grant(ALL_KEYS, role.permissionsOn(ALL_KEYS) | READ)),
                grants.filter(grant -> !grant.keys().equals(ALL_KEYS)));
    }

    private static Permission permission(Role.Grant grant) {
        boolean reads = (grant.permissions() & READ) != 0;
        boolean writes = (grant.permissions() & WRITE) != 0;
        byte[] start = grant.keys().start();
        byte[] end = grant.keys().end();
        return Permission.newBuilder()
                .setPermType(
                        reads ? (writes ? Permission.Type.READWRITE : Permission.Type.READ) : Permission.Type.WRITE)
                .setKey(start.length == 0 ? ZERO : ByteString.copyFrom(start))
                .setRangeEnd(end == null ? ZERO : grant.isExact() ? ByteString.EMPTY : ByteString.copyFrom(end))
                .build();
    }
}
