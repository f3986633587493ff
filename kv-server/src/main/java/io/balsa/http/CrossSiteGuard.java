package io.balsa.http;

import io.netty.handler.codec.http.HttpMethod;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Rejects cross-site request forgery (CSRF). Before it sends such a page's PUT, DELETE or JSON, a browser asks the
 * server, which never agrees. A POST of plain text or of a form comes unasked (Fetch Standard, "CORS-safelisted
 * request-header"), and is refused here.
 */
final class CrossSiteGuard {
    private CrossSiteGuard() {}

    /** Throws {@link Refused}. */
    static void check(HttpMethod method, RequestHead head) {
        String origin = head.origin();
        if (origin == null || !method.equals(HttpMethod.POST) || isAskedFor(head.contentType())) {
            return;
        }
        String site = head.fetchSite();
        boolean same = site == null ? isAt(origin, head.host()) : site.equals("same-origin") || site.equals("none");
        if (!same) {
            throw new Refused(Problem.of(
                    Problem.CROSS_SITE,
                    "cross-site write from " + shown(origin) + " rejected; if this is your page, send"
                            + " Content-Type: application/json and serve the page and this API from the same origin"));
        }
    }

    /** Whether a browser asks before it sends a body of this type to another site. */
    private static boolean isAskedFor(@Nullable String contentType) {
        if (contentType == null) {
            return false;
        }
        String type = contentType.toLowerCase(Locale.ROOT);
        return !type.startsWith("text/plain")
                && !type.startsWith("multipart/form-data")
                && !type.startsWith("application/x-www-form-urlencoded");
    }

    /** Browsers that do not tell which site a request comes from, as on plain HTTP, tell the address of the page. */
    private static boolean isAt(String origin, @Nullable String host) {
        int authority = origin.indexOf("://") + 3;
        return host != null && authority > 2 && origin.substring(authority).equalsIgnoreCase(host);
    }

    private static String shown(String origin) {
        return origin.length() > 200 ? origin.substring(0, 200) + "…" : origin;
    }
}
