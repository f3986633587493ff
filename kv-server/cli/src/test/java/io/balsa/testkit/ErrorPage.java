package io.balsa.testkit;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** What nginx's {@code error_page} can send in place of a lost response. Each resembles a rejection of the request. */
public enum ErrorPage {
    /** The proxy fetches the page from Balsa, and sends that {@code not_found} document with status 502. */
    FROM_BALSA,
    /** The page's file does not exist, so the proxy sends its own 404. */
    MISSING,
    /** The page is a URL, so the proxy sends a 302. */
    REDIRECT;

    /** Responds to a request that was sent to the server at this port. */
    public void send(HttpProxy.Link client, int serverPort, HttpProxy.Request request)
            throws IOException, InterruptedException {
        String host = request.header("Host");
        HttpProxy.Response page = switch (this) {
            case FROM_BALSA -> {
                HttpProxy.Response notFound = client.send(
                        serverPort, new HttpProxy.Request("GET", "/50x.html", List.of("Host: " + host), ""));
                notFound.head().set(0, "HTTP/1.1 502 Bad Gateway");
                yield notFound;
            }
            case MISSING -> html("HTTP/1.1 404 Not Found");
            case REDIRECT -> html("HTTP/1.1 302 Moved Temporarily", "Location: http://" + host + "/sorry");
        };
        client.relay(page, () -> {});
    }

    private static HttpProxy.Response html(String... firstLines) {
        byte[] body = "<html>Sorry</html>".getBytes(StandardCharsets.UTF_8);
        List<String> head = new ArrayList<>(List.of(firstLines));
        head.addAll(List.of("Content-Type: text/html", "Content-Length: " + body.length));
        return new HttpProxy.Response(head, new ByteArrayInputStream(body));
    }
}
