package io.balsa.etcd.server;

import io.balsa.audit.AuditEntry;
import io.balsa.etcd.rpc.Errors;
import io.balsa.etcd.rpc.Method;
import io.balsa.etcd.rpc.RpcError;
import io.balsa.etcd.rpc.StatusCode;
import io.balsa.kv.Credential;
import io.balsa.tls.PeerCertificate;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Writes the audit log entries of calls, with the HTTP statuses that the native port uses. */
final class CallAudit {
    private static final int TARGET_CHARS_MAX = 2_048;

    private CallAudit() {}

    /** Returns the status for the audit log and the metrics. etcd reports missing or wrong credentials as an invalid argument. */
    static int status(@Nullable RpcError error) {
        if (error == null) {
            return 200;
        }
        boolean unauthenticated = error.equals(Errors.NO_CREDENTIALS) || error.equals(Errors.AUTHENTICATION_FAILED);
        return unauthenticated ? StatusCode.UNAUTHENTICATED.httpStatus : error.code().httpStatus;
    }

    static boolean isWanted(Method<?, ?> method, int status) {
        return method.effect() == Method.Effect.ADMINISTER
                || status == StatusCode.UNAUTHENTICATED.httpStatus
                || status == StatusCode.PERMISSION_DENIED.httpStatus;
    }

    static void record(
            ClientConnection connection,
            Credential caller,
            String route,
            @Nullable String target,
            @Nullable RpcError error) {
        ServerEnvironment environment = connection.dispatcher.environment;
        String user = environment.userOf().apply(caller);
        PeerCertificate certificate = connection.certificate();
        environment
                .audit()
                .record(new AuditEntry(
                        Instant.now(),
                        user != null || certificate == null ? user : certificate.toString(),
                        connection.budget.address(),
                        route,
                        target == null || target.length() <= TARGET_CHARS_MAX
                                ? target
                                : target.substring(0, TARGET_CHARS_MAX) + "...",
                        status(error),
                        error == null ? null : error.message()));
    }
}
