package io.balsa.client.internal.protocol;

import io.balsa.client.internal.net.HttpTransport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites a request so that a proxy neither repeats nor changes it. Every call passes through here.
 *
 * <ul>
 *   <li>HTTP allows a proxy to repeat a PUT or DELETE whose server has failed, and the response then describes only the
 *       last delivery. Both therefore travel as a POST, with their method in the query.
 *   <li>Proxies normalize paths, so a name that needs percent-encoding moves to the query.
 * </ul>
 */
public final class ProxySafeForm {
    private static final Pattern ENCODED_NAME =
            Pattern.compile("/v1/(locks|users|roles)/([^/?%]*%[^/?]*)(/tokens)?(?:\\?(.*))?");

    private ProxySafeForm() {}

    public static HttpTransport.Request of(HttpTransport.Request request) {
        String method = request.method();
        String target = withNameInQuery(request.target());
        if (method.equals("PUT") || method.equals("DELETE")) {
            target += (target.indexOf('?') < 0 ? "?method=" : "&method=") + method;
            method = "POST";
        }
        return new HttpTransport.Request(
                method, target, request.headers(), request.body(), request.cluster(), request.lateParameter());
    }

    private static String withNameInQuery(String target) {
        if (target.indexOf('%') < 0) {
            return target;
        }
        Matcher parts = ENCODED_NAME.matcher(target);
        if (!parts.matches()) {
            return target;
        }
        String collection = parts.group(3) == null ? parts.group(1) : "tokens";
        return "/v1/" + collection + "?name=" + parts.group(2) + (parts.group(4) == null ? "" : "&" + parts.group(4));
    }
}
