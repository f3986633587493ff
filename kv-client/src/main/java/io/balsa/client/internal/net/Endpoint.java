package io.balsa.client.internal.net;

import io.balsa.client.internal.support.OneLine;
import io.netty.util.NetUtil;
import java.net.IDN;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One server's address.
 *
 * @param url {@code http://host:port} or {@code https://host:port}, in lower case, without a path
 */
public record Endpoint(String url) {
    private static final String PLAIN = "http://";
    private static final String TLS = "https://";
    private static final int PLAIN_PORT = 80;
    private static final int TLS_PORT = 443;
    private static final int PORT_MAX = 0xffff;
    private static final String NO_SCHEME = "it does not begin with http:// or https://";
    private static final String NO_CREDENTIALS = "credentials in the URL are not supported";
    private static final String EXAMPLE = "; an endpoint looks like http://127.0.0.1:8081";

    /** Captures the scheme, the authority and the rest of a URL. */
    private static final Pattern URL = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*)://([^/?#]*)(.*)");
    /** Captures the host, in brackets for IPv6, and the optional port. */
    private static final Pattern AUTHORITY = Pattern.compile("(\\[[^\\]]*\\]|[^:\\[\\]]*)(?::([0-9]*))?");
    /** Valid host names. Unlike DNS, this allows underscores, which Docker container names use. */
    private static final Pattern HOST = Pattern.compile("[a-z0-9_]([a-z0-9_.-]*[a-z0-9_.])?");

    /** Parses {@code http[s]://host[:port][/]}. Throws IllegalArgumentException with the reason for anything else. */
    public static Endpoint parse(String text) {
        String stripped = Objects.requireNonNull(text, "endpoint is null").strip();
        int at = stripped.lastIndexOf('@');
        if (at >= 0) {
            // Checked first, because a password may contain any character, and the other messages quote the text.
            throw new IllegalArgumentException(
                    "endpoint '…" + OneLine.of(stripped.substring(at)) + "': " + NO_CREDENTIALS + EXAMPLE);
        }
        try {
            return of(stripped, false);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "endpoint '" + OneLine.of(stripped) + "': " + malformed.getMessage() + EXAMPLE,
                    malformed.getCause());
        }
    }

    /** Returns the server in a {@code Location} header, or null if the URL is invalid. */
    public static @Nullable Endpoint ofLocation(String location) {
        try {
            return of(location, true);
        } catch (IllegalArgumentException notAServer) {
            return null;
        }
    }

    private static Endpoint of(String text, boolean anyPath) {
        if (!anyPath && text.indexOf(',') >= 0) {
            throw new IllegalArgumentException("it contains a comma; pass each endpoint as a separate string");
        }
        Matcher url = URL.matcher(text);
        if (!url.matches()) {
            throw new IllegalArgumentException(text.isEmpty() ? "it is empty" : NO_SCHEME);
        }
        boolean isTls = url.group(1).equalsIgnoreCase("https");
        if (!isTls && !url.group(1).equalsIgnoreCase("http")) {
            throw new IllegalArgumentException(NO_SCHEME);
        }
        if (!anyPath && !url.group(3).isEmpty() && !url.group(3).equals("/")) {
            throw new IllegalArgumentException("unexpected '" + url.group(3) + "' after the host and port");
        }
        if (url.group(2).indexOf('@') >= 0) {
            throw new IllegalArgumentException(NO_CREDENTIALS);
        }
        Matcher authority = AUTHORITY.matcher(url.group(2));
        if (!authority.matches()) {
            throw new IllegalArgumentException("'" + url.group(2) + "' is not host:port");
        }
        int port = port(authority.group(2), isTls ? TLS_PORT : PLAIN_PORT);
        return new Endpoint((isTls ? TLS : PLAIN) + host(authority.group(1)) + ":" + port);
    }

    private static int port(@Nullable String digits, int otherwise) {
        if (digits == null || digits.isEmpty()) {
            return otherwise;
        }
        int port = digits.length() > 9 ? PORT_MAX + 1 : Integer.parseInt(digits);
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("port " + digits + " is not between 1 and " + PORT_MAX);
        }
        return port;
    }

    private static String host(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("it has no host");
        }
        if (text.startsWith("[")) {
            int zone = text.indexOf('%'); // The zone ID is a case-sensitive interface name.
            int end = zone < 0 ? text.length() : zone;
            String host = text.substring(0, end).toLowerCase(Locale.ROOT) + text.substring(end);
            ipv6(host);
            return host;
        }
        // Convert an internationalized name to the ASCII form that DNS uses.
        String host = text.chars().allMatch(c -> c < 0x80) ? text : IDN.toASCII(text);
        host = host.toLowerCase(Locale.ROOT);
        if (!HOST.matcher(host).matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a valid host name");
        }
        return host;
    }

    /** Parses an IPv6 literal such as {@code [::1]}, or {@code [fe80::1%25eth0]} with a zone ID (RFC 6874). */
    private static InetAddress ipv6(String bracketed) {
        String address = bracketed.substring(1, bracketed.length() - 1).replaceFirst("%25", "%");
        try {
            if (address.indexOf(':') >= 0) {
                // The brackets prevent a DNS lookup.
                return InetAddress.getByName("[" + address + "]");
            }
        } catch (UnknownHostException malformed) {
            throw new IllegalArgumentException(
                    "'" + bracketed + "' is not a valid IPv6 address on this machine: " + malformed.getMessage(),
                    malformed);
        }
        throw new IllegalArgumentException("'" + bracketed + "' is not a valid IPv6 address");
    }

    public boolean isTls() {
        return url.startsWith(TLS);
    }

    String host() {
        return url.substring((isTls() ? TLS : PLAIN).length(), url.lastIndexOf(':'));
    }

    /** Returns the host as it appears in a certificate: without IPv6 brackets, zone ID or trailing dot. */
    String certifiedHost() {
        return host().replaceFirst("%.*]", "]").replaceFirst("^\\[(.*)]$", "$1").replaceFirst("\\.$", "");
    }

    public int port() {
        return Integer.parseInt(url.substring(url.lastIndexOf(':') + 1));
    }

    /** Returns the IP address in the URL, or null if the URL has a host name. */
    public @Nullable InetAddress address() {
        String host = host();
        if (host.startsWith("[")) {
            return ipv6(host);
        }
        return NetUtil.isValidIpV4Address(host) ? NetUtil.createInetAddressFromIpAddressString(host) : null;
    }

    /** Returns the value for the {@code Host} header. It omits the IPv6 zone ID, which is local to this machine. */
    public String authority() {
        String host = host().replaceFirst("%.*]", "]");
        return port() == (isTls() ? TLS_PORT : PLAIN_PORT) ? host : host + ":" + port();
    }

    // Written by hand, because linking the generated methods of a record slows down the first call by tens of
    // milliseconds.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Endpoint endpoint && url.equals(endpoint.url);
    }

    @Override
    public int hashCode() {
        return url.hashCode();
    }

    @Override
    public String toString() {
        return url;
    }
}
