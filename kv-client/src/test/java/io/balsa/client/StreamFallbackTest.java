package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.ScriptedCalls.Sent;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a candidate polls for its lock, because a proxy buffers or rejects its stream. */
final class StreamFallbackTest {
    private static final String LOCK =
            "{\"name\":\"job\",\"%s\":7,\"value\":\"\",\"ttlMillis\":15000,\"remainingMillis\":15000}";
    private static final String POLL = "/v1/locks/job?place=7";

    private final ScriptedCalls client = new ScriptedCalls(false, ScriptedCalls.FIRST);
    private final LeaderElection election =
            new BalsaClient(client.parts).lock("job").elect(_ -> new CountDownLatch(1).await());

    @AfterEach
    void close() {
        client.close();
    }

    /** Queues the candidate with a response that takes this long, and returns its stream. */
    private Sent queue(long responseMillis) {
        Sent request = client.awaitSent("/v1/locks");
        client.advanceMillis(responseMillis);
        request.respond(Response.json(202, LOCK.formatted("lease")));
        return client.awaitSent("/v1/watch");
    }

    private void leadThroughAPoll() {
        client.awaitSent(POLL).respond(Response.json(200, LOCK.formatted("fence")));
        Await.until(election::isLeader);
    }

    @ParameterizedTest
    @CsvSource({"0, 1500", "600, 2400"})
    void silentStreamIsReplacedAfterTheTimeForANewConnection(long responseMillis, long limitMillis) {
        var _ = queue(responseMillis);
        client.advanceMillis(limitMillis - 20);
        Await.gracePeriod();
        client.advanceMillis(10);
        Await.gracePeriod();
        assertThat(client.rest()).noneMatch(sent -> sent.target.startsWith(POLL));

        client.advanceMillis(20);

        leadThroughAPoll();
    }

    @Test
    void streamThatHasWorkedGetsFiveSecondsToReturn() {
        queue(0).respond(Response.json(200, "{\"type\":\"progress\",\"revision\":1}\n"));
        Await.until(client.calls.pacer()::isBackingOff);
        client.calls.pacer().succeeded(); // Another request ends the outage.
        client.awaitSent("/v1/watch").respond(Response.html(502));
        Await.gracePeriod();
        client.advanceMillis(3_800);
        client.awaitSent("/v1/leases/7/keepalive").respond(Response.json(200, LOCK.formatted("lease")));
        client.advanceMillis(1_180);
        Await.gracePeriod();
        client.advanceMillis(10);
        Await.gracePeriod();
        assertThat(client.rest()).noneMatch(sent -> sent.target.startsWith(POLL));

        client.advanceMillis(20);

        leadThroughAPoll();
    }

    @Test
    void rejectedStreamIsReplacedAtOnce() {
        queue(0).respond(Response.html(404));

        leadThroughAPoll();
    }
}
