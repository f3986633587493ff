package io.balsa.cli.cluster;

import io.balsa.base.json.JsonObject;

/**
 * The result of one request to one server. Times are in milliseconds since the epoch.
 *
 * @param body empty after a failure
 * @param failure the cause, or empty after a success
 * @param isDenied whether it failed because of the caller's credentials
 * @param date the server's clock, rounded down to a second; 0 if unknown
 */
public record Response(JsonObject body, String failure, boolean isDenied, long sent, long received, long date) {
    static Response failed(String cause) {
        return new Response(JsonObject.EMPTY, cause, false, 0, 0, 0);
    }

    static Response denied(String cause) {
        return new Response(JsonObject.EMPTY, cause, true, 0, 0, 0);
    }

    public boolean isOk() {
        return failure.isEmpty();
    }
}
