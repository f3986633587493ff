package io.balsa.port.http.server;

/** The target of a request (RFC 9112, 3.2). */
final class RequestTarget {
    private RequestTarget() {}

    /**
     * Returns the path and query of an absolute URL, as clients send it to a proxy, and any other target unchanged. The
     * host is ignored, like the {@code Host} header, because there are no virtual hosts. {@code https} is accepted
     * because a proxy may have terminated TLS.
     */
    static String pathOf(String target) {
        if (target.startsWith("/")) {
            return target;
        }
        int authority = startsWith(target, "http://") ? 7 : startsWith(target, "https://") ? 8 : target.length();
        int path = authority;
        while (path < target.length() && target.charAt(path) != '/' && target.charAt(path) != '?') {
            path++;
        }
        if (path == authority) {
            return target;
        }
        return target.startsWith("/", path) ? target.substring(path) : "/" + target.substring(path);
    }

    private static boolean startsWith(String target, String scheme) {
        return target.regionMatches(true, 0, scheme, 0, scheme.length());
    }
}
