package io.balsa.cli.cert;

import io.balsa.tls.PeerCertificate;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The server or client that a certificate identifies.
 *
 * @param name the base name of its files, and the certificate's common name
 * @param hosts the host names and IP addresses of a server; empty for a client
 */
record Subject(String name, List<String> hosts) {
    /** Added to every server certificate, so that the server can be reached from its own machine. */
    private static final List<String> LOCAL = List.of("localhost", "127.0.0.1", "::1");

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern LIKE_IPV6 = Pattern.compile("[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*");
    private static final String LABEL = "[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?";
    /** A host name. The last label must not be numeric, so that a mistyped address such as 10.0.0.256 is rejected. */
    private static final Pattern DNS = Pattern.compile("(\\*\\.)?(" + LABEL + "\\.)*(?![0-9]+$)" + LABEL);

    /** The RFC 5280 tags of subject alternative names: 2 for a DNS name and 7 for an IP address. */
    private static final Set<Integer> HOSTS = Set.of(2, 7);

    /** Parses {@code n1=10.0.0.1,db1.example.org}. A bare {@code n1} gets only the loopback hosts. */
    static Subject server(String typed) {
        int equals = typed.indexOf('=');
        return equals < 0
                ? server(typed, List.of())
                : server(
                        typed.substring(0, equals),
                        List.of(typed.substring(equals + 1).split(",", -1)));
    }

    private static Subject server(String name, List<String> hosts) {
        Map<String, String> byCanonicalForm = new LinkedHashMap<>();
        for (String host : hosts) {
            String bare = host.strip().replaceFirst("^\\[(.*)]$", "$1");
            byCanonicalForm.put(canonical(name, bare), bare);
        }
        LOCAL.forEach(host -> byCanonicalForm.put(canonical(name, host), host));
        return new Subject(checked(name), List.copyOf(byCanonicalForm.values()));
    }

    static Subject client(String name) {
        return new Subject(checked(name), List.of());
    }

    /** Returns the subject of an existing certificate, for renewing it. */
    static Subject of(String name, X509Certificate earlier) {
        try {
            // Without its names, a server would be renewed as a client.
            var _ = earlier.getSubjectAlternativeNames();
        } catch (CertificateParsingException cause) {
            throw new IllegalArgumentException(
                    "the certificate contains malformed names: " + cause.getMessage(), cause);
        }
        List<String> hosts = PeerCertificate.alternativeNames(earlier, HOSTS);
        return hosts.isEmpty() ? client(name) : server(name, hosts);
    }

    private static String checked(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "'" + name + "' is not a valid certificate name: use letters, digits, '.', '_' and '-'");
        }
        if (name.equals("ca") || name.endsWith("-key")) {
            throw new IllegalArgumentException(
                    "'" + name + "' is not a valid certificate name: 'ca' and names ending in '-key' are reserved");
        }
        return name;
    }

    /** Validates a host and returns its canonical form, which is the same for all spellings. */
    private static String canonical(String name, String host) {
        if (IPV4.matcher(host).matches()) {
            return host;
        }
        try {
            if (LIKE_IPV6.matcher(host).matches()) {
                // In brackets, the host is parsed as an IPv6 literal and never looked up in DNS.
                return InetAddress.getByName("[" + host + "]").getHostAddress();
            }
        } catch (UnknownHostException malformed) {
            // Rejected below, like any other invalid host.
        }
        if (!DNS.matcher(host).matches()) {
            throw new IllegalArgumentException(
                    "'" + host + "' is not a valid host; use host names or IP addresses without a port, such as " + name
                            + "=10.0.0.1,db1.example.org");
        }
        return host.toLowerCase(Locale.ROOT);
    }

    boolean isServer() {
        return !hosts.isEmpty();
    }

    /** Returns whether {@code certificate} is valid for all hosts of this subject. */
    boolean isCoveredBy(X509Certificate certificate) {
        List<String> covered = PeerCertificate.alternativeNames(certificate, HOSTS).stream()
                .map(host -> canonical(name, host))
                .toList();
        return hosts.stream().map(host -> canonical(name, host)).allMatch(covered::contains);
    }

    /** Returns the certificate extensions in the syntax of {@code keytool -ext}. */
    List<String> extensions() {
        if (!isServer()) {
            return List.of("ku:c=digitalSignature", "eku=clientAuth");
        }
        List<String> names = hosts.stream()
                .map(host -> (isAddress(host) ? "ip:" : "dns:") + host)
                .toList();
        // Servers connect to each other, so each is a client, too.
        return List.of("ku:c=digitalSignature", "eku=serverAuth,clientAuth", "san=" + String.join(",", names));
    }

    private static boolean isAddress(String host) {
        return host.indexOf(':') >= 0 || IPV4.matcher(host).matches();
    }
}
