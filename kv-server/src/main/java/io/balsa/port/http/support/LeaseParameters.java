package io.balsa.port.http.support;

import io.balsa.base.text.Durations;
import io.balsa.client.internal.support.Utf8;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Parameters;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Parses lock names and a key's lease: {@code ?ttl=30s} creates a dedicated lease, and {@code ?lease=57} uses an
 * existing one.
 */
public final class LeaseParameters {
    public static final Parameter TTL = new Parameter("ttl");
    public static final Parameter LEASE = new Parameter("lease");

    private LeaseParameters() {}

    /** Attaches the write to the lease that the parameters specify. Throws {@link Refused} if they are invalid. */
    public static Command of(Exchange exchange, Command write) {
        Parameters parameters = exchange.parameters();
        byte[] lease = parameters.bytes(LEASE);
        return attach(parameters.word(TTL), lease == null ? 0 : id(lease), write);
    }

    /** Attaches the write to a new lease with this TTL, or to an existing one. Each is null or 0 if it is not given. */
    public static Command attach(@Nullable String ttl, long lease, Command write) {
        if (ttl != null && lease != 0) {
            throw new Refused(Problem.badRequest("'ttl' and 'lease' cannot be combined"));
        }
        if (ttl != null) {
            return new Command.WithLease(0, ttlMillis(ttl), write);
        }
        return lease == 0 ? write : new Command.WithLease(lease, 0, write);
    }

    /** Parses a TTL such as {@code 30s} or {@code 24h}. Throws {@link Refused} if it is malformed or out of range. */
    public static long ttlMillis(String text) {
        long millis = Durations.parseMillis(text);
        if (millis < LeaseCommand.TTL_MILLIS_MIN || millis > LeaseCommand.TTL_MILLIS_MAX) {
            throw new Refused(
                    Problem.badRequest("the ttl must be a duration from 1s to 365d, such as 30s, 15m or 24h, not '"
                            + Problems.truncated(text) + "'"));
        }
        return millis;
    }

    /** Parses a lease ID. Throws {@link Refused} if it is invalid. */
    public static long id(byte[] text) {
        String digits = new String(text, StandardCharsets.ISO_8859_1);
        if (!isId(digits)) {
            throw new Refused(Problem.badRequest("a lease id must be a positive integer, not '"
                    + Problems.truncated(new String(text, StandardCharsets.UTF_8)) + "'"));
        }
        return Long.parseLong(digits);
    }

    /** Returns whether the text is a positive 64-bit number. etcd clients can choose any of them as a lease ID. */
    public static boolean isId(String text) {
        return text.matches("[1-9][0-9]{0,18}") && Long.parseUnsignedLong(text) > 0;
    }

    /** Validates a lock name. Throws {@link Refused} if it is empty, too long or not UTF-8. */
    public static Key lockName(byte[] bytes) {
        if (bytes.length == 0) {
            throw new Refused(Problem.badRequest("the lock name is empty"));
        }
        if (bytes.length > LeaseCommand.LOCK_BYTES_MAX) {
            throw new Refused(Problem.tooLarge("the lock name", LeaseCommand.LOCK_BYTES_MAX, bytes.length));
        }
        if (!Utf8.isValid(bytes)) {
            throw new Refused(Problem.badRequest("the lock name is not valid UTF-8"));
        }
        return Key.of(bytes);
    }
}
