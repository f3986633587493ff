package io.balsa.port.admission;

import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects cross-site request forgery (CSRF). Before a browser sends a page's PUT or DELETE to another origin, it makes a
 * CORS preflight request, which Balsa never grants. Many kinds of POST need no preflight, so the server must reject them.
 *
 * <p>{@code Sec-Fetch-Site} decides if it is present. Browsers omit it on plain HTTP, except to loopback addresses, and
 * {@code Origin} must then match {@code Host}.
 */
public final class CrossSiteGuard {
    /**
     * The API's types. They always need a preflight, so a page that sent one has the same origin, even if a proxy has
     * changed {@code Host}.
     */
    private static final Set<String> PREFLIGHTED_TYPES =
            Set.of("application/json", "application/octet-stream", "application/vnd.balsa.batch");

    /** Browsers send these themselves, without a preflight, and cannot be relied on to add {@code Origin}. */
    private static final Set<String> BROWSER_TYPES = Set.of(
            "application/csp-report",
            "application/expect-ct-report+json",
            "application/ocsp-request",
            "application/xss-auditor-report",
            "text/ping");

    private CrossSiteGuard() {}

    /** Returns whether to reject a POST with these values of Origin, Content-Type, Sec-Fetch-Site and Host. */
    public static boolean rejectsPost(
            @Nullable String origin, @Nullable String contentType, @Nullable String fetchSite, @Nullable String host) {
        if (fetchSite != null) {
            return !fetchSite.equals("same-origin") && !fetchSite.equals("none");
        }
        String type = mediaType(contentType);
        if (origin == null) {
            return BROWSER_TYPES.contains(type);
        }
        return !PREFLIGHTED_TYPES.contains(type) && !originMatchesHost(origin, host);
    }

    private static String mediaType(@Nullable String contentType) {
        // A list of types has no single meaning.
        if (contentType == null || contentType.indexOf(',') >= 0) {
            return "";
        }
        int parameters = contentType.indexOf(';');
        String type = parameters < 0 ? contentType : contentType.substring(0, parameters);
        return type.strip().toLowerCase(Locale.ROOT);
    }

    private static boolean originMatchesHost(String origin, @Nullable String host) {
        int authority = origin.indexOf("://") + 3;
        return host != null && authority > 2 && origin.substring(authority).equalsIgnoreCase(host);
    }
}
