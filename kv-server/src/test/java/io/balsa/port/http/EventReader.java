package io.balsa.port.http;

import io.balsa.port.http.TestServer.Response;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Reads a watch as server-sent events or NDJSON, and validates the headers and each event against the OpenAPI document.
 */
public final class EventReader implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A server-sent event. {@code id} is the last event id of the stream so far, or empty. */
    public record Event(String id, String type, JsonNode data) {
        /** Formats the event like {@code put 57 a=x}, with a trailing plus sign if its {@code more} flag is set. */
        @Override
        public String toString() {
            String what = data.has("value")
                    ? " " + data.path("key").asString() + "="
                            + data.path("value").asString()
                    : data.has("key") ? " " + data.path("key").asString() : "";
            String revision = data.has("revision") ? " " + data.path("revision").asLong() : "";
            return type + revision + what + (data.has("more") ? "+" : "");
        }
    }

    private final OpenApiDocument document;
    private final String media;
    private final HttpResponse<InputStream> response;
    private final BufferedReader lines;
    private String lastId = "";

    public EventReader(TestServer server, String target, String... headers) {
        this(server.document, HttpClient.newHttpClient(), "http://127.0.0.1:" + server.port, target, headers);
    }

    EventReader(OpenApiDocument document, HttpClient client, String url, String target, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + target));
        if (headers.length > 0) {
            request.headers(headers);
        }
        this.document = document;
        try {
            response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
        media = response.headers().firstValue("content-type").orElse("").split(";", 2)[0];
        document.check(
                "HEAD", "/v1/watch", response.statusCode(), response.headers().map(), new byte[0]);
        lines = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
    }

    /** Returns the response's status and headers. */
    public Response head() {
        return new Response(response.statusCode(), response.headers().map(), new byte[0]);
    }

    /** Returns the next event, or null at the end of the stream. */
    public @Nullable Event next() {
        try {
            String line = lines.readLine();
            if (media.equals("application/x-ndjson")) {
                return line == null ? null : event("", line);
            }
            String type = "message";
            StringBuilder data = new StringBuilder();
            while (line != null && (!line.isEmpty() || data.isEmpty())) {
                if (line.startsWith("id: ")) {
                    lastId = line.substring(4);
                } else if (line.startsWith("event: ")) {
                    type = line.substring(7);
                } else if (line.startsWith("data: ")) {
                    data.append(data.isEmpty() ? "" : "\n").append(line.substring(6));
                } else if (!line.isEmpty() && !line.startsWith("retry: ")) {
                    throw new AssertionError("invalid line in an event stream: " + line);
                }
                line = lines.readLine();
            }
            if (line == null) {
                return null;
            }
            Event event = event(lastId, data.toString());
            if (!event.type().equals(type)) {
                throw new AssertionError("an event " + type + " with " + event.data());
            }
            return event;
        } catch (IOException cut) {
            throw new UncheckedIOException(cut);
        }
    }

    private Event event(String id, String text) throws IOException {
        JsonNode data = JSON.readTree(text);
        document.checkEvent("/v1/watch", media, data);
        return new Event(id, data.path("type").asString(), data);
    }

    /** Returns the next {@code count} events, formatted by {@link Event#toString}. */
    public List<String> next(int count) {
        List<String> events = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            events.add(String.valueOf(next()));
        }
        return events;
    }

    public String lastId() {
        return lastId;
    }

    @Override
    public void close() {
        try {
            response.body().close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
