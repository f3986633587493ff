package io.balsa.port.http.lock;

import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.support.LeaseParameters;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.http.support.Write;
import java.nio.ByteBuffer;

/** The acquisition of a lock. Its result is a fencing token, or a queue entry if the lock is held and it may wait. */
public record Acquisition(LeaseCommand.Acquire command) implements Write {
    /** Throws {@link Refused} if an argument is invalid, or if the client seems to have left. */
    public static Acquisition of(boolean mayBeDeserted, Key name, String ttl, long waitMillis, ByteBuffer value) {
        long ttlMillis = LeaseParameters.ttlMillis(ttl);
        if (value.remaining() > LeaseCommand.HOLDER_BYTES_MAX) {
            throw new Refused(Problem.tooLarge("the lock value", LeaseCommand.HOLDER_BYTES_MAX, value.remaining()));
        }
        if (mayBeDeserted) { // The lock would be held for nobody until it expires.
            throw new Refused(Problem.badRequest("a lock request must keep its connection open in both directions"));
        }
        return new Acquisition(new LeaseCommand.Acquire(name, ttlMillis, waitMillis, value.asReadOnlyBuffer()));
    }

    @Override
    public int status(Outcome outcome) {
        return outcome instanceof Outcome.Waiting ? 202 : 201;
    }

    @Override
    public void fields(JsonBuffer json, Outcome outcome) {
        json.textField("name", command.name().toBytes());
        if (outcome instanceof Outcome.Waiting waiting) {
            json.field("lease", waiting.lease());
        } else {
            json.field("fence", ((Outcome.Granted) outcome).lease());
        }
        json.field("ttlMillis", command.ttlMillis());
    }

    @Override
    public RoutePermission permission() {
        return RoutePermission.LOCK;
    }

    @Override
    public String target() {
        return "lock " + command.name();
    }
}
