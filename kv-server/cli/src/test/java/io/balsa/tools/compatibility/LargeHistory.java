package io.balsa.tools.compatibility;

import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Exchange;
import io.balsa.testkit.compatibility.HistoryCheck;
import io.balsa.testkit.compatibility.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Keeps a full history of large values throughout an upgrade. The released build turns history on, and older changes fill it to its
 * size limit. Every server must replay all later writes, whichever build recorded them and in whichever form.
 */
final class LargeHistory {
    private static final String PREFIX = "large-history/";

    private static final int HISTORY_BYTES = 48 << 20;
    private static final int FILLER_BYTES = 100_000;
    private static final int VALUE_BYTES = 5_000;
    private static final int KEYS = 3;
    private static final int PUTS_PER_ROUND = 8;

    /** The value that each revision wrote; empty for a delete. */
    private final TreeMap<Long, String> written = new TreeMap<>();

    LargeHistory(ServerProcess released) throws IOException, InterruptedException {
        HistoryCheck.succeed(
                released, "PUT /v1/history?forward", "{\"enabled\":true,\"maxBytes\":" + HISTORY_BYTES + "}");
        String filler = "x".repeat(FILLER_BYTES);
        for (int bytes = 0; bytes <= HISTORY_BYTES; bytes += FILLER_BYTES) {
            HistoryCheck.succeed(released, "PUT /v1/kv/history-filler?forward", filler);
        }
        HistoryCheck.succeed(released, "DELETE /v1/kv/history-filler?forward", "");
    }

    /** Overwrites a few keys and deletes one. Returns a violation for each server that replays something else. */
    List<String> writeAndReplay(List<ServerProcess> servers) throws IOException, InterruptedException {
        for (int i = 0; i < PUTS_PER_ROUND; i++) {
            write(servers.get(i % servers.size()), "PUT", i % KEYS, written.size() + "v".repeat(VALUE_BYTES));
        }
        write(servers.get(0), "DELETE", 0, "");
        List<String> violations = new ArrayList<>();
        for (ServerProcess server : servers) {
            Map<Long, String> replayed = replay(server);
            if (!replayed.equals(written)) {
                violations.add(server + " replayed other values than were written, at " + replayed.keySet());
            }
        }
        return violations;
    }

    private void write(ServerProcess server, String method, int key, String value)
            throws IOException, InterruptedException {
        Exchange response = HistoryCheck.succeed(
                server,
                method + " /v1/kv/" + PREFIX + key + "?forward",
                value,
                "Idempotency-Key: large-history-" + written.size());
        written.put(Long.parseLong(response.field(value.isEmpty() ? "revision" : "modRevision")), value);
    }

    /** A server that has restarted since the first write reads these changes from history. */
    private Map<Long, String> replay(ServerProcess server) throws IOException, InterruptedException {
        Map<Long, String> replayed = new TreeMap<>();
        for (long from = written.firstKey(); from <= written.lastKey(); ) {
            Exchange poll =
                    HistoryCheck.succeed(server, "GET /v1/watch?prefix=" + PREFIX + "&wait=5s&from=" + from, "");
            Map<?, ?> body = (Map<?, ?>) Objects.requireNonNull(Json.read(poll.responseBody()));
            for (Object event : (List<?>) Objects.requireNonNull(body.get("events"))) {
                Map<?, ?> fields = (Map<?, ?>) event;
                replayed.put(
                        Long.parseLong(String.valueOf(fields.get("revision"))),
                        fields.get("value") instanceof String value ? value : "");
            }
            from = Long.parseLong(poll.field("next"));
        }
        return replayed;
    }
}
