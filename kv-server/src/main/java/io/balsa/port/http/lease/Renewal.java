package io.balsa.port.http.lease;

import io.balsa.kv.Command;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.node.Uncertainty;
import io.balsa.port.admission.RemainingTtl;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.http.support.Write;
import org.jspecify.annotations.Nullable;

/**
 * The renewal of a lease. Its result has the TTL that remains when the response is sent.
 *
 * @param startNanos when the request arrived
 */
public record Renewal(long lease, long startNanos) implements Write {
    public Command command() {
        return new LeaseCommand.KeepAlive(lease, 0);
    }

    @Override
    public boolean isRenewal() {
        return true;
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }

    /** Reports a timeout if less remains than the shortest TTL that clients accept. */
    @Override
    public @Nullable Problem problem(Outcome outcome) {
        return outcome instanceof Outcome.Granted granted && remainingMillis(granted) < LeaseCommand.TTL_MILLIS_MIN
                ? Problems.of(Uncertainty.COMMIT_TIMEOUT, null, true)
                : Problems.of(outcome);
    }

    @Override
    public void fields(JsonBuffer json, Outcome outcome) {
        Outcome.Granted granted = (Outcome.Granted) outcome;
        long remainingMillis = Math.max(LeaseCommand.TTL_MILLIS_MIN, remainingMillis(granted));
        json.field("lease", granted.lease());
        json.field("ttlMillis", remainingMillis);
        if (remainingMillis < granted.ttlMillis()) {
            json.field("grantedTtlMillis", granted.ttlMillis());
        }
    }

    private long remainingMillis(Outcome.Granted granted) {
        return RemainingTtl.millis(granted.ttlMillis(), startNanos);
    }

    @Override
    public RoutePermission permission() {
        return RoutePermission.CHANGE_LEASE;
    }

    @Override
    public String target() {
        return "keepalive " + lease;
    }
}
