package io.balsa.tools.compatibility;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.kv.CommandVersions;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/** Checks when the current Java client activates write sessions, which rules out a downgrade. */
final class SessionsCheck {
    private SessionsCheck() {}

    /** Writes through each server, and returns the violations. */
    static List<String> write(Collection<ServerProcess> servers, boolean setting, boolean expectsActivation) {
        for (ServerProcess server : servers) {
            try (BalsaClient client = BalsaClient.builder()
                    .endpoints(server.http().toString())
                    .deadline(Duration.ofMinutes(1))
                    .discovery(false)
                    .writeSessions(setting)
                    .build()) {
                client.put("sessions", server.id(), CallOption.exactlyOnce());
            }
        }
        KvHttp http = new KvHttp();
        boolean isActive = servers.stream()
                .map(server -> http.status(server.http()).get("commandVersion"))
                .anyMatch(String.valueOf(CommandVersions.WRITE_SESSIONS)::equals);
        return isActive == expectsActivation
                ? List.of()
                : List.of("write sessions are " + (isActive ? "active too early" : "not active"));
    }
}
