package io.balsa.port.http.support;

import io.balsa.report.health.Location;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of this server that the API reports or depends on.
 *
 * @param hasAuthSetting whether it was started with {@code --auth}
 * @param isRaftOpen whether other hosts can use its Raft port without a credential
 * @param tokenCreatedMillis returns the creation time of the token in its {@code --operator-token}, or -1
 * @param certificateExpiry when the first of its TLS certificates expires; null without TLS
 * @param raftAddress the address that it advertises to other servers, or null if it is unknown
 * @param shared the settings that must be equal on all members, by option name
 * @param connections returns the number of client connections
 */
public record LocalSettings(
        String directoryId,
        boolean hasAuthSetting,
        boolean isRaftOpen,
        LongSupplier tokenCreatedMillis,
        Supplier<@Nullable Instant> certificateExpiry,
        @Nullable String raftAddress,
        Location location,
        Map<String, String> shared,
        IntSupplier connections,
        int connectionsMax) {
    public LocalSettings {
        shared = Collections.unmodifiableMap(new TreeMap<>(shared));
    }
}
