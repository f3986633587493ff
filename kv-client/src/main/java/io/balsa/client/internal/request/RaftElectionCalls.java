package io.balsa.client.internal.request;

import io.balsa.client.ElectionInfo;
import io.balsa.client.Elections;
import io.balsa.client.internal.call.Call;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.JsonFields;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.RequestTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Builds the calls for the Raft election history and parses their responses. */
public final class RaftElectionCalls {
    private RaftElectionCalls() {}

    public static Call<Elections> last(int limit, CallOptions options) {
        RequestTarget target = RequestTarget.path("/v1/cluster/elections").with("limit", limit);
        return new Call<>(Operation.read("elections", target, RaftElectionCalls::list), options);
    }

    public static Call<Elections> of(long term, CallOptions options) {
        RequestTarget target = RequestTarget.path("/v1/cluster/elections/" + term);
        return new Call<>(Operation.read("election", target, RaftElectionCalls::one), options);
    }

    static Elections list(HttpTransport.Reply reply) throws IOException {
        JsonFields response = JsonFields.of(reply);
        return new Elections(response.objects("elections", RaftElectionCalls::election), unreachable(response));
    }

    static Elections one(HttpTransport.Reply reply) throws IOException {
        JsonFields response = JsonFields.of(reply);
        return new Elections(List.of(election(response)), unreachable(response));
    }

    private static ElectionInfo election(JsonFields election) throws IOException {
        List<ElectionInfo.Vote> votes = new ArrayList<>();
        election.objects("nodes", RaftElectionCalls::votes).forEach(votes::addAll);
        return new ElectionInfo(
                election.number("term"),
                election.text("at", ""),
                election.text("trigger", ""),
                election.textOrNull("leader"),
                election.textOrNull("previousLeader"),
                election.number("leaderlessMillis", -1),
                election.text("explanation", ""),
                votes);
    }

    private static List<Elections.Unreachable> unreachable(JsonFields response) throws IOException {
        return response.objects(
                "unreachable", server -> new Elections.Unreachable(server.text("node"), server.text("reason", "")));
    }

    /** Returns the votes that one server has recorded. */
    private static List<ElectionInfo.Vote> votes(JsonFields server) throws IOException {
        return server.objects(
                "votes",
                vote -> new ElectionInfo.Vote(
                        server.text("node"),
                        vote.text("candidate"),
                        vote.text("voter"),
                        vote.flag("preVote"),
                        vote.flag("granted"),
                        vote.text("reason", "")));
    }
}
