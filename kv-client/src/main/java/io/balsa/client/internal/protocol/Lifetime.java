package io.balsa.client.internal.protocol;

import io.balsa.client.Lease;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The TTL or lease of a key that is written.
 *
 * @param parameter of the request that says so
 * @param lease null: a time, or a lease that somebody else keeps alive
 */
public record Lifetime(
        String parameter, String value, @Nullable Lease lease) {
    private static final Duration TTL_MIN = Duration.ofSeconds(1);
    private static final Duration TTL_MAX = Duration.ofDays(365);
    /** The servers read nine digits. */
    private static final long NUMBER_MAX = 999_999_999;

    public static Lifetime ttl(Duration ttl) {
        return new Lifetime("ttl", text(ttl), null);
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

    public static long checked(long lease) {
        if (lease < 1) {
            throw new IllegalArgumentException("a lease ID or fencing token must be at least 1; got " + lease);
        }
        return lease;
    }

    /** As the servers read it: {@code 30s}, {@code 1500ms}; never less than asked for. */
    public static String text(Duration ttl) {
        if (Objects.requireNonNull(ttl, "ttl is null").compareTo(TTL_MIN) < 0 || ttl.compareTo(TTL_MAX) > 0) {
            throw new IllegalArgumentException("ttl must be between 1 s and 365 days; got " + ttl);
        }
        long millis = ttl.plusNanos(999_999).toMillis();
        return millis % 1_000 == 0 || millis > NUMBER_MAX ? (millis + 999) / 1_000 + "s" : millis + "ms";
    }

    /** Without which nothing is to be written. */
    public List<Lease> leases() {
        return lease == null ? List.of() : List.of(lease);
    }

    @Override
    public String toString() {
        return value;
    }
}
