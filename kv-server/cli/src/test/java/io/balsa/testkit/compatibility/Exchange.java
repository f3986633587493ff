package io.balsa.testkit.compatibility;

import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * An HTTP request and its response. In a recording, exchanges are separated by empty lines:
 *
 * <pre>
 * &gt; PUT /v1/kv/greeting
 * &gt; If-None-Match: *
 * &gt;
 * &gt; hello
 * &lt; 201
 * &lt; ETag: "1"
 * &lt;
 * &lt; {"key":"greeting", …
 * </pre>
 *
 * <p>The pseudo-header {@code Capture: name=field} saves a field of the response, such as a random token. Later requests refer to it
 * as <code>{{name}}</code>.
 *
 * @param requestLine method and target
 * @param headers the request headers, as {@code Name: value}
 * @param status the response status, or 0 if the request has not been sent
 * @param responseHeaders the response headers that are listed in {@link #HEADERS}
 * @param responseBody the response body; for metrics, only their names
 */
public record Exchange(
        String requestLine,
        List<String> headers,
        String body,
        int status,
        Map<String, String> responseHeaders,
        String responseBody) {
    /** The response headers that clients rely on, and that are therefore recorded. */
    private static final List<String> HEADERS = List.of(
            "Allow",
            "Content-Type",
            "ETag",
            "Kv-Revision",
            "Kv-Write-Since",
            "Location",
            "Raft-Consistency",
            "Raft-Leader",
            "Raft-Node",
            "Retry-After",
            "WWW-Authenticate");

    private static final String CAPTURE = "Capture: ";

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    /** Creates a request without a response. */
    public static Exchange of(String requestLine, String body, String... headers) {
        return new Exchange(requestLine, List.of(headers), body, 0, Map.of(), "");
    }

    public static List<Exchange> read(Path file) throws IOException {
        List<Exchange> exchanges = new ArrayList<>();
        for (String text : Files.readString(file).strip().split("\n\n", -1)) {
            List<String> request = lines(text, ">");
            List<String> response = lines(text, "<");
            int requestBodyStart = request.indexOf("");
            int responseBodyStart = response.indexOf("");
            Map<String, String> responseHeaders = new TreeMap<>();
            for (String header : response.isEmpty() ? response : response.subList(1, responseBodyStart)) {
                int colon = header.indexOf(": ");
                responseHeaders.put(header.substring(0, colon), header.substring(colon + 2));
            }
            exchanges.add(new Exchange(
                    request.get(0),
                    request.subList(1, requestBodyStart < 0 ? request.size() : requestBodyStart),
                    requestBodyStart < 0
                            ? ""
                            : String.join("\n", request.subList(requestBodyStart + 1, request.size())),
                    response.isEmpty() ? 0 : Integer.parseInt(response.get(0)),
                    responseHeaders,
                    response.isEmpty()
                            ? ""
                            : String.join("\n", response.subList(responseBodyStart + 1, response.size()))));
        }
        return exchanges;
    }

    private static List<String> lines(String text, String mark) {
        return text.lines()
                .filter(line -> line.startsWith(mark))
                .map(line -> line.equals(mark) ? "" : line.substring(2))
                .toList();
    }

    public static void write(List<Exchange> exchanges, Path file) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, exchanges.stream().map(Exchange::text).collect(Collectors.joining("\n")));
    }

    private String text() {
        List<String> request = new ArrayList<>(List.of(requestLine));
        request.addAll(headers);
        if (!body.isEmpty()) {
            request.add("");
            request.addAll(List.of(body.split("\n", -1)));
        }
        List<String> response = new ArrayList<>(List.of(String.valueOf(status)));
        responseHeaders.forEach((name, value) -> response.add(name + ": " + value));
        response.add("");
        if (!responseBody.isEmpty()) {
            response.addAll(List.of(responseBody.split("\n", -1)));
        }
        return marked(request, ">") + marked(response, "<");
    }

    private static String marked(List<String> lines, String mark) {
        return lines.stream()
                .map(line -> (line.isEmpty() ? mark : mark + " " + line) + "\n")
                .collect(Collectors.joining());
    }

    /** Sends the requests to a server in order, and returns them with its responses. */
    public static List<Exchange> replay(List<Exchange> exchanges, ServerProcess server)
            throws IOException, InterruptedException {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        List<Exchange> replayed = new ArrayList<>();
        Map<String, String> captured = new TreeMap<>();
        for (Exchange exchange : exchanges) {
            Exchange response = exchange.send(client, server.http(), captured);
            for (String header : exchange.headers) {
                if (header.startsWith(CAPTURE)) {
                    String[] nameAndField = header.substring(CAPTURE.length()).split("=", 2);
                    captured.put(nameAndField[0], response.field(nameAndField[1]));
                }
            }
            replayed.add(response);
        }
        return replayed;
    }

    public Exchange sendTo(ServerProcess server) throws IOException, InterruptedException {
        return replay(List.of(this), server).get(0);
    }

    /** Sends this request and requires a 2xx response. */
    public Exchange succeedAt(ServerProcess server) throws IOException, InterruptedException {
        return succeedAt(server.http());
    }

    public Exchange succeedAt(URI server) throws IOException, InterruptedException {
        Exchange response = sendTo(server);
        if (response.status / 100 != 2) {
            throw new AssertionError("request failed: " + response);
        }
        return response;
    }

    public Exchange sendTo(URI server) throws IOException, InterruptedException {
        return send(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(), server, Map.of());
    }

    /** Returns a top-level field of the JSON response. */
    public String field(String name) {
        if (Json.read(responseBody) instanceof Map<?, ?> object && object.containsKey(name)) {
            return String.valueOf(object.get(name));
        }
        throw new AssertionError("no field '" + name + "' in " + this);
    }

    /** Returns this request with a bearer token, unless it already has one. */
    Exchange withToken(String token) {
        List<String> all = new ArrayList<>(headers);
        if (all.stream().noneMatch(header -> header.startsWith("Authorization: "))) {
            all.add("Authorization: Bearer " + token);
        }
        return of(requestLine, body, all.toArray(String[]::new));
    }

    private static String expand(String text, Map<String, String> captured) {
        String expanded = text;
        for (Map.Entry<String, String> variable : captured.entrySet()) {
            expanded = expanded.replace("{{" + variable.getKey() + "}}", variable.getValue());
        }
        return expanded;
    }

    private Exchange send(HttpClient client, URI server, Map<String, String> captured)
            throws IOException, InterruptedException {
        String[] line = expand(requestLine, captured).split(" ", 2);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server + line[1]))
                .timeout(RESPONSE_TIMEOUT)
                .method(
                        line[0],
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(expand(body, captured)));
        for (String header : headers) {
            int colon = header.indexOf(": ");
            if (!header.startsWith(CAPTURE)) {
                request.header(header.substring(0, colon), expand(header.substring(colon + 2), captured));
            }
        }
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        Map<String, String> found = new TreeMap<>();
        for (String name : HEADERS) {
            response.headers().firstValue(name).ifPresent(value -> found.put(name, value));
        }
        found.replace("Kv-Write-Since", "<text>"); // A log index, which depends on timing.
        return new Exchange(requestLine, headers, body, response.statusCode(), found, normalize(response.body()));
    }

    /**
     * Returns the part of a response body to record: only the names of metrics, and nothing of large non-JSON
     * documents.
     */
    private String normalize(String responseText) {
        return switch (requestLine) {
            case "GET /metrics" ->
                responseText
                        .lines()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> line.replaceAll("[{ ].*", ""))
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining("\n"));
            case "GET /openapi.yaml", "GET /v1/snapshot", "GET /ui", "GET /ui/" -> "";
            default -> responseText;
        };
    }

    private boolean hasJson() {
        return responseHeaders.getOrDefault("Content-Type", "").contains("json") && !responseBody.isEmpty();
    }

    /** Returns the parts of this response that are the same in another run of the same build. */
    public Exchange common(Exchange other) {
        Map<String, String> commonHeaders = new TreeMap<>();
        responseHeaders.forEach((name, value) -> {
            if (other.responseHeaders.containsKey(name)) {
                commonHeaders.put(name, value.equals(other.responseHeaders.get(name)) ? value : "<text>");
            }
        });
        String commonBody = hasJson()
                ? Json.write(Json.common("", Json.read(responseBody), Json.read(other.responseBody)))
                : responseBody
                        .lines()
                        .filter(other.responseBody.lines().toList()::contains)
                        .collect(Collectors.joining("\n"));
        return new Exchange(requestLine, headers, body, status, commonHeaders, commonBody);
    }

    /** Lists the parts of this recorded response that are missing or different in {@code actual}. */
    public List<String> missingIn(Exchange actual) {
        List<String> found = new ArrayList<>();
        if (status != actual.status) {
            found.add(requestLine + ": the status was " + status + " and is " + actual.status + " "
                    + actual.responseBody);
            return found;
        }
        responseHeaders.forEach((name, value) -> {
            String other = actual.responseHeaders.get(name);
            // The entity tag of a dashboard file is a hash of its content, which changes between releases.
            boolean mayChange = value.equals("<text>") || (name.equals("ETag") && requestLine.startsWith("GET /ui/"));
            if (other == null || !(mayChange || value.equals(other))) {
                found.add("the header " + name + " was " + value + " and is " + other);
            }
        });
        if (hasJson()) {
            Json.compare("$", Json.read(responseBody), Json.read(actual.responseBody), found);
        } else {
            TreeSet<String> missing = new TreeSet<>(responseBody.lines().toList());
            missing.removeAll(actual.responseBody.lines().toList());
            missing.forEach(line -> found.add("'" + line + "' is missing"));
        }
        found.replaceAll(difference -> requestLine + ": " + difference);
        return found;
    }
}
