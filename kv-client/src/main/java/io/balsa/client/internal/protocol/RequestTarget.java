package io.balsa.client.internal.protocol;

import io.balsa.client.Consistency;
import io.balsa.client.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Builds the percent-encoded path and query of a request. Not thread-safe.
 *
 * <p>Everything but RFC 3986's unreserved characters is encoded. In a path, proxies remove the segments {@code .} and
 * {@code ..}, collapse {@code //}, and decode or reject {@code %2F}. Only plain keys are therefore sent in the path, and
 * the others in the query. {@link ProxySafeForm} does the same for other names.
 */
public final class RequestTarget {
    private static final Duration SERVER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SERVER_TIMEOUT_MAX = Duration.ofSeconds(60);
    private static final char[] HEX = "0123456789ABCDEF".toCharArray();

    private final StringBuilder text;
    private boolean hasQuery;

    private RequestTarget(String path) {
        text = new StringBuilder(path);
    }

    public static RequestTarget path(String path) {
        return new RequestTarget(path);
    }

    public static RequestTarget key(Key key) {
        byte[] bytes = key.bytes();
        return isPlain(bytes)
                ? path("/v1/kv/" + new String(bytes, StandardCharsets.US_ASCII))
                : path("/v1/kv").with("key", bytes);
    }

    public static RequestTarget lock(String name) {
        return path("/v1/locks/" + segment(name));
    }

    /** Encodes a name as one path segment. The names {@code .} and {@code ..} are escaped to prevent normalization. */
    public static String segment(String name) {
        String encoded = encoded(name.getBytes(StandardCharsets.UTF_8));
        return encoded.equals(".") || encoded.equals("..") ? encoded.replace(".", "%2E") : encoded;
    }

    public static String encoded(byte[] bytes) {
        RequestTarget target = path("");
        target.encode(bytes);
        return target.toString();
    }

    public RequestTarget with(String name, byte[] value) {
        text.append(hasQuery ? '&' : '?').append(name).append('=');
        hasQuery = true;
        encode(value);
        return this;
    }

    /** Adds a query parameter, unless {@code value} is null. */
    public RequestTarget with(String name, @Nullable Object value) {
        return value == null ? this : with(name, value.toString().getBytes(StandardCharsets.UTF_8));
    }

    public RequestTarget with(String name, @Nullable Key value) {
        return value == null ? this : with(name, value.bytes());
    }

    /** Adds a query parameter without a value if {@code present} is true. */
    public RequestTarget flag(String name, boolean present) {
        if (present) {
            text.append(hasQuery ? '&' : '?').append(name);
            hasQuery = true;
        }
        return this;
    }

    /** Adds the caller's deadline as the {@code timeout} parameter, unless it equals the server's default. */
    public RequestTarget withTimeout(Duration deadline) {
        Duration timeout = deadline.compareTo(SERVER_TIMEOUT_MAX) > 0 ? SERVER_TIMEOUT_MAX : deadline;
        return timeout.equals(SERVER_TIMEOUT)
                ? this
                : with("timeout", (Object) (Math.max(1, timeout.toMillis()) + "ms"));
    }

    public RequestTarget with(Consistency consistency) {
        return consistency == Consistency.LINEARIZABLE
                ? this
                : with("consistency", (Object) consistency.name().toLowerCase(Locale.ROOT));
    }

    public RequestTarget with(@Nullable Lifetime lifetime) {
        return lifetime == null ? this : with(lifetime.parameter(), (Object) lifetime.value());
    }

    private void encode(byte[] bytes) {
        for (byte b : bytes) {
            if (isUnreserved(b)) {
                text.append((char) b);
            } else {
                text.append('%').append(HEX[(b >> 4) & 0xf]).append(HEX[b & 0xf]);
            }
        }
    }

    private static boolean isUnreserved(byte b) {
        return (b >= 'a' && b <= 'z')
                || (b >= 'A' && b <= 'Z')
                || (b >= '0' && b <= '9')
                || b == '-'
                || b == '.'
                || b == '_'
                || b == '~';
    }

    /** Returns whether the key needs no encoding, and is neither {@code .} nor {@code ..}. */
    private static boolean isPlain(byte[] key) {
        boolean isDotSegment = key.length <= 2;
        for (byte b : key) {
            if (!isUnreserved(b)) {
                return false;
            }
            isDotSegment &= b == '.';
        }
        return !isDotSegment;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
