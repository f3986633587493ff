package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.internal.net.Endpoint;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a silent leader causes a search, which every client of a large fleet would start at the same time. */
final class LeaderSearchRateTest {
    private final ScriptedCalls client = new ScriptedCalls(false, ScriptedCalls.FIRST, ScriptedCalls.SECOND);
    private final Endpoint leader = Endpoint.parse(ScriptedCalls.FIRST);

    @BeforeEach
    void knowTheLeader() {
        client.endpoints.setLeader(leader);
    }

    @AfterEach
    void close() {
        client.close();
    }

    private void renew(Duration deadline) {
        var _ = client.parts
                .leases()
                .renew(
                        1,
                        client.calls.cluster(),
                        deadline,
                        client.parts.leases().newJob());
        client.next("/v1/leases/1/keepalive");
    }

    private void confirmTheLeader(List<ScriptedCalls.Sent> search) {
        assertThat(search).hasSize(2);
        search.forEach(query -> query.respond(
                Response.json(200, """
                {"id":"n1","role":"%s","term":2,"commitIndex":1,"lastApplied":1,"revision":1}""".formatted(query.endpoint.equals(leader) ? "leader" : "follower"))));
    }

    @Test
    void aSilentRenewalStartsNoSearchAndMovesToAnotherServer() {
        renew(Duration.ofSeconds(4));

        client.advanceMillis(740);
        assertThat(client.rest()).isEmpty();

        client.advanceMillis(20);
        assertThat(client.next("/v1/leases/1/keepalive").endpoint).isNotEqualTo(leader);
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void aSearchEndsWithItsLastCall() {
        var _ = client.put("k", CallOption.deadline(Duration.ofSeconds(2)));
        client.advanceMillis(4_000);
        assertThat(client.rest()).anyMatch(sent -> sent.target.equals("/v1/status"));

        client.advanceMillis(60_000);
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void aPromptConfirmationIsRepeatedButASlowOneDelaysTheNextSearch() {
        var _ = client.put("k", CallOption.deadline(Duration.ofMinutes(1)));
        client.next("/v1/kv/k");
        client.advanceMillis(130);
        confirmTheLeader(client.rest());
        client.advanceMillis(350);
        confirmTheLeader(client.rest());
        client.advanceMillis(1_500);
        assertThat(client.rest()).isEmpty();
        client.advanceMillis(600);
        assertThat(client.rest()).hasSize(2);
    }

    /** Lets a search take about 300 ms, which starts a pause of 2.4 s. */
    private void stallOnce() {
        var _ = client.put("k", CallOption.deadline(Duration.ofMinutes(1)));
        ScriptedCalls.Sent put = client.next("/v1/kv/k");
        client.advanceMillis(420);
        confirmTheLeader(client.rest());
        put.respond(Response.written(2));
    }

    @Test
    void aWriteNoticesAHangSoonAfterAStall() {
        stallOnce();
        var _ = client.put("k", CallOption.deadline(Duration.ofMinutes(1)));
        client.next("/v1/kv/k");
        client.advanceMillis(500);
        assertThat(client.rest()).isEmpty();
        client.advanceMillis(200);
        assertThat(client.rest()).hasSize(2);
    }

    @Test
    void aWriteAfterAStallSearchesAsSoonAsAnotherServerHasALaterTerm() {
        stallOnce();
        var _ = client.put("k", CallOption.deadline(Duration.ofMinutes(1)));
        client.next("/v1/kv/k");
        client.advanceMillis(300);
        assertThat(client.rest()).isEmpty();
        client.endpoints.recordTerm(Endpoint.parse(ScriptedCalls.SECOND), 3);
        client.advanceMillis(50);
        assertThat(client.rest()).hasSize(2);
    }
}
