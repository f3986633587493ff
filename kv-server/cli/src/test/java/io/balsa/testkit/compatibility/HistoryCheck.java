package io.balsa.testkit.compatibility;

import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Turns history on in a cluster whose data a released build wrote, and reads a deleted key back. */
public final class HistoryCheck {
    private static final String KEY = "/v1/kv/history-check";
    private static final Exchange ENABLE = Exchange.of("PUT /v1/history?forward", "{\"enabled\":true}");

    private HistoryCheck() {}

    public static Path backup(ServerProcess server, Build current, Path work) throws IOException, InterruptedException {
        Path backup = work.resolve("history.backup");
        current.run(
                work.resolve("backup.log"),
                "backup",
                backup.toString(),
                "--endpoints",
                server.http().toString());
        return backup;
    }

    /** Returns the violations found on any of the servers. */
    public static List<String> run(List<ServerProcess> servers, String... headers)
            throws IOException, InterruptedException {
        ServerProcess first = servers.get(0);
        succeed(first, "PUT " + KEY + "?forward", "before", headers);
        String revision =
                succeed(first, ENABLE.requestLine(), ENABLE.body(), headers).field("revision");
        succeed(first, "DELETE " + KEY + "?forward", "", headers);
        List<String> violations = new ArrayList<>();
        for (ServerProcess server : servers) {
            String value = succeed(server, "GET " + KEY + "?raw&revision=" + revision, "", headers)
                    .responseBody();
            if (!value.equals("before")) {
                violations.add(server + " read '" + value + "' at revision " + revision);
            }
        }
        return violations;
    }

    /** Retries a request until it succeeds, so the request must be idempotent. */
    public static Exchange succeed(ServerProcess server, String request, String body, String... headers)
            throws IOException, InterruptedException {
        List<Exchange> responses = new ArrayList<>();
        Wait.until(request, () -> {
            Exchange response = send(server, request, body, headers);
            if (response.status() / 100 == 4) {
                throw new AssertionError(request + " failed: " + response.responseBody());
            }
            return response.status() / 100 == 2 && responses.add(response);
        });
        return responses.get(0);
    }

    private static Exchange send(ServerProcess server, String request, String body, String... headers)
            throws IOException, InterruptedException {
        return Exchange.of(request, body, headers).sendTo(server);
    }
}
