package io.balsa.tls;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import org.jspecify.annotations.Nullable;

/**
 * The names in the remote end's certificate. A connection keeps them from its handshake until it closes.
 *
 * @param names the common name, then the subject alternative names: host names, IP addresses, URIs and email addresses
 * @param mayLogIn whether the port trusts its CAs to name users. It may share them with other services
 */
public record PeerCertificate(List<String> names, boolean mayLogIn) {
    private static final AttributeKey<PeerCertificate> KEY = AttributeKey.valueOf(PeerCertificate.class, "peer");

    /** The types of subject alternative names with string values (RFC 5280, 4.2.1.6): email, DNS, URI and IP. */
    private static final Set<Integer> STRING_NAME_TYPES = Set.of(1, 2, 6, 7);

    /** Returns the verified certificate that the remote end presented, or null if there is none. */
    public static @Nullable PeerCertificate of(Channel channel) {
        return channel.attr(KEY).get();
    }

    static PeerCertificate of(X509Certificate certificate) {
        Set<String> names = new LinkedHashSet<>(commonNames(certificate));
        names.addAll(alternativeNames(certificate, STRING_NAME_TYPES));
        return new PeerCertificate(new ArrayList<>(names), false);
    }

    /** Returns the name of the user that this certificate authenticates, or null if there is none. */
    public @Nullable String user() {
        return mayLogIn && !names.isEmpty() ? names.getFirst() : null;
    }

    /** Returns the subject alternative names whose RFC 5280 tags are among {@code types}. */
    public static List<String> alternativeNames(X509Certificate certificate, Set<Integer> types) {
        List<String> names = new ArrayList<>();
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            for (List<?> name : all == null ? List.<List<?>>of() : all) {
                if (types.contains(name.getFirst())) {
                    names.add(String.valueOf(name.get(1)));
                }
            }
        } catch (CertificateParsingException malformed) {
            // Clients cannot use such names either.
        }
        return names;
    }

    static List<String> commonNames(X509Certificate certificate) {
        try {
            return new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(part -> String.valueOf(part.getValue()))
                            .toList();
        } catch (InvalidNameException malformed) {
            return List.of();
        }
    }

    void attachTo(Channel channel) {
        channel.attr(KEY).set(this);
    }

    /** Returns the names, such as {@code n1.example, 10.0.0.1}. */
    @Override
    public String toString() {
        return names.isEmpty() ? "nobody" : String.join(", ", names);
    }
}
