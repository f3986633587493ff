package io.balsa.client.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.ScriptedCalls;
import io.balsa.client.internal.net.Endpoint;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The client learns the leader and the members from announcements, and sends only the probes of new addresses. */
final class MemberDiscoveryTest {
    private static final Endpoint ONE = Endpoint.parse(ScriptedCalls.FIRST);
    private static final Endpoint TWO = Endpoint.parse(ScriptedCalls.SECOND);
    private static final Endpoint THREE = Endpoint.parse(ScriptedCalls.THIRD);

    private final ScriptedCalls client = ScriptedCalls.discovering(ONE.url(), TWO.url());

    @AfterEach
    void close() {
        client.close();
    }

    private void announce(Endpoint source, long term, Endpoint leader, Endpoint... members) {
        String urls = Arrays.stream(members).map(url -> "\"" + url + "\"").collect(Collectors.joining(","));
        client.calls.discovery().announced(client.calls.cluster(), source, """
                {"type":"topology","term":%d,"leaderUrl":"%s","memberUrls":[%s],"clusterId":"ours"}""".formatted(term, leader, urls));
        client.advanceMillis(1_010);
    }

    private static Response version(String cluster) {
        return Response.json(200, "{\"clusterId\":\"" + cluster + "\"}");
    }

    @Test
    void aNewLeaderCostsNoRequest() {
        announce(ONE, 1, ONE, ONE, TWO);
        assertThat(client.endpoints.leader()).isEqualTo(ONE);
        announce(ONE, 2, TWO, ONE, TWO);
        assertThat(client.endpoints.leader()).isEqualTo(TWO);
        client.advanceMillis(120_000);
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void aNewMemberIsUsedOnceItHasNamedTheClusterAndIsDroppedWhenItLeaves() {
        announce(ONE, 1, ONE, ONE, TWO, THREE);
        client.next("/version").respond(version("theirs"));
        assertThat(client.endpoints.all()).doesNotContain(THREE);

        ScriptedCalls.Sent again = client.awaitNext("/version");
        assertThat(again.endpoint).isEqualTo(THREE);
        again.respond(version("ours"));
        assertThat(client.endpoints.all()).contains(THREE);

        announce(ONE, 1, ONE, ONE, TWO);
        assertThat(client.endpoints.all()).containsExactly(ONE, TWO);
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void anUnreachableMemberIsProbedLessAndLess() {
        announce(ONE, 1, ONE, ONE, TWO, THREE);
        int probes = 0;
        for (int second = 0; second < 300; second++) {
            announce(ONE, 1, ONE, ONE, TWO, THREE);
            for (ScriptedCalls.Sent probe : client.rest()) {
                probe.respond(Response.drop());
                probes++;
            }
        }
        assertThat(probes).isBetween(8, 12);
    }

    @Test
    void aServerThatHasMissedAnElectionChangesNothing() {
        announce(TWO, 5, TWO, ONE, TWO);
        announce(ONE, 4, ONE, ONE, THREE);
        assertThat(client.endpoints.leader()).isEqualTo(TWO);
        assertThat(client.rest()).isEmpty();
    }
}
