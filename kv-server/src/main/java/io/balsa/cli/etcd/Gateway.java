package io.balsa.cli.etcd;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.balsa.cli.etcd.GatewayException.Reason;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.client.internal.net.TlsFiles;
import io.balsa.health.JsonObject;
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
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Calls the JSON gateway of one server. It logs in when needed, and retries after transient failures, so every call
 * must be safe to repeat. It uses no proxy and follows no redirect. Not thread-safe.
 */
public final class Gateway {
    /** Enough for one value of 10 MiB, the most that etcd recommends for {@code --max-request-bytes}. */
    private static final int RESPONSE_BYTES_MAX = 14 << 20;

    private static final int RESPONSE_WAIT_MILLIS_MIN = 30_000;
    private static final long RETRY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int ERROR_CHARS_MAX = 300;
    private static final int GRPC_DEADLINE_EXCEEDED = 4;
    private static final int GRPC_UNAVAILABLE = 14;
    private static final JsonFactory JSON = new JsonFactory();

    private final URI url;
    private final @Nullable SSLSocketFactory tls;
    private final Duration timeout;

    private Json.@Nullable Members login;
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

    /** Logs in now, and again whenever the token expires. Does nothing if the server has authentication off. */
    public void logIn(String user, String password) throws IOException {
        Json.Members credentials = json -> {
            json.writeStringField("name", user);
            json.writeStringField("password", password);
        };
        try {
            authenticate(credentials);
            login = credentials;
        } catch (GatewayException failure) {
            if (!failure.is(Reason.AUTH_DISABLED)) {
                throw failure;
            }
        }
    }

    private void authenticate(Json.Members credentials) throws IOException {
        token = null;
        token = sendWithRetries("auth/authenticate", encode(credentials)).text("token");
    }

    /** Calls a method such as {@code kv/range}, or throws {@link GatewayException}. */
    JsonObject call(String method, Json.Members request) throws IOException {
        byte[] body = encode(request);
        try {
            return sendWithRetries(method, body);
        } catch (GatewayException failure) {
            if (login == null || !failure.is(Reason.TOKEN_EXPIRED)) {
                throw failure;
            }
            authenticate(login);
            return sendWithRetries(method, body);
        }
    }

    private static byte[] encode(Json.Members members) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            members.write(json);
            json.writeEndObject();
        }
        return bytes.toByteArray();
    }

    private JsonObject sendWithRetries(String method, byte[] body) throws GatewayException {
        long firstFailureNanos = 0;
        for (int attempt = 1; ; attempt++) {
            try {
                return send(method, body);
            } catch (GatewayException failure) {
                firstFailureNanos = attempt == 1 ? System.nanoTime() : firstFailureNanos;
                if (!failure.isRetryable() || System.nanoTime() - firstFailureNanos >= timeout.toNanos()) {
                    throw failure;
                }
                LockSupport.parkNanos(RETRY_PAUSE_NANOS);
            }
        }
    }

    private JsonObject send(String method, byte[] body) throws GatewayException {
        URI target = url.resolve("/v3/" + method);
        int status;
        byte[] response;
        try {
            HttpURLConnection connection = open(target);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body);
            }
            status = connection.getResponseCode();
            try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                response = in == null ? new byte[0] : in.readNBytes(RESPONSE_BYTES_MAX);
            }
        } catch (SSLHandshakeException rejected) {
            throw new GatewayException(target + ": TLS handshake failed: " + rejected.getMessage(), false, rejected);
        } catch (IOException failure) {
            throw new GatewayException(
                    target + ": no response (" + failure.getMessage() + "); check the URL and the TLS options",
                    true,
                    failure);
        }
        return decode(target, status, response);
    }

    private HttpURLConnection open(URI target) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
        if (tls != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls);
        }
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout((int) timeout.toMillis());
        connection.setReadTimeout(Math.max(RESPONSE_WAIT_MILLIS_MIN, (int) timeout.toMillis()));
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/json");
        if (token != null) {
            connection.setRequestProperty("Authorization", token);
        }
        return connection;
    }

    private static JsonObject decode(URI target, int status, byte[] bytes) throws GatewayException {
        if (bytes.length == RESPONSE_BYTES_MAX) {
            throw new GatewayException(target + ": " + Reason.RESPONSE_TOO_LARGE.text, false, null);
        }
        JsonObject response = JsonObject.parse(bytes);
        if (status == 200 && response.has("header")) {
            return response;
        }
        if (response.has("message")) {
            long code = response.number("code", 0);
            throw new GatewayException(
                    target + ": " + response.text("message"),
                    code == GRPC_UNAVAILABLE || code == GRPC_DEADLINE_EXCEEDED,
                    null);
        }
        String problem = switch (status) {
            case 200 -> "the response is incomplete, or not from etcd";
            case 404 ->
                "this is not a JSON gateway; etcd needs --enable-grpc-gateway, and Balsa has one on its --etcd-port";
            default -> Table.cell(new String(bytes, StandardCharsets.UTF_8).strip(), ERROR_CHARS_MAX);
        };
        if (problem.startsWith("CommonName")) {
            problem =
                    "with authentication on, etcd's gateway needs a password, and a client certificate without a common name";
        }
        throw new GatewayException(target + ": HTTP " + status + ": " + problem, status >= 500, null);
    }
}
