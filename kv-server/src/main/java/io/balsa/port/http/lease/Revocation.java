package io.balsa.port.http.lease;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.http.support.Write;

/**
 * The revocation of a lease, or the release of a lock. Its result has the number of keys that were deleted with the lease.
 *
 * @param command a {@link LeaseCommand.Revoke}, which is fenced for a release
 */
public record Revocation(Command command) implements Write {
    public static Revocation ofLease(long lease) {
        return new Revocation(new LeaseCommand.Revoke(lease));
    }

    public static Revocation ofLock(Key name, long fence) {
        return new Revocation(new Command.Fenced(name, fence, new LeaseCommand.Revoke(fence)));
    }

    @Override
    public void fields(JsonBuffer json, Outcome outcome) {
        json.field("deleted", ((Outcome.Ended) outcome).keys());
        json.field("revision", outcome.revision());
    }

    @Override
    public RoutePermission permission() {
        return RoutePermission.CHANGE_LEASE;
    }

    @Override
    public String target() {
        return command instanceof Command.Fenced release
                ? "unlock " + release.name()
                : "revoke " + ((LeaseCommand.Revoke) command).lease();
    }
}
