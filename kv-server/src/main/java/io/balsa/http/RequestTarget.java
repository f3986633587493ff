package io.balsa.http;

/** The target of a request (RFC 9112, 3.2). */
final class RequestTarget {
    private RequestTarget() {}

    /**
     * The path and the query, also of a target that is a whole URL, as clients send it to a proxy. Whose name is in there does
     * not matter, nor that of the {@code Host} header: a server has one site. {@code https} can only come from a proxy that has
     * ended TLS. Other targets stay as they are.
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
