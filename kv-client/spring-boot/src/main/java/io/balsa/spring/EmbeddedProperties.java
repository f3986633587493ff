package io.balsa.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The {@code balsa.embedded.*} configuration properties. Setting any of them starts a node inside the application, which
 * requires {@code io.balsa:balsa-embedded}. Unknown properties are rejected, because a misspelled {@code peers} would
 * make each instance a separate cluster.
 *
 * @param enabled Whether to start a node. Defaults to true if any other balsa.embedded property is set.
 * @param id Unique ID of this node, such as n1, n2 or n3. Defaults to n1 for a single node.
 * @param dataDir Directory for this node's log and data. Required. It must survive restarts.
 * @param peers IDs and Raft addresses of all initial members, such as n1=10.0.0.1:9081. Defaults to a single node.
 * @param join Whether to wait to be added to an existing cluster, instead of forming one with the peers.
 * @param clusterId Name of the cluster. Nodes with different names reject each other.
 * @param http Host and port to listen on for clients. Defaults to 127.0.0.1:8081.
 * @param advertiseHttp URL at which clients and other instances reach this node.
 * @param etcdPort Port for etcd clients, on the host of the HTTP address. Closed by default.
 * @param raft Host and port to listen on for other nodes. Defaults to this node's entry in the peers.
 * @param advertiseRaft Host and port at which other nodes reach this node.
 * @param operatorTokenFile File that contains the operator's token. Setting it enables authentication, also between the nodes.
 * @param memoryMib Memory budget in MiB for requests, responses and watch history. Defaults to 64.
 * @param tls TLS settings of the node.
 * @param electionTimeout Range of the Raft election timeout.
 * @param settings Other server settings, by their keys in the server's configuration file, such as quota-mb.
 */
@ConfigurationProperties(prefix = "balsa.embedded", ignoreUnknownFields = false)
public record EmbeddedProperties(
        @Nullable Boolean enabled,
        @Nullable String id,
        @Nullable Path dataDir,
        @DefaultValue List<String> peers,
        boolean join,
        @Nullable String clusterId,
        @Nullable String http,
        @Nullable String advertiseHttp,
        @Nullable Integer etcdPort,
        @Nullable String raft,
        @Nullable String advertiseRaft,
        @Nullable Path operatorTokenFile,
        @Nullable Integer memoryMib,
        @DefaultValue Tls tls,
        @DefaultValue ElectionTimeout electionTimeout,
        @DefaultValue Map<String, String> settings) {

    /**
     * The PEM files that enable TLS for clients and between nodes. Set all three or none.
     *
     * @param certificate Certificate of this node.
     * @param key Unencrypted private key of the certificate.
     * @param ca CA certificates used to verify other nodes and clients.
     */
    public record Tls(
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable Path ca) {}

    /**
     * The time without a Raft leader after which a node starts an election. Set both limits or neither.
     *
     * @param min Lower limit, which should exceed the longest garbage collection pause. Defaults to 1s.
     * @param max Upper limit. Defaults to 2s.
     */
    public record ElectionTimeout(
            @Nullable Duration min, @Nullable Duration max) {}
}
