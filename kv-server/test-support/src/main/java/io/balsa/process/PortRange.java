package io.balsa.process;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The ports that test servers may listen on.
 *
 * @param first the lowest port
 * @param last the highest port
 */
public record PortRange(int first, int last) {
    /** The system property or environment variable that replaces the default range. */
    public static final String SETTING = "BALSA_TEST_PORTS";

    /** Below the kernel's ephemeral range: an outgoing connection must not take a server's port while the server is down. */
    private static final String DEFAULT = "20000-31999";

    /** Enough for five servers with a proxy on every link. */
    private static final int SIZE_MIN = 50;

    private static final Pattern FORMAT = Pattern.compile("(\\d{1,5})-(\\d{1,5})");

    /** Rejects a range that is too small, or has privileged or invalid ports. */
    public PortRange {
        String text = "the port range " + first + "-" + last;
        if (first < 1024 || last > 65_535 || first > last) {
            throw new IllegalArgumentException(text + " must be ascending, and within 1024-65535");
        }
        if (last - first + 1 < SIZE_MIN) {
            throw new IllegalArgumentException(text + " is too small; it must have at least " + SIZE_MIN + " ports");
        }
    }

    /**
     * Parses a range such as {@code 27000-27999}.
     *
     * @throws IllegalArgumentException if the range is malformed or too small
     */
    public static PortRange parse(String text) {
        Matcher ends = FORMAT.matcher(text.strip());
        if (!ends.matches()) {
            throw new IllegalArgumentException(
                    "the port range '" + text + "' must have the form FIRST-LAST, such as 27000-27999");
        }
        return new PortRange(Integer.parseInt(ends.group(1)), Integer.parseInt(ends.group(2)));
    }

    /** Returns the range in {@link #SETTING}, or the default if that is unset or empty. */
    static PortRange configured() {
        String text = System.getProperty(SETTING, System.getenv().getOrDefault(SETTING, ""));
        try {
            return parse(text.isEmpty() ? DEFAULT : text);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(SETTING + ": " + invalid.getMessage(), invalid);
        }
    }

    int size() {
        return last - first + 1;
    }

    @Override
    public String toString() {
        return first + "-" + last;
    }
}
