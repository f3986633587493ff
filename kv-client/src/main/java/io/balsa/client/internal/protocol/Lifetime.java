package io.balsa.client.internal.protocol;

import io.balsa.client.Lease;
import io.balsa.client.PutResult;
import io.balsa.client.internal.support.JsonBytes;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The TTL or lease of a written key.
 *
 * @param parameter the name of the query parameter: {@code ttl}, {@code lease} or {@code keepLease}. An append in a
 *     transaction also accepts {@code grant}
 * @param lease the lease if this client renews it, otherwise null
 */
public record Lifetime(
        String parameter, String value, @Nullable Lease lease) {
    /** Keeps the lease that the key has. */
    public static final Lifetime KEPT = new Lifetime("keepLease", "true", null);

    private static final Duration TTL_MIN = Duration.ofSeconds(1);
    private static final Duration TTL_MAX = Duration.ofDays(365);
    /** The largest numeric part that the servers accept in a duration such as {@code 1500ms}. */
    private static final long NUMBER_MAX = 999_999_999;

    public static Lifetime ttl(Duration ttl) {
        return new Lifetime("ttl", text(ttl), null);
    }

    /** Returns a new lease that the client will renew. Unlike a key's own TTL, it does not survive a restore. */
    public static Lifetime granted(Duration ttl) {
        return new Lifetime("grant", text(ttl), null);
    }

    public static Lifetime of(Lease lease) {
        return new Lifetime(
                "lease",
                String.valueOf(Objects.requireNonNull(lease, "lease is null").id()),
                lease);
    }

    public static Lifetime of(long lease) {
        return new Lifetime("lease", String.valueOf(checked(lease)), null);
    }

    /** Returns the ID of a key's lease after a put with this lifetime. {@code before} is the ID that it had until then. */
    public long leaseAfter(PutResult put, long before) {
        return switch (parameter) {
            case "lease" -> Long.parseLong(value);
            case "keepLease" -> before;
            default -> put.modRevision();
        };
    }

    public static long checked(long lease) {
        if (lease < 1) {
            throw new IllegalArgumentException("a lease ID or fencing token must be at least 1; got " + lease);
        }
        return lease;
    }

    /** Formats a TTL for the API, such as {@code 30s} or {@code 1500ms}, rounding up. */
    public static String text(Duration ttl) {
        if (Objects.requireNonNull(ttl, "ttl is null").compareTo(TTL_MIN) < 0 || ttl.compareTo(TTL_MAX) > 0) {
            throw new IllegalArgumentException("ttl must be between 1 s and 365 days; got " + ttl);
        }
        long millis = ttl.plusNanos(999_999).toMillis();
        return millis % 1_000 == 0 || millis > NUMBER_MAX ? (millis + 999) / 1_000 + "s" : millis + "ms";
    }

    boolean isDuration() {
        return parameter.equals("ttl") || parameter.equals("grant");
    }

    /** Appends this as a further field of a JSON object. */
    void writeTo(JsonBytes json) {
        String quote = isDuration() ? "\"" : "";
        json.raw(",\"").raw(parameter).raw("\":").raw(quote).raw(value).raw(quote);
    }

    /** Returns the leases that must be alive for the write to be sent. */
    public List<Lease> leases() {
        return lease == null ? List.of() : List.of(lease);
    }

    @Override
    public String toString() {
        return value;
    }
}
