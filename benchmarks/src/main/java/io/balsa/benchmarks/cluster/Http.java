package io.balsa.benchmarks.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** Sends small HTTP requests to servers that may be down. */
final class Http {
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(TIMEOUT)
            .followRedirects(Redirect.ALWAYS)
            .build();

    private Http() {}

    /** Returns the body of a 2xx response, or an empty string on any failure. */
    static String get(String url, String... headers) {
        return send(request(url, headers).GET());
    }

    static String post(String url, String body) {
        return send(request(url).POST(BodyPublishers.ofString(body)));
    }

    static String put(String url, String body, String... headers) {
        return send(request(url, headers).PUT(BodyPublishers.ofString(body)));
    }

    private static HttpRequest.Builder request(String url, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT);
        return headers.length == 0 ? request : request.headers(headers);
    }

    private static String send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> answer = CLIENT.send(request.build(), BodyHandlers.ofString());
            return answer.statusCode() / 100 == 2 ? answer.body() : "";
        } catch (IOException e) {
            // Expected: callers poll servers that may be down.
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
