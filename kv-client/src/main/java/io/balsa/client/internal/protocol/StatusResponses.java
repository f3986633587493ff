package io.balsa.client.internal.protocol;

import io.balsa.client.ClusterStatus;
import io.balsa.client.ServerStatus;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.core.JsonParser;

/** Parses server and cluster status responses. */
public final class StatusResponses {
    private StatusResponses() {}

    public static ServerStatus server(HttpTransport.Reply reply) throws IOException {
        return server(JsonFields.of(reply));
    }

    private static ServerStatus server(JsonFields status) throws IOException {
        return new ServerStatus(
                status.text("id"),
                status.text("role"),
                status.number("term"),
                status.textOrNull("leader"),
                status.textOrNull("leaderUrl"),
                status.number("commitIndex"),
                status.number("lastApplied"),
                status.number("revision"),
                status.text("version", ""));
    }

    static ServerReport report(HttpTransport.Reply reply) throws IOException {
        JsonFields fields = JsonFields.of(reply);
        return new ServerReport(
                fields.has("role") ? server(fields) : null,
                fields.text("clusterId", ""),
                fields.has("memberUrls") ? endpoints(fields.array("memberUrls", JsonParser::getString)) : null,
                reply.writeSince(),
                fields.number("transferTerm", 0),
                fields.number("leaderContactMillis", 0),
                false);
    }

    /** Parses a {@code Raft-Topology} header, or the watch event with the same text. */
    public static Topology topology(String json) throws IOException {
        JsonFields fields = JsonFields.of(new HttpTransport.Reply(200, "", "", json.getBytes(StandardCharsets.UTF_8)));
        return new Topology(
                fields.number("term"),
                fields.text("leaderUrl", ""),
                endpoints(fields.array("memberUrls", JsonParser::getString)),
                fields.text("clusterId"));
    }

    private static Set<Endpoint> endpoints(List<String> urls) {
        return urls.stream().map(Endpoint::ofLocation).filter(Objects::nonNull).collect(Collectors.toSet());
    }

    public static ClusterStatus cluster(HttpTransport.Reply reply) throws IOException {
        JsonFields status = JsonFields.of(reply);
        return new ClusterStatus(
                status.number("term"),
                status.textOrNull("leader"),
                status.textOrNull("leaderUrl"),
                status.number("membershipRevision"),
                status.number("failureTolerance"),
                status.require("members").objects("members", StatusResponses::member),
                status.text("health", "unknown"),
                status.text("healthSummary", ""),
                status.number("currentFailureTolerance", -1),
                status.objects("findings", StatusResponses::finding));
    }

    /** Parses the new leader's ID from the response to a leadership transfer. */
    public static String newLeader(HttpTransport.Reply reply) throws IOException {
        return JsonFields.of(reply).text("leader");
    }

    private static ClusterStatus.Member member(JsonFields member) throws IOException {
        return new ClusterStatus.Member(
                member.text("id"),
                member.text("role"),
                member.textOrNull("raftAddress"),
                member.textOrNull("httpUrl"),
                member.number("lag", -1),
                member.text("health", "unknown"));
    }

    private static ClusterStatus.Finding finding(JsonFields fields) {
        return new ClusterStatus.Finding(
                fields.text("name", ""), fields.text("where", ""), fields.text("what", ""), fields.text("mend", ""));
    }
}
