package io.balsa.port.http.lease;

import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.support.LeaseParameters;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.http.support.Write;

/** The creation of a lease. */
public record Grant(LeaseCommand.Grant command) implements Write {
    /** Throws {@link Refused} if the TTL is invalid. */
    public static Grant of(String ttl) {
        return new Grant(new LeaseCommand.Grant(LeaseParameters.ttlMillis(ttl)));
    }

    @Override
    public int status(Outcome outcome) {
        return 201;
    }

    @Override
    public void fields(JsonBuffer json, Outcome outcome) {
        Outcome.Granted granted = (Outcome.Granted) outcome;
        json.field("lease", granted.lease());
        json.field("ttlMillis", granted.ttlMillis());
    }

    @Override
    public RoutePermission permission() {
        return RoutePermission.GRANT_LEASE;
    }

    @Override
    public String target() {
        return "grant";
    }
}
