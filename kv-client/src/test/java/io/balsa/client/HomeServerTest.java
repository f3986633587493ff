package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.ScriptedCalls.Sent;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.request.LeaseCalls;
import io.balsa.client.internal.routing.RetryPacer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where background work goes, and what late responses make it send. A renewal is late after 3 s of its 6 s. */
final class HomeServerTest {
    private static final Response RENEWED = Response.json(200, "{\"lease\":1,\"ttlMillis\":15000}");
    private static final String RENEWAL = "/v1/leases/1/keepalive";

    private final ScriptedCalls client = threeServers();
    private final Endpoint home = Objects.requireNonNull(client.endpoints.chooseHome(Set.of()));
    private final List<Endpoint> others = client.endpoints.all().stream()
            .filter(server -> !server.equals(home))
            .toList();

    private static ScriptedCalls threeServers() {
        ScriptedCalls client = new ScriptedCalls(false, ScriptedCalls.FIRST, ScriptedCalls.SECOND, ScriptedCalls.THIRD);
        client.calls.cluster().features().recordMembers(Set.copyOf(client.endpoints.all()));
        return client;
    }

    @AfterEach
    void close() {
        client.close();
    }

    private CompletableFuture<?> renew() {
        return client.parts
                .leases()
                .renew(
                        1,
                        client.calls.cluster(),
                        Duration.ofSeconds(6),
                        client.parts.leases().newJob());
    }

    private Sent renewal() {
        var _ = renew();
        return client.next(RENEWAL);
    }

