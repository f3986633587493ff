package io.balsa.port.etcd.server;

import io.balsa.port.admission.Budgets;
import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.etcd.rpc.CallCounts;
import io.balsa.port.etcd.rpc.ServerState;
import io.balsa.report.audit.AuditLog;
import io.balsa.report.metrics.Metrics;
import io.balsa.tls.TlsPort;
import org.jspecify.annotations.Nullable;

/**
 * What the etcd port shares with the rest of the server.
 *
 * @param budgets the budgets of both client ports
 * @param protectedMode the clients that are served without authentication
 * @param tls the TLS setup for clients; null for plaintext
 * @param audit the audit log
 * @param metrics the metrics
 * @param counts counts the calls that have ended
 * @param server the state of the server
 */
public record ServerEnvironment(
        Budgets budgets,
        ProtectedMode protectedMode,
        @Nullable TlsPort tls,
        AuditLog audit,
        Metrics metrics,
        CallCounts counts,
        ServerState server) {}
