package io.balsa.etcd.server;

import io.balsa.admission.Budgets;
import io.balsa.audit.AuditLog;
import io.balsa.kv.Credential;
import io.balsa.metrics.Metrics;
import io.balsa.tls.TlsPort;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the etcd port shares with the rest of the server.
 *
 * @param budgets the budgets of both client ports
 * @param tls the TLS setup for clients; null for plaintext
 * @param audit the audit log
 * @param metrics the metrics
 * @param userOf returns the user that a credential belongs to, or null
 * @param hasLeader whether this server knows a leader
 */
public record ServerEnvironment(
        Budgets budgets,
        @Nullable TlsPort tls,
        AuditLog audit,
        Metrics metrics,
        Function<Credential, @Nullable String> userOf,
        BooleanSupplier hasLeader) {}
