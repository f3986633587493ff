package io.balsa.cli.etcd;

import io.balsa.base.json.JsonFactories;
import io.balsa.base.json.JsonLine;
import io.balsa.base.json.JsonObject;
import io.balsa.cli.etcd.GatewayException.Reason;
import io.balsa.client.internal.net.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.exc.JacksonIOException;

/**
 * Calls the JSON gateway of one server. It logs in when needed, and retries after transient failures, so every call
 * must be safe to repeat. It uses no proxy and follows no redirect. Not thread-safe.
 */
public final class Gateway {
    /** Parses a successful response. Returns null if it is not from etcd. */
    interface Parser<T> {
        @Nullable
        T parse(JsonParser json);
    }

    private interface Attempt<T> {
        T run(HttpURLConnection connection) throws IOException;
    }

    /** Every change of users or roles invalidates all JWTs, so a new one can already be outdated. */
    private static final int LOGINS_PER_CALL_MAX = 100;

    private static final int PEEK_BYTES = 16 << 10;
    private static final int RESPONSE_WAIT_MILLIS_MIN = 30_000;
    private static final long RETRY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final URI url;
    private final @Nullable SSLSocketFactory tls;
    private final Duration timeout;

    private JsonLine.@Nullable Members login;
    private @Nullable String token;

    /**
     * Creates a client without connecting.
     *
     * @param timeout how long to retry after a call's first failure
     * @throws IllegalArgumentException if the URL is invalid
     */
    public Gateway(String url, TlsFiles files, @Nullable String token, Duration timeout) throws IOException {
        // The message omits the URL, which may contain a password.
        if (!url.matches("https?://[^/@,?#\\s]+/?")) {
            throw new IllegalArgumentException("an etcd URL must have the form http://HOST:PORT or https://HOST:PORT");
        }
        this.url = URI.create(url);
        this.tls = url.startsWith("https:") ? files.read().getSocketFactory() : null;
        this.token = token;
        this.timeout = timeout;
    }

    /** Logs in now, unless the server has authentication off, and again whenever it rejects the token. */
    public void logIn(String user, String password) throws IOException {
        login = json -> {
            json.writeStringProperty("name", user);
            json.writeStringProperty("password", password);
        };
        authenticate(login);
    }

    private void authenticate(JsonLine.Members credentials) throws IOException {
        token = null;
        try {
            token = post("auth/authenticate", credentials, Gateway::withHeader).text("token");
        } catch (GatewayException failure) {
            if (!failure.is(Reason.AUTH_DISABLED)) {
                throw failure;
            }
        }
    }

    /** Calls a method such as {@code kv/range}, or throws {@link GatewayException}. */
    JsonObject call(String method, JsonLine.Members request) throws IOException {
        return call(method, request, Gateway::withHeader);
    }

    <T> T call(String method, JsonLine.Members request, Parser<T> parser) throws IOException {
        for (int logins = 0; ; logins++) {
            try {
                return post(method, request, parser);
            } catch (GatewayException failure) {
                if (login == null || !failure.needsLogin() || logins == LOGINS_PER_CALL_MAX) {
                    throw failure;
                }
                authenticate(login);
            }
        }
    }

    /** Sends a GET without a token, and returns the start of the response, whatever its status. */
    String peek(String path) throws GatewayException {
        return sendWithRetries(path, connection -> new String(startOfBody(connection), StandardCharsets.UTF_8));
    }

    private static byte[] startOfBody(HttpURLConnection connection) throws IOException {
        try (InputStream in =
                connection.getResponseCode() < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            return in == null ? new byte[0] : in.readNBytes(PEEK_BYTES);
        }
    }

    private static @Nullable JsonObject withHeader(JsonParser json) {
        JsonObject response = JsonObject.parse(json);
        return response.has("header") ? response : null;
    }

    private <T> T post(String method, JsonLine.Members request, Parser<T> parser) throws IOException {
        byte[] body = encode(request);
        return sendWithRetries("/v3/" + method, connection -> {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/json");
            if (token != null) {
                connection.setRequestProperty("Authorization", token);
            }
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body);
            }
            if (connection.getResponseCode() != 200) {
                throw GatewayException.rejected(
                        connection.getURL().toString(), connection.getResponseCode(), startOfBody(connection));
            }
            try (JsonParser json =
                    JsonFactories.DEFAULT.createParser(ObjectReadContext.empty(), connection.getInputStream())) {
                T response = parser.parse(json);
                if (response == null) {
                    throw GatewayException.malformed(connection.getURL().toString(), null);
                }
                return response;
            } catch (JacksonIOException unreadable) {
                throw unreadable.getCause();
            } catch (JacksonException notJson) {
                throw GatewayException.malformed(connection.getURL().toString(), notJson);
            }
        });
    }

    private static byte[] encode(JsonLine.Members members) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JsonFactories.DEFAULT.createGenerator(ObjectWriteContext.empty(), bytes)) {
            json.writeStartObject();
            members.write(json);
            json.writeEndObject();
        }
        return bytes.toByteArray();
    }

    private <T> T sendWithRetries(String path, Attempt<T> request) throws GatewayException {
        URI target = url.resolve(path);
        long firstFailureNanos = 0;
        for (int attempt = 1; ; attempt++) {
            try {
                return request.run(open(target));
            } catch (IOException cause) {
                GatewayException failure = GatewayException.of(target, cause);
                firstFailureNanos = attempt == 1 ? System.nanoTime() : firstFailureNanos;
                if (!failure.isRetryable() || System.nanoTime() - firstFailureNanos >= timeout.toNanos()) {
                    throw failure;
                }
                LockSupport.parkNanos(RETRY_PAUSE_NANOS);
            }
        }
    }

    private HttpURLConnection open(URI target) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
        if (tls != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls);
        }
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout((int) timeout.toMillis());
        connection.setReadTimeout(Math.max(RESPONSE_WAIT_MILLIS_MIN, (int) timeout.toMillis()));
        return connection;
    }
}
