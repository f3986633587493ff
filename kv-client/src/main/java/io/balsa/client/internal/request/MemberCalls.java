package io.balsa.client.internal.request;

import io.balsa.client.ClusterStatus;
import io.balsa.client.Key;
import io.balsa.client.NewMember;
import io.balsa.client.ServerStatus;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.protocol.StatusResponses;
import io.balsa.client.internal.support.OneLine;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds the calls for cluster membership, status and leadership transfer. */
public final class MemberCalls {
    private MemberCalls() {}

    public static Call<ClusterStatus> cluster(CallOptions options) {
        return new Call<>(
                Operation.read("cluster", RequestTarget.path("/v1/cluster"), StatusResponses::cluster), options);
    }

    public static Call<ServerStatus> status(CallOptions options) {
        return new Call<>(Operation.read("status", RequestTarget.path("/v1/status"), StatusResponses::server), options);
    }

    public static Call<ClusterStatus> add(NewMember member, CallOptions options) {
        Objects.requireNonNull(member, "member is null");
        String body = "{\"id\":" + quoted("id", member.id()) + ",\"raftAddress\":"
                + quoted("raftAddress", member.raftAddress()) + ",\"promote\":" + member.promote() + "}";
        return change("add member", member.id(), "POST", "/v1/cluster/members", utf8(body), member.revision(), options);
    }

    public static Call<ClusterStatus> remove(String id, @Nullable Long revision, CallOptions options) {
        return change("remove member", id, "DELETE", path(id), Requests.NO_BODY, revision, options);
    }

    public static Call<ClusterStatus> promote(String id, @Nullable Long revision, CallOptions options) {
        return change("promote member", id, "POST", path(id) + "/promote", Requests.NO_BODY, revision, options);
    }

    public static Call<String> transfer(@Nullable String target, CallOptions options) {
        options.checkUnfenced("a leadership transfer");
        byte[] body = target == null ? Requests.NO_BODY : utf8("{\"target\":" + quoted("target", target) + "}");
        String full = options.withTimeout(RequestTarget.path("/v1/cluster/leader"));
        return new Call<>(
                Operation.transfer(
                        target == null ? null : Key.of(target),
                        () -> new HttpTransport.Request("POST", full, Map.of(), () -> body),
                        StatusResponses::newLeader),
                options.withoutIdempotencyKey());
    }

    private static Call<ClusterStatus> change(
            String verb,
            String id,
            String method,
            String path,
            byte[] body,
            @Nullable Long revision,
            CallOptions options) {
        options.checkUnfenced(verb);
        String full = options.withTimeout(RequestTarget.path(path));
        Map<String, String> headers = revision == null ? Map.of() : Map.of("If-Match", "\"" + revision + "\"");
        HttpTransport.Request request = new HttpTransport.Request(method, full, headers, () -> body);
        return new Call<>(
                Operation.write(verb, Key.of(id), () -> request, StatusResponses::cluster),
                options.withoutIdempotencyKey());
    }

    private static String path(String id) {
        if (!Objects.requireNonNull(id, "id is null").matches("n[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException("'" + id + "' is not a valid server ID; expected n1, n2, n3 and so on");
        }
        return "/v1/cluster/members/" + id;
    }

    private static String quoted(String name, String text) {
        if (!Objects.requireNonNull(text, name + " is null").matches("[\\x21\\x23-\\x5b\\x5d-\\x7e]{1,300}")) {
            throw new IllegalArgumentException("'" + OneLine.of(text) + "' is not a valid server ID or address");
        }
        return '"' + text + '"';
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
