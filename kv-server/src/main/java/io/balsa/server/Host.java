package io.balsa.server;

import io.balsa.port.admission.ConnectionReserve;
import io.balsa.report.health.ControlGroup;
import io.balsa.report.health.OpenFileLimit;
import io.balsa.server.check.ConnectionCapacity;
import io.balsa.server.config.ServerConfig;
import java.nio.file.Path;

/**
 * The resources that a server gets from its process.
 *
 * @param memoryBytes the budget from which the limits of request and response buffers are derived
 * @param onFatalError halts the process; if it returns, the server stops only itself
 * @param isEmbedded whether the server is embedded in an application's JVM
 */
public record Host(long memoryBytes, Runnable onFatalError, boolean isEmbedded) {
    /** Returns the host of an embedded server, whose fatal errors do not halt the JVM. */
    public static Host embedded(long memoryBytes) {
        return new Host(memoryBytes, () -> {}, true);
    }

    ConnectionCapacity connectionCapacity() {
        return new ConnectionCapacity(memoryBytes, openFiles().connections());
    }

    /** Returns the size of the {@link ConnectionReserve}, which gets about half of the other open files. */
    int reserveSize() {
        return ConnectionReserve.SIZE * openFiles().otherFiles() / OpenFileLimit.OTHER_FILES;
    }

    private static OpenFileLimit openFiles() {
        return OpenFileLimit.of(new ControlGroup(Path.of("/"), "self")).orElse(new OpenFileLimit("unlimited"));
    }

    int connectionsMax(ServerConfig config) {
        return connectionCapacity().limit(config, isEmbedded);
    }
}
