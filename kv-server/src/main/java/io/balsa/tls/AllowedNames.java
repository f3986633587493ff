package io.balsa.tls;

import java.util.List;
import java.util.Locale;

/**
 * Whose certificates are welcome.
 *
 * @param names as in a certificate; {@code *.} at the beginning stands for one label, whatever it is. Empty: everybody's
 */
public record AllowedNames(List<String> names) {
    /** Every certificate of the authority will do. */
    public static final AllowedNames ALL = new AllowedNames(List.of());

    public AllowedNames {
        names = names.stream()
                .map(name -> name.strip().toLowerCase(Locale.ROOT))
                .toList();
        for (String name : names) {
            if (name.isEmpty() || name.lastIndexOf('*') > 0 || (name.startsWith("*") && !name.startsWith("*."))) {
                throw new IllegalArgumentException(
                        "'" + name + "' is not a valid name; expected a host name such as n1.example or a single-label"
                                + " wildcard such as *.example");
            }
        }
    }

    boolean allow(PeerCertificate certificate) {
        return names.isEmpty()
                || certificate.names().stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .anyMatch(name -> names.contains(name) || names.contains(withoutFirstLabel(name)));
    }

    private static String withoutFirstLabel(String name) {
        int dot = name.indexOf('.');
        return dot <= 0 ? name : "*" + name.substring(dot);
    }

    @Override
    public String toString() {
        return String.join(", ", names);
    }
}
