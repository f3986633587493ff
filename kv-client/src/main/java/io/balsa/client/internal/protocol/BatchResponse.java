package io.balsa.client.internal.protocol;

import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Splits a batch response into one response per operation. */
public final class BatchResponse {
    private static final String FULL = "batch_full";

    private BatchResponse() {}

    /** Returns one reply per operation. If the response is malformed, each reply has an empty, undecodable body. */
    public static List<HttpTransport.Reply> of(HttpTransport.Reply batch, int operations) {
        try {
            List<HttpTransport.Reply> replies = read(batch);
            if (replies.size() == operations) {
                return replies;
            }
        } catch (IOException notJson) {
            // Treated like a response with the wrong number of results.
        }
        return Collections.nCopies(operations, new HttpTransport.Reply(batch.status(), "", "", new byte[0]));
    }

    /** Returns whether the server skipped this operation because the batch response was full, so it must be resent. */
    public static boolean mustBeResent(HttpTransport.Reply reply) {
        return reply.status() == 503 && Problem.read(reply).code().equals(FULL);
    }

    /**
     * Returns whether this status of a whole batch suggests that separate requests could succeed. That excludes 401, 408
     * and 429, which would affect them too.
     */
    public static boolean isDenial(int status) {
        return status >= 400 && status < 500 && status != 401 && status != 408 && status != 429;
    }

    private static List<HttpTransport.Reply> read(HttpTransport.Reply batch) throws IOException {
        List<HttpTransport.Reply> replies = new ArrayList<>();
        Responses.object(batch, (name, json) -> {
            if (name.equals("results") && json.currentToken() == JsonToken.START_ARRAY) {
                while (json.nextToken() == JsonToken.START_OBJECT) {
                    replies.add(result(json, batch));
                }
            } else {
                json.skipChildren();
            }
        });
        return replies;
    }

    private static HttpTransport.Reply result(JsonParser json, HttpTransport.Reply batch) throws IOException {
        int from = (int) json.currentTokenLocation().getByteOffset();
        int status = 0;
        String location = "";
        String retryAfter = "";
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = json.currentName();
            json.nextToken();
            switch (name) {
                case "status" -> status = json.getValueAsInt();
                case "location" -> location = json.getValueAsString("");
                case "retryAfter" -> retryAfter = json.getValueAsString("");
                default -> json.skipChildren();
            }
        }
        if (from < 0) {
            throw new IOException(
                    "the response is not valid UTF-8"); // Jackson has no byte offsets for UTF-16 or UTF-32.
        }
        int to = (int) json.currentTokenLocation().getByteOffset() + 1;
        return new HttpTransport.Reply(
                status,
                location,
                retryAfter,
                batch.revision(),
                batch.writeSince(),
                batch.leaderUrl(),
                batch.date(),
                Arrays.copyOfRange(batch.body(), from, to),
                false);
    }
}
