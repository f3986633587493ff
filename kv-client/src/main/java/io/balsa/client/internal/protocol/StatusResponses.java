package io.balsa.client.internal.protocol;

import com.fasterxml.jackson.core.JsonParser;
import io.balsa.client.ClusterStatus;
import io.balsa.client.ServerStatus;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses server and cluster status responses. */
public final class StatusResponses {
    private StatusResponses() {}

    public static ServerStatus server(HttpTransport.Reply reply) throws IOException {
        StatusReader status = new StatusReader();
        Responses.object(reply, status);
        return server(status);
    }

    private static ServerStatus server(StatusReader status) throws IOException {
        return new ServerStatus(
                status.need("id", status.id),
                status.need("role", status.role),
                status.numbers.need("term"),
                status.leader,
                status.leaderUrl,
                status.numbers.need("commitIndex"),
                status.numbers.need("lastApplied"),
                status.numbers.need("revision"),
                status.version);
    }

    static ServerReport report(HttpTransport.Reply reply) throws IOException {
        StatusReader fields = new StatusReader();
        Responses.object(reply, fields);
        return new ServerReport(
                fields.role == null ? null : server(fields),
                fields.clusterId,
                fields.memberUrls,
                reply.writeSince(),
                fields.numbers.orElse("transferTerm", 0),
                fields.numbers.orElse("leaderContactMillis", 0),
                false);
    }

    private static Set<Endpoint> endpoints(JsonParser json) throws IOException {
        Set<Endpoint> endpoints = new HashSet<>();
        for (String url : Responses.array(json, JsonParser::getText)) {
            Endpoint endpoint = Endpoint.ofLocation(url);
            if (endpoint != null) {
                endpoints.add(endpoint);
            }
        }
        return endpoints;
    }

    public static ClusterStatus cluster(HttpTransport.Reply reply) throws IOException {
        StatusReader status = new StatusReader();
        Responses.object(reply, status);
        return new ClusterStatus(
                status.numbers.need("term"),
                status.leader,
                status.leaderUrl,
                status.numbers.need("membershipRevision"),
                status.numbers.need("failureTolerance"),
                status.need("members", status.members),
                status.health,
                status.healthSummary,
                status.numbers.orElse("currentFailureTolerance", -1),
                status.findings);
    }

    /** Parses the new leader's ID from the response to a leadership transfer. */
    public static String newLeader(HttpTransport.Reply reply) throws IOException {
        StatusReader status = new StatusReader();
        Responses.object(reply, status);
        return status.need("leader", status.leader);
    }

    private static ClusterStatus.Member member(JsonParser json) throws IOException {
        StatusReader member = new StatusReader();
        Responses.object(json, member);
        return new ClusterStatus.Member(
                member.need("id", member.id),
                member.need("role", member.role),
                member.raftAddress,
                member.httpUrl,
                member.numbers.orElse("lag", -1),
                member.health);
    }

    private static ClusterStatus.Finding finding(JsonParser json) throws IOException {
        Map<String, String> fields = new HashMap<>();
        Responses.object(json, (name, value) -> {
            fields.put(name, value.getValueAsString(""));
            value.skipChildren();
        });
        return new ClusterStatus.Finding(
                fields.getOrDefault("name", ""),
                fields.getOrDefault("where", ""),
                fields.getOrDefault("what", ""),
                fields.getOrDefault("mend", ""));
    }

    private static final class StatusReader implements Responses.FieldReader {
        private final NumberFields numbers = new NumberFields();
        private @Nullable String id;
        private @Nullable String role;
        private @Nullable String leader;
        private @Nullable String leaderUrl;
        private @Nullable String raftAddress;
        private @Nullable String httpUrl;
        private @Nullable Set<Endpoint> memberUrls;
        private String clusterId = "";
        private String version = "";
        private String health = "unknown";
        private String healthSummary = "";
        private List<ClusterStatus.Finding> findings = List.of();
        private @Nullable List<ClusterStatus.Member> members;

        @Override
        public void read(String name, JsonParser json) throws IOException {
            switch (name) {
                case "id" -> id = json.getText();
                case "role" -> role = json.getText();
                case "leader" -> leader = json.getValueAsString();
                case "leaderUrl" -> leaderUrl = json.getValueAsString();
                case "raftAddress" -> raftAddress = json.getValueAsString();
                case "httpUrl" -> httpUrl = json.getValueAsString();
                case "memberUrls" -> memberUrls = endpoints(json);
                case "clusterId" -> clusterId = json.getValueAsString("");
                case "version" -> version = json.getText();
                case "health" -> health = json.getValueAsString("unknown");
                case "healthSummary" -> healthSummary = json.getValueAsString("");
                case "findings" -> findings = Responses.array(json, StatusResponses::finding);
                case "members" -> members = Responses.array(json, StatusResponses::member);
                default -> numbers.read(name, json);
            }
        }

        <T> T need(String name, @Nullable T value) throws IOException {
            if (value == null) {
                throw new IOException("the response is missing the field \"" + name + "\"");
            }
            return value;
        }
    }
}
