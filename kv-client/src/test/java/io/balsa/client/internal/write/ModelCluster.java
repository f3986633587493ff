package io.balsa.client.internal.write;

import io.balsa.client.internal.net.HttpTransport;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** A cluster and its proxy, as one write sees them. It counts how often that write is applied. */
final class ModelCluster {
    /** What happens to one attempt. */
    enum Event {
        NOT_SENT,
        SERVED,
        RESPONSE_LOST,
        /** The connection fails, and the request arrives after the call has ended. */
        REQUEST_DELAYED,
        /** The response arrives after that of the next attempt. */
        RESPONSE_OVERDUE,
        /** The request arrives after the next attempt. */
        REQUEST_OVERDUE,
        /** The cluster evicts the write's session or key before the request arrives. */
        EVICTED,
        CONDITION_FAILS,
        STORE_FULL,
        NO_LEADER,
        /** If the write has an ID, the proxy first delivers it to another server. */
        REPEATED_THEN_NO_LEADER,
        TOKEN_INVALID,
        BATCH_REJECTED,
        // The proxy delivers the request, and then responds with an error page.
        PAGE_200,
        PAGE_307,
        PAGE_404,
        PAGE_429,
        PAGE_FOR_BATCH,
        BALSA_PAGE_AS_404,
        BALSA_PAGE_AS_405,
        BALSA_PAGE_AS_502
    }

    static final String WRITTEN = "{}";

    private final Map<String, HttpTransport.Reply> stored = new HashMap<>();
    long index = 10;
    private long evictionMark;
    int applications;

    ModelCluster(boolean hasEvicted) {
        evictionMark = hasEvicted ? 5 : 0;
    }

    /** A request's write ID or idempotency key, which is empty if it has neither, and the index that comes with it. */
    record Identity(String name, long since, boolean isWriteId) {
        static Identity of(HttpTransport.Request request) {
            String target = request.finalTarget();
            if (target.contains("writeId=")) {
                String id = target.substring(target.length() - 64);
                return new Identity(id.substring(0, 48), Long.parseLong(id.substring(48), 16), true);
            }
            return new Identity(
                    request.headers().getOrDefault("Idempotency-Key", ""),
                    Long.parseLong(request.headers().getOrDefault("Idempotency-Since", "0")),
                    false);
        }
    }

    HttpTransport.Reply respond(Event event, Identity write) {
        if (event.name().contains("PAGE") || (event == Event.REPEATED_THEN_NO_LEADER && write.isWriteId)) {
            deliver(write, true);
        } else if (event == Event.EVICTED) {
            stored.clear();
            evictionMark = ++index;
        }
        return switch (event) {
            case STORE_FULL -> rejection(507, "space_quota");
            case NO_LEADER, REPEATED_THEN_NO_LEADER -> rejection(503, "no_leader");
            case TOKEN_INVALID -> rejection(401, "unauthenticated");
            case BATCH_REJECTED -> rejection(413, "too_large").forBatch();
            case PAGE_200, PAGE_307, PAGE_404, PAGE_429 ->
                reply(Integer.parseInt(event.name().substring("PAGE_".length())), -1, "");
            case PAGE_FOR_BATCH -> reply(404, -1, "").forBatch();
            case BALSA_PAGE_AS_404 -> rejection(404, "not_found");
            case BALSA_PAGE_AS_405 -> rejection(405, "method_not_allowed");
            case BALSA_PAGE_AS_502 -> reply(502, -1, problem(405, "method_not_allowed", "not_applied"));
            default -> deliver(write, event != Event.CONDITION_FAILS);
        };
    }

    HttpTransport.Reply deliver(Identity write, boolean conditionHolds) {
        index++;
        HttpTransport.Reply result = stored.get(write.name);
        if (!write.name.isEmpty() && result != null) {
            return result;
        }
        if (!write.name.isEmpty() && write.since < evictionMark) {
            return reply(
                    409,
                    index,
                    problem(409, write.isWriteId ? "write_forgotten" : "idempotency_key_forgotten", "unknown"));
        }
        applications += conditionHolds ? 1 : 0;
        result = conditionHolds ? reply(200, index, WRITTEN) : rejection(412, "precondition_failed");
        stored.put(write.name, result);
        return result;
    }

    private static HttpTransport.Reply rejection(int status, String code) {
        return reply(status, -1, problem(status, code, "not_applied"));
    }

    private static String problem(int status, String code, String outcome) {
        return "{\"status\":" + status + ",\"code\":\"" + code + "\",\"outcome\":\"" + outcome + "\",\"retryable\":"
                + (status == 503) + "}";
    }

    static HttpTransport.Reply reply(int status, long writeSince, String body) {
        return new HttpTransport.Reply(
                status,
                status == 307 ? "http://other:1/sorry" : "",
                "",
                -1,
                writeSince,
                "",
                "",
                body.getBytes(StandardCharsets.UTF_8),
                false);
    }
}
