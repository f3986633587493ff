package io.balsa.port.etcd.rpc;

import static io.balsa.port.etcd.rpc.StatusCode.FAILED_PRECONDITION;
import static io.balsa.port.etcd.rpc.StatusCode.INVALID_ARGUMENT;
import static io.balsa.port.etcd.rpc.StatusCode.NOT_FOUND;
import static io.balsa.port.etcd.rpc.StatusCode.OUT_OF_RANGE;
import static io.balsa.port.etcd.rpc.StatusCode.RESOURCE_EXHAUSTED;
import static io.balsa.port.etcd.rpc.StatusCode.UNAUTHENTICATED;
import static io.balsa.port.etcd.rpc.StatusCode.UNAVAILABLE;

/** etcd's errors. Its Go client and Patroni recognize them by their exact text, so the texts must not be changed or extended. */
public final class Errors {
    public static final RpcError EMPTY_KEY = of(INVALID_ARGUMENT, "key is not provided");
    public static final RpcError KEY_NOT_FOUND = of(INVALID_ARGUMENT, "key not found");
    public static final RpcError VALUE_PROVIDED = of(INVALID_ARGUMENT, "value is provided");
    public static final RpcError LEASE_PROVIDED = of(INVALID_ARGUMENT, "lease is provided");
    public static final RpcError TOO_MANY_OPERATIONS = of(INVALID_ARGUMENT, "too many operations in txn request");
    public static final RpcError DUPLICATE_KEY = of(INVALID_ARGUMENT, "duplicate key given in txn request");
    public static final RpcError REQUEST_TOO_LARGE = of(INVALID_ARGUMENT, "request is too large");
    public static final RpcError COMPACTED = of(OUT_OF_RANGE, "mvcc: required revision has been compacted");
    public static final RpcError FUTURE_REVISION = of(OUT_OF_RANGE, "mvcc: required revision is a future revision");

    public static final RpcError LEASE_NOT_FOUND = of(NOT_FOUND, "requested lease not found");
    public static final RpcError LEASE_EXISTS = of(FAILED_PRECONDITION, "lease already exists");
    public static final RpcError LEASE_TTL_TOO_LARGE = of(OUT_OF_RANGE, "too large lease TTL");

    public static final RpcError NO_CREDENTIALS = of(INVALID_ARGUMENT, "user name is empty");
    public static final RpcError AUTHENTICATION_FAILED =
            of(INVALID_ARGUMENT, "authentication failed, invalid user ID or password");
    public static final RpcError AUTHENTICATION_OFF = of(FAILED_PRECONDITION, "authentication is not enabled");
    public static final RpcError INVALID_TOKEN = of(UNAUTHENTICATED, "invalid auth token");
    public static final RpcError PERMISSION_DENIED = of(StatusCode.PERMISSION_DENIED, "permission denied");

    public static final RpcError NO_ROOT_USER = of(FAILED_PRECONDITION, "root user does not exist");
    public static final RpcError NO_ROOT_ROLE = of(FAILED_PRECONDITION, "root user does not have root role");
    public static final RpcError USER_EXISTS = of(FAILED_PRECONDITION, "user name already exists");
    public static final RpcError USER_NOT_FOUND = of(FAILED_PRECONDITION, "user name not found");
    public static final RpcError ROLE_EXISTS = of(FAILED_PRECONDITION, "role name already exists");
    public static final RpcError ROLE_NOT_FOUND = of(FAILED_PRECONDITION, "role name not found");
    public static final RpcError ROLE_NOT_GRANTED = of(FAILED_PRECONDITION, "role is not granted to the user");
    public static final RpcError PERMISSION_NOT_GRANTED =
            of(FAILED_PRECONDITION, "permission is not granted to the role");
    public static final RpcError PERMISSION_NOT_GIVEN = of(INVALID_ARGUMENT, "permission not given");
    public static final RpcError INVALID_AUTH_MANAGEMENT = of(INVALID_ARGUMENT, "invalid auth management");

    public static final RpcError NO_SPACE = of(RESOURCE_EXHAUSTED, "mvcc: database space exceeded");
    public static final RpcError TOO_MANY_REQUESTS = of(RESOURCE_EXHAUSTED, "too many requests");
    public static final RpcError BAD_TRANSFEREE = of(FAILED_PRECONDITION, "bad leader transferee");

    /** Only for requests that were certainly not applied. */
    public static final RpcError NO_LEADER = of(UNAVAILABLE, "no leader");
    /** Returned only for reads. */
    public static final RpcError LEADER_CHANGED = of(UNAVAILABLE, "leader changed");
    /** A write that fails with this error may have been applied. */
    public static final RpcError TIMEOUT = of(UNAVAILABLE, "request timed out");

    public static final RpcError STOPPED = of(UNAVAILABLE, "server stopped");
    public static final RpcError NOT_CAPABLE = of(UNAVAILABLE, "not capable");

    private Errors() {}

    private static RpcError of(StatusCode code, String text) {
        return code.error("etcdserver: " + text);
    }
}
