package io.balsa.tls;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The hosts for which clients accept a server's certificate (RFC 6125).
 *
 * @param names the host names, in which a leading {@code *.} matches any single label
 * @param addresses the IP addresses
 */
public record CertificateHosts(List<String> names, List<String> addresses) {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    static CertificateHosts of(X509Certificate certificate) {
        List<String> names = PeerCertificate.alternativeNames(certificate, Set.of(DNS_NAME));
        // Without a DNS name, the JDK and curl fall back to the common name.
        return new CertificateHosts(
                names.isEmpty() ? PeerCertificate.commonNames(certificate) : names,
                PeerCertificate.alternativeNames(certificate, Set.of(IP_ADDRESS)));
    }

    /** Returns whether the certificate is valid for the host of a URL. Nothing is looked up in DNS. */
    public boolean covers(String host) {
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        if (address != null) {
            return addresses.stream()
                    .map(NetUtil::createInetAddressFromIpAddressString)
                    .anyMatch(address::equals);
        }
        String name = host.replaceFirst("\\.$", "");
        String wildcard = name.replaceFirst("^[^.]+\\.", "*.");
        return names.stream().anyMatch(own -> own.equalsIgnoreCase(name) || own.equalsIgnoreCase(wildcard));
    }

    @Override
    public String toString() {
        List<String> all = new ArrayList<>(names);
        all.addAll(addresses);
        return all.isEmpty() ? "no host" : String.join(", ", all);
    }
}
