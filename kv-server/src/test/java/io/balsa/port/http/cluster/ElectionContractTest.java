package io.balsa.port.http.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.http.InProcessNode;
import io.balsa.port.http.TestServer;
import io.balsa.raft.NodeId;
import io.balsa.raft.Vote;
import io.balsa.report.elections.Election;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What the API promises of elections: told from what all servers know, and never waiting for one that does not answer. */
public class ElectionContractTest {
    private static final NodeId N3 = new NodeId(3);

    private static TestServer server;

    @BeforeAll
    static void start() throws Exception {
        server = new TestServer();
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @AfterEach
    void heal() {
        server.heal();
    }

    /** As n1 knows it, which was paused and lost to n2. */
    public static Election election(long term) {
        return of(term, InProcessNode.OWN, Election.Trigger.PAUSE, 412, List.of());
    }

    private static Election of(long term, NodeId node, Election.Trigger trigger, long pauseMillis, List<Vote> votes) {
        return new Election(
                term,
                node,
                term,
                1_700_000_000_000L + term,
                trigger,
                InProcessNode.OWN,
                term - 1,
                InProcessNode.OTHER,
                -1,
                pauseMillis,
                3,
                9,
                187,
                0,
                votes,
                null);
    }

    private static Election asTheWinnerKnowsIt(long term) {
        return of(
                term,
                InProcessNode.OTHER,
                Election.Trigger.TIMEOUT,
                0,
                List.of(new Vote(term, InProcessNode.OTHER, N3, false, Vote.Verdict.GRANTED)));
    }

    @Test
    void electionReportMergesRecordsFromReachableServersAndListsUnreachableOnes() {
        server.journals.own = List.of(election(7), election(8));
        server.journals.others.put(InProcessNode.OTHER, List.of(asTheWinnerKnowsIt(8)));
        JsonNode answer = server.get("/v1/cluster/elections").json();
        assertThat(answer.path("elections")).hasSize(2);
        assertThat(answer.at("/elections/0/term").asInt()).isEqualTo(8);
        assertThat(answer.at("/elections/0/explanation").asString())
                .isEqualTo("n2 took over from n1 in term 8: n1's process was paused for 412 ms; n3 voted for n2;"
                        + " 187 ms without a leader.");
        assertThat(answer.at("/unreachable/0/node").asString()).isEqualTo("n3");
        assertThat(answer.at("/unreachable/0/reason").asString()).isEqualTo("it is not connected");

        JsonNode one = server.get("/v1/cluster/elections/8").json();
        assertThat(one.path("trigger").asString()).isEqualTo("pause");
        assertThat(one.at("/nodes/0/pauseMillis").asInt()).isEqualTo(412);
        assertThat(one.at("/nodes/1/votes/0/voter").asString()).isEqualTo("n3");
        assertThat(server.get("/v1/cluster/elections?limit=1").json().path("elections"))
                .hasSize(1);
    }

    @Test
    void electionReportUsesTheLocalJournalWhenPeersAreUnreachable() {
        server.journals.own = List.of(election(8));
        JsonNode answer = server.get("/v1/cluster/elections/8").json();
        assertThat(answer.path("unreachable")).hasSize(2);
        assertThat(answer.at("/unreachable/0/node").asString()).isEqualTo("n2");
        assertThat(answer.path("explanation").asString()).contains("n1's process was paused");
    }

    @Test
    void electionReportWithTheLocalParameterDoesNotQueryPeers() {
        server.journals.own = List.of(election(7), election(8));
        JsonNode answer = server.get("/v1/cluster/elections?local").json();
        assertThat(answer.path("elections")).hasSize(2);
        assertThat(answer.path("unreachable")).isEmpty();
    }

    @Test
    void electionReportRequestWithAnUnknownTermOrInvalidParametersIsRejected() {
        assertThat(server.get("/v1/cluster/elections/9").code()).isEqualTo("not_found");
        assertThat(server.get("/v1/cluster/elections/").code()).isEqualTo("bad_request");
        assertThat(server.get("/v1/cluster/elections/-1").code()).isEqualTo("bad_request");
        assertThat(server.get("/v1/cluster/elections?limit=1001").code()).isEqualTo("bad_request");
        assertThat(server.get("/v1/cluster/elections/7?limit=1").code()).isEqualTo("bad_request");
    }
}
