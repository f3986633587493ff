package io.balsa.benchmarks.operations.client;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that clients and commands connect to.
 *
 * @param command the executable of the system's command line
 * @param servers each as {@code host:port}
 * @param authority the CA file for TLS, or null for plain connections
 */
public record Target(
        Protocol protocol,
        String command,
        List<String> servers,
        @Nullable Path authority) {
    /** The systems' protocols. */
    public enum Protocol {
        BALSA,
        ETCD,
        ZOOKEEPER
    }

    /** Reads the result of {@link #arguments}. */
    public static Target parse(List<String> arguments) {
        return new Target(
                Protocol.valueOf(arguments.getFirst()),
                arguments.get(1),
                List.of(arguments.get(2).split(",")),
                arguments.get(3).isEmpty() ? null : Path.of(arguments.get(3)));
    }

    /** Returns this target as the arguments of a process. */
    public List<String> arguments() {
        return List.of(protocol.name(), command, String.join(",", servers), Objects.toString(authority, ""));
    }

    /** Creates a client. */
    public Store connect() throws Exception {
        return switch (protocol) {
            case BALSA -> new BalsaStore(this);
            case ETCD -> new EtcdStore(this);
            case ZOOKEEPER -> new CuratorStore(this);
        };
    }

    /** Returns a command line. {@code balsa} and {@code etcdctl} have the same syntax for what is measured. */
    public List<String> commandLine(String verb, String... operands) {
        List<String> line = new ArrayList<>(List.of(command, verb, "--endpoints=" + String.join(",", urls())));
        if (authority != null) {
            line.add("--cacert=" + authority);
        }
        line.addAll(List.of(operands));
        return line;
    }

    List<String> urls() {
        return servers.stream()
                .map(server -> (authority == null ? "http://" : "https://") + server)
                .toList();
    }
}