    @Test
    void renewalsStayAtHomeWhileWritesFollowTheLeader() {
        for (Endpoint leader : others) {
            Sent renewal = renewal();
            assertThat(renewal.endpoint).isEqualTo(home);
            renewal.respond(RENEWED.with("Raft-Leader-Url", leader.url()));

            var _ = client.put("k");
            Sent put = client.next("/v1/kv/k");
            assertThat(put.endpoint).isEqualTo(leader);
            put.respond(Response.written(2));
        }
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void aLateRenewalStartsNoSearchAndKeepsItsHomeIfThatRespondsFirst() {
        var renewed = renew();
        Sent first = client.next(RENEWAL);
        client.advanceMillis(2_990);
        assertThat(client.rest()).isEmpty();
        client.advanceMillis(20);
        assertThat(client.next(RENEWAL).endpoint).isNotEqualTo(home);

        first.respond(RENEWED);
        assertThat(renewed).isCompleted();
        assertThat(renewal().endpoint).isEqualTo(home);
    }

    @Test
    void theServerThatRespondsFirstBecomesTheHome() {
        var _ = renewal();
        Sent second = client.awaitNext(RENEWAL);
        second.respond(RENEWED);
        client.advanceMillis(60_000);
        assertThat(renewal().endpoint).isEqualTo(second.endpoint).isNotEqualTo(home);
    }

    private RetryPacer.Job renewPatiently() {
        RetryPacer.Job job = client.parts.leases().newJob();
        job.mayWait = true;
        var _ = client.parts.leases().renew(1, client.calls.cluster(), Duration.ofSeconds(10), job);
        client.next(RENEWAL);
        return job;
    }

    @Test
    void aWaiterIsPatientWhileAllServersAreLate() {
        renewPatiently();
        client.advanceMillis(4_700);
        assertThat(client.rest()).isEmpty();
        client.advanceMillis(600);
        assertThat(client.next(RENEWAL).endpoint).isNotEqualTo(home);
        client.advanceMillis(3_500);
        assertThat(client.rest()).as("an attempt in an outage").hasSize(1);
    }

    @Test
    void aWaiterMakesNoSecondAttemptWhileItsOnlyAddressIsAsSlowAsBefore() {
        try (ScriptedCalls own = new ScriptedCalls(false, ScriptedCalls.FIRST)) {
            own.endpoints.recordResponseTime(
                    Endpoint.parse(ScriptedCalls.FIRST), Duration.ofSeconds(8).toNanos());
            RetryPacer.Job job = own.parts.leases().newJob();
            job.mayWait = true;
            var _ = own.parts.leases().renew(1, own.calls.cluster(), Duration.ofSeconds(10), job);
            own.advanceMillis(8_000);
            assertThat(own.rest()).hasSize(1);
        }
    }

    @Test
    void aWaiterThatGetsItsLockIsNoLongerPatient() {
        renewPatiently().mayWait = false;
        client.advanceMillis(760);
        assertThat(client.next(RENEWAL).endpoint).isNotEqualTo(home);
    }

    @Test
    void aWaiterLeavesItsHomeOnceAnotherServerHasOvertakenIt() {
        renewPatiently();
        client.advanceMillis(1_000);
        client.endpoints.recordResponseTime(others.getFirst(), 1_000_000);
        client.advanceMillis(750);
        assertThat(client.next(RENEWAL).endpoint).isNotEqualTo(home);
    }

    @Test
    void aHomeWithoutAQuorumIsLeftAtOnce() {
        renewal().respond(Response.problem(503, "no_leader", "not_applied", true));
        Sent next = client.next(RENEWAL);
        next.respond(RENEWED);
        assertThat(renewal().endpoint).isEqualTo(next.endpoint).isNotEqualTo(home);
    }

    @Test
    void aBusyHomeIsNotLeft() {
        renewal().respond(Response.problem(429, "busy", "not_applied", true).with("Retry-After", "1"));
        assertThat(client.awaitNext(RENEWAL).endpoint).isEqualTo(home);
    }

    @Test
    void theClientsOfAFailedHomeSpreadOverTheOthers() {
        Set<Endpoint> chosen = new HashSet<>();
        for (int i = 0; i < 40; i++) {
            try (ScriptedCalls other = threeServers()) {
                other.endpoints.settleAt(home);
                chosen.add(other.endpoints.chooseHome(Set.of(home)));
            }
        }
        assertThat(chosen).containsExactlyInAnyOrderElementsOf(others);
    }

    @Test
    void aServerThatIsKnownToBeSlowGetsNoSecondAttempts() {
        int requests = 0;
        for (int i = 0; i < 20; i++) {
            Sent renewal = renewal();
            client.advanceMillis(3_500);
            renewal.respond(RENEWED);
            requests += 1 + client.rest().size();
        }
        assertThat(requests).isEqualTo(21);
    }

    @Test
    void serversThatShowLifeGetOneSecondAttemptAndNoThird() {
        var _ = renew();
        for (int millis = 0; millis < 5_900; millis += 100) {
            client.endpoints.all().forEach(client.endpoints::recordResponse);
            client.advanceMillis(100);
        }
        assertThat(client.rest()).hasSize(2).noneMatch(sent -> sent.reply().isDone());
    }

    @Test
    void aSecondAttemptAtASilentServerIsReplaced() {
        var _ = renew();
        client.advanceMillis(5_900);
        assertThat(client.rest()).extracting(sent -> sent.endpoint).containsAll(client.endpoints.all());
    }

    @Test
    void aLateRenewalWaitsWhileTheBudgetIsSpent() {
        while (client.endpoints.budget().take()) {
            client.advanceMillis(110);
        }
        var _ = renewal();
        client.advanceMillis(2_600);
        assertThat(client.endpoints.budget().take()).isTrue();
        client.advanceMillis(2_400);
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void theFirstBackgroundRequestWaitsHalfOfItsDeadlineForASilentHome() {
        var _ = client.calls.startInternal(LeaseCalls.grant(Duration.ofSeconds(15), client.calls.defaults())
                .pacedBy(client.parts.leases().newJob()));
        assertThat(client.next("/v1/leases").endpoint).isEqualTo(home);
        client.advanceMillis(1_990);
        assertThat(client.rest()).isEmpty();
        client.advanceMillis(20);
        assertThat(client.next("/v1/leases").endpoint).isNotEqualTo(home);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWatchAvoidsAHomeThatAReadHasLeft(boolean findsLeader) {
        var read = client.get("k");
        assertThat(client.next("/v1/kv/k").endpoint).isEqualTo(home);
        Sent search = client.awaitNext("/v1/status");
        if (findsLeader) {
            search.respond(Response.json(200, """
                    {"id":"n2","role":"leader","term":1,"commitIndex":1,"lastApplied":1,"revision":1}"""));
        }
        client.advanceMillis(2_000);
        client.awaitSent("/v1/kv/k").respond(Response.found("k", "v", 1));
        assertThat(read).isCompleted();
        client.advanceMillis(6_000);

        var _ = new BalsaClient(client.parts).watchAsync(Watched.key("k"), _ -> {});

        assertThat(client.awaitSent("/v1/watch").endpoint).isNotEqualTo(home);
    }
}
