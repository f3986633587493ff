package io.balsa.testkit;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** A minimal client for the HTTP API that follows redirects but never retries. Thread-safe. */
public final class KvHttp {
    static final Duration REQUEST_MAX = Duration.ofSeconds(5);

    /** Generous, because no test measures list latency and the machine may be busy. */
    private static final Duration PAGE_MAX = Duration.ofSeconds(30);

    private static final JsonFactory JSON = new JsonFactory();

    private static final int REDIRECT = 307;

    private static final int REDIRECTS_MAX = 5;

    private final HttpClient client;

    /** The number of failed writes by error code. */
    private final Map<String, Integer> rejections = new ConcurrentHashMap<>();

    public KvHttp() {
        this(null);
    }

    /** Creates a client with this context for {@code https} URLs, or with the JVM's default if it is null. */
    public KvHttp(@Nullable SSLContext tls) {
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(2));
        if (tls == null) {
            builder.executor(Runnable::run); // Nothing blocks, and switching threads costs more than a request.
        }
        client = (tls == null ? builder : builder.sslContext(tls)).build();
    }

    /** The outcome of a write, as far as the client can know it. */
    public enum Outcome {
        APPLIED,
        NOT_APPLIED,
        UNKNOWN
    }

    public record Item(String value, long version, long modRevision) {}

    public record Response(int status, String body) {
        public Map<String, String> fields() {
            try {
                return KvHttp.fields(body);
            } catch (IOException notJson) {
                throw new AssertionError("not a JSON object: " + body, notJson);
            }
        }
    }

    /** Writes a key that must not exist yet. */
    public Outcome create(URI server, String key, String value) {
        return write(request(server, "/v1/kv/" + key)
                .header("If-None-Match", "*")
                .PUT(HttpRequest.BodyPublishers.ofString(value))
                .build());
    }

    public Outcome put(URI server, String key, String value) {
        return write(request(server, "/v1/kv/" + key)
                .PUT(HttpRequest.BodyPublishers.ofString(value))
                .build());
    }

    public Outcome delete(URI server, String key) {
        return write(request(server, "/v1/kv/" + key).DELETE().build());
    }

    /** Runs {@link #create} asynchronously. */
    public CompletableFuture<Outcome> createAsync(URI server, String key, String value) {
        return CompletableFuture.supplyAsync(() -> create(server, key, value));
    }

    /** Runs {@link #put} asynchronously. */
    public CompletableFuture<Outcome> putAsync(URI server, String key, String value) {
        HttpRequest request = request(server, "/v1/kv/" + key)
                .PUT(HttpRequest.BodyPublishers.ofString(value))
                .build();
        return sendAsync(request, HttpResponse.BodyHandlers.ofString()).handle((response, failure) -> {
            if (failure == null) {
                return outcome(request, response);
            }
            Throwable cause = failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
            return cause instanceof ConnectException ? Outcome.NOT_APPLIED : Outcome.UNKNOWN;
        });
    }

    private Outcome write(HttpRequest request) {
        try {
            return outcome(request, send(request, HttpResponse.BodyHandlers.ofString()));
        } catch (ConnectException neverSent) {
            return Outcome.NOT_APPLIED;
        } catch (IOException lost) {
            return Outcome.UNKNOWN;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Outcome.UNKNOWN;
        }
    }

    private Outcome outcome(HttpRequest request, HttpResponse<String> response) {
        Response result = new Response(response.statusCode(), response.body());
        if (result.status() == 200 || result.status() == 201) {
            return Outcome.APPLIED;
        }
        Map<String, String> fields = result.fields();
        rejections.merge(String.valueOf(fields.get("code")), 1, Integer::sum);
        String outcome = fields.get("outcome");
        if ("not_applied".equals(outcome)) {
            if (result.status() == 412) {
                throw new AssertionError("a key that was never written exists already: " + request.uri());
            }
            return Outcome.NOT_APPLIED;
        }
        if ("unknown".equals(outcome)) {
            return Outcome.UNKNOWN;
        }
        throw new AssertionError("an error response has no outcome: " + result);
    }

    /** Returns the number of writes that have failed with this error code. */
    public int rejections(String code) {
        return rejections.getOrDefault(code, 0);
    }

    /** Reads a key asynchronously. The future fails with an {@link IOException} if there is no response. */
    public CompletableFuture<Response> get(URI server, String key, String consistency) {
        HttpRequest request =
                request(server, "/v1/kv/" + key + "?consistency=" + consistency).build();
        return sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> new Response(response.statusCode(), response.body()));
    }

    /**
     * Requests a lease read, and returns the consistency used: {@code lease}, {@code linearizable}, or empty if
     * rejected.
     */
    public String leaseReadConsistency(URI server, String key) throws IOException, InterruptedException {
        HttpRequest request =
                request(server, "/v1/kv/" + key + "?consistency=lease").build();
        return send(request, HttpResponse.BodyHandlers.discarding())
                .headers()
                .firstValue("Raft-Consistency")
                .orElse("");
    }

    /** Sends a GET request to any path. */
    public Response read(URI server, String path) throws IOException, InterruptedException {
        return execute(request(server, path).build());
    }

    public Response post(URI server, String path, String body) throws IOException, InterruptedException {
        return execute(request(server, path)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build());
    }

    private Response execute(HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<String> response = send(request, HttpResponse.BodyHandlers.ofString());
        return new Response(response.statusCode(), response.body());
    }

    /** Lists all keys with this prefix, following pagination. */
    public Map<String, Item> listAll(URI server, String prefix, String consistency)
            throws IOException, InterruptedException {
        Map<String, Item> items = new TreeMap<>();
        String cursor = null;
        do {
            String path = "/v1/kv?prefix=" + prefix + "&limit=1000&consistency=" + consistency
                    + (cursor == null ? "" : "&cursor=" + URLEncoder.encode(cursor, StandardCharsets.UTF_8));
            HttpResponse<String> response =
                    send(request(server, path).timeout(PAGE_MAX).build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new IOException(path + ": " + response.statusCode() + " " + response.body());
            }
            cursor = readPage(response.body(), items);
        } while (cursor != null);
        return items;
    }

    /** Returns the fields of {@code /v1/status}, or an empty map if the server does not respond. */
    public Map<String, String> status(URI server) {
        try {
            HttpRequest request = HttpRequest.newBuilder(server.resolve("/v1/status"))
                    .timeout(Duration.ofSeconds(1))
                    .build();
            return fields(send(request, HttpResponse.BodyHandlers.ofString()).body());
        } catch (IOException noResponse) {
            return Map.of();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Map.of();
        }
    }

    public boolean isReady(URI server) {
        try {
            HttpRequest request = HttpRequest.newBuilder(server.resolve("/readyz"))
                    .timeout(Duration.ofSeconds(1))
                    .build();
            return send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException noResponse) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> handler)
            throws IOException, InterruptedException {
        HttpResponse<T> response = client.send(request, handler);
        for (int i = 0; i < REDIRECTS_MAX && response.statusCode() == REDIRECT; i++) {
            response = client.send(redirected(request, response), handler);
        }
        return response;
    }

    private <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request, HttpResponse.BodyHandler<T> handler) {
        CompletableFuture<HttpResponse<T>> result = client.sendAsync(request, handler);
        for (int i = 0; i < REDIRECTS_MAX; i++) {
            result = result.thenCompose(response -> response.statusCode() == REDIRECT
                    ? client.sendAsync(redirected(request, response), handler)
                    : CompletableFuture.completedFuture(response));
        }
        return result;
    }

    /**
     * Builds the request that follows a redirect. JDK 17's own redirect handling does not cancel the first request's
     * timeout, which later closes the connection while another request is using it.
     */
    private static HttpRequest redirected(HttpRequest request, HttpResponse<?> response) {
        String location = response.headers().firstValue("Location").orElseThrow();
        return HttpRequest.newBuilder(request, (name, value) -> true)
                .uri(request.uri().resolve(location))
                .build();
    }

    private static HttpRequest.Builder request(URI server, String path) {
        return HttpRequest.newBuilder(server.resolve(path)).timeout(REQUEST_MAX);
    }

    /** Returns the top-level scalar fields of a JSON object as strings. */
    private static Map<String, String> fields(String json) throws IOException {
        Map<String, String> fields = new LinkedHashMap<>();
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not an object: " + json);
            }
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                if (parser.nextToken().isScalarValue()) {
                    fields.put(name, parser.getString());
                } else {
                    parser.skipChildren();
                }
            }
        } catch (JacksonException malformed) {
            throw new IOException(malformed);
        }
        return fields;
    }

    /** Adds the page's items to {@code items}, and returns the next cursor, or null after the last page. */
    private static @Nullable String readPage(String json, Map<String, Item> items) throws IOException {
        String cursor = null;
        boolean more = false;
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                JsonToken value = parser.nextToken();
                if (name.equals("items") && value == JsonToken.START_ARRAY) {
                    while (parser.nextToken() == JsonToken.START_OBJECT) {
                        readItem(parser, items);
                    }
                } else if (name.equals("cursor")) {
                    cursor = parser.getString();
                } else if (name.equals("more")) {
                    more = value == JsonToken.VALUE_TRUE;
                } else {
                    parser.skipChildren();
                }
            }
        } catch (JacksonException malformed) {
            throw new IOException(malformed);
        }
        return more ? cursor : null;
    }

    private static void readItem(JsonParser parser, Map<String, Item> items) throws IOException {
        Map<String, String> fields = new LinkedHashMap<>();
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName();
            parser.nextToken();
            fields.put(name, parser.getString());
        }
        Item item = new Item(
                field(fields, "value"),
                Long.parseLong(field(fields, "version")),
                Long.parseLong(field(fields, "modRevision")));
        if (items.put(field(fields, "key"), item) != null) {
            throw new AssertionError("a key is listed twice: " + fields);
        }
    }

    private static String field(Map<String, String> fields, String name) throws IOException {
        String value = fields.get(name);
        if (value == null) {
            throw new IOException("an item without " + name + ": " + fields);
        }
        return value;
    }
}
