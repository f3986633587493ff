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
    private static final String EXAMPLE = "; an endpoint looks like http://127.0.0.1:8081";

    /** Scheme, authority, and what follows. */
    private static final Pattern URL = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*)://([^/?#]*)(.*)");
    /** Host, with brackets if it is an address of IPv6, and port. */
    private static final Pattern AUTHORITY = Pattern.compile("(\\[[^\\]]*\\]|[^:\\[\\]]*)(?::([0-9]*))?");
    /** Wider than DNS: the names of Docker's containers have underscores. */
    private static final Pattern HOST = Pattern.compile("[a-z0-9_]([a-z0-9_.-]*[a-z0-9_.])?");

    /** Throws IllegalArgumentException, with the reason and an example, for anything but {@code http[s]://host[:port][/]}. */
    public static Endpoint parse(String text) {
        String stripped = Objects.requireNonNull(text, "endpoint is null").strip();
        try {
            return of(stripped, false);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "endpoint '" + OneLine.of(stripped) + "': " + malformed.getMessage() + EXAMPLE,
                    malformed.getCause());
        }
    }

    /** The server that a {@code Location} points to; null when it cannot be understood. */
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
            throw new IllegalArgumentException("credentials in the URL are not supported");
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
            int zone = text.indexOf('%'); // The name of an interface, whose letters count.
            int end = zone < 0 ? text.length() : zone;
            String host = text.substring(0, end).toLowerCase(Locale.ROOT) + text.substring(end);
            ipv6(host);
            return host;
        }
        // Names in other scripts have a form in ASCII, by which DNS knows them.
        String host = text.chars().allMatch(c -> c < 0x80) ? text : IDN.toASCII(text);
        host = host.toLowerCase(Locale.ROOT);
        if (!HOST.matcher(host).matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a valid host name");
        }
        return host;
    }

    /** Of {@code [::1]}, or {@code [fe80::1%25eth0]} with the interface behind the address (RFC 6874). */
    private static InetAddress ipv6(String bracketed) {
        String address = bracketed.substring(1, bracketed.length() - 1).replaceFirst("%25", "%");
        try {
            if (address.indexOf(':') >= 0) {
                // In brackets it is never looked up.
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

    /** As a certificate names it: without the brackets and the interface of an address, or the dot at the end of a name. */
    String certifiedHost() {
        return host().replaceFirst("%.*]", "]").replaceFirst("^\\[(.*)]$", "$1").replaceFirst("\\.$", "");
    }

    public int port() {
        return Integer.parseInt(url.substring(url.lastIndexOf(':') + 1));
    }

    /** The address that is written in the URL; null when there is a name. */
    public @Nullable InetAddress address() {
        String host = host();
        if (host.startsWith("[")) {
            return ipv6(host);
        }
        return NetUtil.isValidIpV4Address(host) ? NetUtil.createInetAddressFromIpAddressString(host) : null;
    }

    /** For the header {@code Host}: an interface means something on this machine alone. */
    public String authority() {
        String host = host().replaceFirst("%.*]", "]");
        return port() == (isTls() ? TLS_PORT : PLAIN_PORT) ? host : host + ":" + port();
    }

    @Override
    public String toString() {
        return url;
    }
}
