package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.cluster.Address;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes and counts keys beside the fleet, through the first server that responds. */
record Store(boolean isEtcd, List<Address> servers, String token) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern COUNT = Pattern.compile("\"count\":\"?(\\d+)");
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    void writeChange(int number) throws IOException, InterruptedException {
        String key = Instance.CONFIG + "key";
        String value = Instance.CHANGE + number + ";";
        if (isEtcd) {
            send("POST", "/v3/kv/put", "{\"key\":" + base64(key) + ",\"value\":" + base64(value) + "}");
        } else {
            send("PUT", "/v1/kv/" + key + "?forward", value);
        }
    }

    long countRegistered() throws IOException, InterruptedException {
        String range = "{\"count_only\":true,\"key\":" + base64(Instance.REGISTRY) + ",\"range_end\":"
                + base64(Instance.REGISTRY.replace('/', '0')) + "}";
        Matcher count = COUNT.matcher(
                isEtcd
                        ? send("POST", "/v3/kv/range", range)
                        : send("GET", "/v1/kv?count&prefix=" + Instance.REGISTRY, ""));
        return count.find() ? Long.parseLong(count.group(1)) : 0;
    }

    /** Returns a server's metrics. Unlike a short scrape, this waits for a busy server. */
    String metrics(Address server) throws IOException, InterruptedException {
        return send(server, "GET", "/metrics", "").body();
    }

    private String send(String method, String target, String body) throws IOException, InterruptedException {
        String failure = "";
        for (Address server : servers) {
            try {
                HttpResponse<String> response = send(server, method, target, body);
                if (response.statusCode() < 300) {
                    return response.body();
                }
                failure = response.body();
            } catch (IOException down) {
                failure = down.toString();
            }
        }
        throw new IOException(method + " " + target + " failed: " + failure);
    }

    private HttpResponse<String> send(Address server, String method, String target, String body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.clientUrl() + target))
                .method(method, BodyPublishers.ofString(body))
                .timeout(TIMEOUT);
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return HTTP.send(request.build(), BodyHandlers.ofString());
    }

    private static String base64(String text) {
        return '"' + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)) + '"';
    }
}
