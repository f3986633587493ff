package io.balsa.server.auth;

import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Outcome;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Node;
import io.balsa.node.WriteResult;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.report.audit.AuditEntry;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Deletes expired tokens while this server is the leader, which also closes their watches. Independently of this, every
 * server rejects tokens that have expired by its own clock.
 *
 * <p>A rejection ends when a wrong clock is corrected, but a deletion is permanent. A token is therefore deleted
 * immediately only if this server saw it expire on the {@link SteadyClock}. If it expired in a jump of the wall clock,
 * or before this server started, it is kept for that clock's grace period.
 */
public final class TokenExpiry {
    public static final int INTERVAL_MILLIS = 500;

    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int IN_FLIGHT_MAX = 16;

    private final Node node;
    private final Consumer<AuditEntry> audit;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final SteadyClock clock = new SteadyClock();

    public TokenExpiry(Node node, Consumer<AuditEntry> audit) {
        this.node = node;
        this.audit = audit;
    }

    /**
     * Deletes the tokens that are due. Must be called on followers too, so that a new leader knows of an earlier jump.
     *
     * @param uptimeMillis the monotonic time since this server started
     */
    public synchronized void deleteExpired(long epochMillis, long uptimeMillis) {
        long nowMillis = clock.advance(epochMillis, uptimeMillis);
        if (inFlight.get() > 0 || !node.status().isLeader()) {
            return;
        }
        Access access = node.access();
        // The clock may have been wrong from the start, in which case no jump was seen.
        Set<Credential> spared = uptimeMillis < SteadyClock.GRACE_MILLIS
                ? Set.copyOf(access.expiredTokens(nowMillis - uptimeMillis, Integer.MAX_VALUE))
                : Set.of();
        List<Credential> due = access.expiredTokens(nowMillis, spared.size() + IN_FLIGHT_MAX).stream()
                .filter(token -> !spared.contains(token))
                .limit(IN_FLIGHT_MAX)
                .toList();
        for (Credential token : due) {
            inFlight.incrementAndGet();
            Command delete = new Command.Authenticated(Credential.SERVER, new AccessCommand.DeleteToken(token.id()));
            node.write(CommandCodec.encode(delete), TIMEOUT_MILLIS, result -> written(token, result));
        }
    }

    private void written(Credential token, WriteResult result) {
        inFlight.decrementAndGet();
        if (result instanceof WriteResult.Applied applied
                && applied.outcome() instanceof Outcome.AccessChanged changed
                && changed.result() == Outcome.AccessChanged.Result.DELETED) {
            audit.accept(AuditEntry.ofServer("delete expired token", Tokens.id(token)));
        }
    }
}
