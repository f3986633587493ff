package io.balsa.port.http.admin;

import io.balsa.base.platform.Sha256;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.Conditions;
import io.balsa.port.http.support.RoutePermission;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code /ui/}: the dashboard. Its files are read when a browser first asks for them. */
public final class UiService implements Service {
    private static final String FILES = "/ui/{file}";
    private static final String START = "index.html";
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,40}\\.(html|css|js|svg)");

    private static final Map<String, CharSequence> TYPES = Map.of(
            "html", Headers.of("text/html; charset=utf-8"),
            "css", Headers.of("text/css; charset=utf-8"),
            "js", Headers.of("text/javascript; charset=utf-8"),
            "svg", Headers.of("image/svg+xml"));

    /**
     * Security headers: the page may run only its own scripts, connect only to its own server, and not be framed.
     * Trusted Types prevent a script bug from turning text into HTML.
     */
    private static final Map<CharSequence, CharSequence> SECURITY_HEADERS = Map.of(
            Headers.of("Content-Security-Policy"),
            Headers.of("default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types 'none'"),
            Headers.of("X-Content-Type-Options"),
            Headers.of("nosniff"),
            Headers.of("X-Frame-Options"),
            Headers.of("DENY"),
            Headers.of("Referrer-Policy"),
            Headers.of("no-referrer"),
            Headers.of("Cross-Origin-Resource-Policy"),
            Headers.of("same-origin"));

    private record File(String tag, CharSequence type, ByteBuffer content) {}

    private final Map<String, File> read = new HashMap<>();

    @Override
    public void register(Routes routes) {
        // Temporary, because browsers cache a permanent redirect even if another program later uses the port.
        routes.get("/", exchange -> redirect(exchange, 302)).requires(RoutePermission.NOTHING);
        routes.get("/ui", exchange -> redirect(exchange, 308)).requires(RoutePermission.NOTHING);
        routes.get(FILES, this::serve).requires(RoutePermission.NOTHING);
    }

    /** Redirects to a relative location, because a proxy may serve the dashboard under another path. */
    private static void redirect(Exchange exchange, int status) {
        exchange.response().header(Headers.LOCATION, "ui/");
        exchange.response().send(status, Headers.TEXT, "the dashboard is at /ui/\n");
    }

    private void serve(Exchange exchange) {
        String requested = exchange.rawVariable();
        String name = requested.isEmpty() ? START : requested;
        if (!NAME.matcher(name).matches()) {
            throw notFound();
        }
        Conditions.check(exchange.head());
        File known = read.get(name);
        if (known != null) {
            send(exchange, known);
            return;
        }
        exchange.runBlocking(() -> new Found(read(name)), found -> {
            File file = found.file();
            if (file == null) {
                throw notFound();
            }
            read.put(name, file);
            send(exchange, file);
        });
    }

    /** Carries a file from a worker thread; null means that it does not exist. */
    private record Found(@Nullable File file) {}

    private static Refused notFound() {
        return new Refused(Problem.of(Problem.NOT_FOUND, "dashboard file not found; the dashboard is at /ui/"));
    }

    private static void send(Exchange exchange, File file) {
        SECURITY_HEADERS.forEach(exchange.response()::header);
        exchange.response().header(Headers.ETAG, file.tag());
        if (Conditions.has(exchange.head().ifNoneMatch(), file.tag())) {
            exchange.response().sendNotModified();
        } else {
            exchange.response().send(200, file.type(), file.content().duplicate());
        }
    }

    private static @Nullable File read(String name) {
        try (InputStream stream = UiService.class.getResourceAsStream("/ui/" + name)) {
            if (stream == null) {
                return null;
            }
            byte[] content = stream.readAllBytes();
            byte[] hash = Sha256.newDigest().digest(content);
            String tag = '"' + HexFormat.of().formatHex(hash, 0, 12) + '"';
            CharSequence type = Objects.requireNonNull(TYPES.get(name.substring(name.lastIndexOf('.') + 1)));
            return new File(tag, type, ByteBuffer.wrap(content));
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
