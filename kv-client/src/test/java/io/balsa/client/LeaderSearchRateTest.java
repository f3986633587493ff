package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.ScriptedCalls.Sent;
import io.balsa.client.internal.net.Endpoint;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a silent leader costs in requests, which every client of a large fleet would send at the same time. */
final class LeaderSearchRateTest {
    private static final CallOption PATIENT = CallOption.deadline(Duration.ofMinutes(1));
    private static final String WAITING = "/v1/status?afterTerm=2&wait=1000ms";

    private final ScriptedCalls client =
            new ScriptedCalls(false, ScriptedCalls.FIRST, ScriptedCalls.SECOND, ScriptedCalls.THIRD);
    private final Endpoint leader = Endpoint.parse(ScriptedCalls.FIRST);

    @BeforeEach
    void knowTheLeader() {
        client.endpoints.setLeader(leader);
        client.endpoints.recordTerm(leader, 2);
    }

    @AfterEach
    void close() {
        client.close();
    }

    private static Response status(String role, long term, Endpoint named) {
        return Response.json(200, """
                {"id":"n1","role":"%s","term":%d,"leader":"n2","leaderUrl":"%s","commitIndex":1,"lastApplied":1,
                 "revision":1}""".formatted(role, term, named));
    }

    private Sent put() {
        var _ = client.put("k", PATIENT, CallOption.exactlyOnce());
        return client.next("/v1/kv/k");
    }

    private Sent waitingQuery() {
        client.advanceMillis(130);
        Sent query = client.next(WAITING);
        assertThat(query.endpoint).isNotEqualTo(leader);
        return query;
    }

    @Test
    void oneWaitingRequestReportsTheSuccessor() {
        var _ = put();
        Sent query = waitingQuery();
        client.advanceMillis(500);
        assertThat(client.rest()).isEmpty();

        query.respond(status("leader", 3, query.endpoint));
        assertThat(client.next("/v1/kv/k").endpoint).isEqualTo(query.endpoint);
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void aSuccessorThatAFollowerNamesIsAskedOnce() {
        var _ = put();
        Sent query = waitingQuery();
        Endpoint successor = client.endpoints.all().stream()
                .filter(server -> !server.equals(leader) && !server.equals(query.endpoint))
                .findFirst()
                .orElseThrow();
        query.respond(status("follower", 3, successor));
        client.next("/v1/status").respond(status("leader", 3, successor));
        assertThat(client.next("/v1/kv/k").endpoint).isEqualTo(successor);
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void aLeaderThatIsOnlyWaitingForItsDiskKeepsTheWrite() {
        var _ = put();
        Sent query = waitingQuery();
        client.advanceMillis(1_000);
        query.respond(status("follower", 2, leader));
        Sent test = client.next("/v1/status");
        assertThat(test.endpoint).isEqualTo(leader);
        test.respond(status("leader", 2, leader));
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void aLeaderThatIsOutOfReachIsReachedThroughTheFollower() {
        var _ = put();
        Sent query = waitingQuery();
        client.advanceMillis(1_000);
        query.respond(status("follower", 2, leader));
        client.next("/v1/status");
        client.advanceMillis(260);
        assertThat(client.next("/v1/kv/k").endpoint).isEqualTo(query.endpoint);
    }

    @Test
    void aSearchEndsWithItsLastCall() {
        var _ = client.put("k", CallOption.deadline(Duration.ofSeconds(2)));
        client.advanceMillis(4_000);
        assertThat(client.rest()).anyMatch(sent -> sent.target.equals(WAITING));
        client.advanceMillis(60_000);
        assertThat(client.rest()).isEmpty();
    }

    /** Lets a write take 400 ms, and the search that it has started end. */
    private void stallOnce() {
        Sent put = put();
        Sent query = waitingQuery();
        client.advanceMillis(270);
        put.respond(Response.written(2));
        client.advanceMillis(730);
        query.respond(status("follower", 2, leader));
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void aLeaderThatStaysAsSlowCausesNoFurtherSearch() {
        stallOnce();
        for (int i = 0; i < 50; i++) {
            Sent put = put();
            client.advanceMillis(400);
            put.respond(Response.written(2));
        }
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void aWriteNoticesAHangSoonAfterAStall() {
        stallOnce();
        var _ = put();
        client.advanceMillis(700);
        assertThat(client.rest()).isEmpty();
        var _ = waitingQuery();
    }

    @Test
    void aWriteAfterAStallSearchesAsSoonAsAnotherServerHasALaterTerm() {
        stallOnce();
        var _ = put();
        client.advanceMillis(300);
        assertThat(client.rest()).isEmpty();
        client.endpoints.recordTerm(Endpoint.parse(ScriptedCalls.SECOND), 3);
        client.advanceMillis(50);
        client.next(WAITING);
    }
}
