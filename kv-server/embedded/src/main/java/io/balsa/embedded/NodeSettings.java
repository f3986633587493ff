package io.balsa.embedded;

import io.balsa.client.ClientBuilder;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects server settings, and adds the defaults in which an embedded node differs from a standalone server. */
final class NodeSettings {
    private static final Set<String> STANDALONE_ONLY = Set.of("config", "check", "log-format", "help", "version");

    private final Map<String, String> given = new HashMap<>();

    void put(String name, String value) {
        if (!name.matches("[a-z][a-z0-9-]*")) {
            throw new IllegalArgumentException("'" + name + "' is not a setting; expected a name such as quota-mb");
        }
        if (STANDALONE_ONLY.contains(name)) {
            throw new IllegalArgumentException("the setting " + name + " does not apply to an embedded node");
        }
        if (value.isBlank()) {
            given.remove(name);
        } else {
            given.put(name, value.strip());
        }
    }

    String id() {
        if (!given.containsKey("id") && (given.containsKey("peers") || isSet("join"))) {
            throw new IllegalArgumentException("a member of a cluster needs an id, such as n1");
        }
        return given.getOrDefault("id", "n1");
    }

    /** Returns the arguments of {@code balsa server}. */
    List<String> arguments(int memoryMib) {
        if (!given.containsKey("data-dir")) {
            throw new IllegalArgumentException("a node needs a data directory; set dataDir");
        }
        Map<String, String> all = new HashMap<>(given);
        all.put("id", ServerIds.of(id()));
        all.computeIfPresent("peers", (name, list) -> serverPeers());
        all.computeIfAbsent("raft", name -> defaultRaftAddress());
        all.putIfAbsent("watch-mb", String.valueOf(Math.min(64, memoryMib / 8)));
        all.putIfAbsent("write-buffer-mb", String.valueOf(Math.min(32, memoryMib / 8)));
        // The standard preset adapts down to 150 ms, which an application's garbage collection often exceeds.
        if (!given.containsKey("preset")) {
            // A node that no peer can reach has no election to lose, so its timeout only delays a restart.
            // The short timeout would not fit a heartbeat interval that was chosen for the long one.
            boolean isShort =
                    !given.containsKey("peers") && !given.containsKey("raft") && !given.containsKey("heartbeat-ms");
            all.putIfAbsent("election-ms", isShort ? "150-300" : "1000-2000");
        }
        return all.entrySet().stream()
                .map(setting -> "--" + setting.getKey() + "=" + setting.getValue())
                .toList();
    }

    private String defaultRaftAddress() {
        if (isSet("join")) {
            throw new IllegalArgumentException(
                    "a node that joins a cluster needs a raft address, such as 10.0.0.4:9081");
        }
        return peers().getOrDefault(id(), "127.0.0.1:0");
    }

    /** Returns the Raft addresses by node name. */
    private Map<String, String> peers() {
        Map<String, String> addresses = new LinkedHashMap<>();
        String list = given.get("peers");
        if (list == null) {
            return addresses;
        }
        for (String peer : list.split(",", -1)) {
            String[] parts = peer.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException("peers: '" + peer + "' is not a peer; expected ID=HOST:PORT");
            }
            if (addresses.put(parts[0].strip(), parts[1].strip()) != null) {
                throw new IllegalArgumentException("peers lists " + parts[0].strip() + " twice");
            }
        }
        if (!addresses.containsKey(id())) {
            throw new IllegalArgumentException("peers must include this node, as " + id() + "=HOST:PORT; got " + list);
        }
        return addresses;
    }

    private String serverPeers() {
        Map<String, String> peers = peers();
        Map<String, String> names = new LinkedHashMap<>();
        for (String name : peers.keySet()) {
            String other = names.put(ServerIds.of(name), name);
            if (other != null) {
                throw new IllegalArgumentException(
                        "peers: " + other + " and " + name + " have the same server ID; rename one of them");
            }
        }
        return names.entrySet().stream()
                .map(peer -> peer.getKey() + "=" + peers.get(peer.getValue()))
                .collect(Collectors.joining(","));
    }

    /** Returns each name that differs from its server ID, such as {@code a is server n123456789}. */
    List<String> aliases() {
        return (given.containsKey("peers") ? peers().keySet() : Set.of(id()))
                .stream()
                        .filter(name -> !ServerIds.of(name).equals(name))
                        .map(name -> name + " is server " + ServerIds.of(name))
                        .toList();
    }

    /** Configures the node's client with the CA, certificate and token that the node requires. */
    void addCredentials(ClientBuilder client) {
        String ca = given.get("tls-ca");
        String certificate = given.get("tls-cert");
        String key = given.get("tls-key");
        String token = given.get("operator-token");
        if (ca != null) {
            client.trust(Path.of(ca));
        }
        if (isSet("tls-client-auth") && certificate != null && key != null) {
            client.certificate(Path.of(certificate), Path.of(key));
        }
        if (token != null) {
            client.tokenFile(Path.of(token));
        }
    }

    private boolean isSet(String flag) {
        return Boolean.parseBoolean(given.get(flag));
    }
}
