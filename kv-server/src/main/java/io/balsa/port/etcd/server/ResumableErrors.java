package io.balsa.port.etcd.server;

import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;

/**
 * Rewrites transient errors, so that clients retry their long-lived calls. etcd's Go client and jetcd resume a watch
 * only after UNAVAILABLE or INTERNAL, and never after "etcdserver: no leader". The Go client also authenticates before
 * it opens a stream, and gives up if that fails with any of etcd's own error messages.
 */
final class ResumableErrors {
    private static final String ETCD_PREFIX = "etcdserver: ";

    private ResumableErrors() {}

    static RpcError of(Method<?, ?> method, RpcError error) {
        boolean overloaded = error.equals(Errors.TOO_MANY_REQUESTS);
        boolean rewrites;
        if (method.equals(Methods.AUTHENTICATE)) {
            rewrites = overloaded || error.code() == StatusCode.UNAVAILABLE;
        } else if (method.kind().streamsResponses()) {
            rewrites = overloaded || error.equals(Errors.NO_LEADER);
        } else {
            rewrites = overloaded && method.kind().isLongLived();
        }
        return rewrites ? StatusCode.UNAVAILABLE.error(error.message().replace(ETCD_PREFIX, "balsa: ")) : error;
    }
}
