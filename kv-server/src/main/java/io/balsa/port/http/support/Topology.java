package io.balsa.port.http.support;

import io.balsa.node.NodeStatus;
import io.balsa.port.http.server.JsonBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The leader and the members as one line of JSON, which a client gets with its responses and watch events, so that it need not
 * poll for them. Owned by one event loop.
 */
public final class Topology {
    public static final String TYPE = "topology";

    private final ClusterView cluster;
    private final JsonBuffer json = new JsonBuffer();
    private @Nullable NodeStatus described;
    private String text = "";

    Topology(ClusterView cluster) {
        this.cluster = cluster;
    }

    /** Returns an empty string while there is no leader, because the members may then be outdated. */
    @SuppressWarnings("ReferenceEquality") // Each tick publishes a new status.
    public String current() {
        NodeStatus status = cluster.node().status();
        if (status != described) {
            described = status;
            String next = describe(status);
            text = next.equals(text) ? text : next; // Thousands of streams compare it by identity first.
        }
        return text;
    }

    private String describe(NodeStatus status) {
        if (status.leader() == null) {
            return "";
        }
        json.clear().beginObject();
        json.field("type", TYPE);
        json.field("term", status.term());
        json.nullable("leaderUrl", cluster.httpUrl().apply(status.leader()));
        memberUrls(json, cluster, status);
        json.field("clusterId", cluster.id());
        json.endObject();
        return StandardCharsets.UTF_8.decode(json.between("", "")).toString();
    }

    public static void memberUrls(JsonBuffer json, ClusterView cluster, NodeStatus status) {
        json.beginArray("memberUrls");
        status.members().stream()
                .map(member -> cluster.httpUrl().apply(member.id()))
                .filter(Objects::nonNull)
                .forEach(json::textElement);
        json.endArray();
    }
}
