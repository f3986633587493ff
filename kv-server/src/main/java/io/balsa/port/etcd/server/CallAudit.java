package io.balsa.port.etcd.server;

import io.balsa.port.admission.AuditRules;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;
import org.jspecify.annotations.Nullable;

/** Writes the audit log entries of calls, with the HTTP statuses that the native port uses. */
final class CallAudit {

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
        return method.effect() == Method.Effect.ADMINISTER || AuditRules.isDenial(status);
    }

    static void record(
            ClientConnection connection,
            @Nullable String user,
            String route,
            @Nullable String target,
            @Nullable RpcError error) {
        ServerEnvironment environment = connection.dispatcher.environment;
        environment
                .audit()
                .record(AuditRules.entry(
                        user,
                        connection.certificate(),
                        connection.budget.address(),
                        route,
                        target,
                        status(error),
                        error == null ? null : error.message()));
    }
}
