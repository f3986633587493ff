package io.balsa.tls;

import java.util.List;
import java.util.Locale;

/**
 * An allowlist of certificate names.
 *
 * @param names the allowed names, in which a leading {@code *.} matches any single label; if empty, all are allowed
 */
public record AllowedNames(List<String> names) {
    /** Allows every certificate that a trusted CA has issued. */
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
