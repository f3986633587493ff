package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import io.balsa.client.ScriptedCalls.Sent;
import io.balsa.client.internal.request.LeaseCalls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which writes share a batch, and which never wait for each other. */
final class BatchQueuesTest {
    private static final Duration TTL = Duration.ofSeconds(15);

    private final ScriptedCalls calls = ScriptedCalls.warm(false);
    private final BalsaClient client = ClientInternals.client(calls.parts);

    @AfterEach
    void close() {
        calls.parts.calls().rejectNew();
        calls.close();
    }

    @Test
    void fencedAndLeasedPutsAppendsAndSmallTransactionsShareABatch() {
        var _ = calls.put("first", CallOption.lease(7));
        Sent first = calls.next("/v1/kv/first");
        List<CompletableFuture<?>> waiting = List.of(
                client.putAsync("a", "v", CallOption.fence("job", 5), CallOption.ttl(TTL), CallOption.exactlyOnce()),
                client.putAsync("b", "v", CallOption.lease(7), CallOption.exactlyOnce()),
                client.appendAsync("queue/", "v"),
                client.commitAsync(Txn.when(Txn.free("job")).then(Txn.increment("n", 1))));
        assertThat(calls.rest()).isEmpty();

        first.respond(Response.written(2));

        assertThat(calls.next("/v1/batch").body).contains("job=5", "15s", "append", "queue/", "\"incr\"");
        assertThat(calls.rest()).isEmpty();
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void largeBulkWritesDelayNoSmallFencedPut() {
        for (int i = 0; i < 100; i++) {
            var _ = client.putAsync("bulk", new byte[100_000], CallOption.exactlyOnce());
            var _ = client.putAsync("bulk", new byte[100_000], CallOption.fence("job", 5), CallOption.exactlyOnce());
        }
        assertThat(calls.rest()).hasSize(8);

        var _ = client.putAsync("checkpoint", "1", CallOption.fence("job", 5));

        calls.next("/v1/kv/checkpoint");
    }

    @Test
    void aCheckpointOvertakesSmallFencedPutsWithALongerDeadline() {
        CallOption fence = CallOption.fence("job", 5);
        for (int i = 0; i < 1_000; i++) {
            var _ = client.putAsync(
                    "bulk",
                    new byte[15_000],
                    fence,
                    CallOption.exactlyOnce(),
                    CallOption.deadline(Duration.ofHours(1)));
        }
        Sent first = calls.rest().getFirst();
        var _ = client.putAsync("checkpoint", "1", fence, CallOption.exactlyOnce());

        first.respond(Response.written(2));

        assertThat(calls.next("/v1/batch").body).contains("checkpoint");
    }

    @Test
    void aSlowWriteDelaysNoAcquisitionReleaseRenewalOrReadingTransaction() {
        var _ = calls.put("slow");
        calls.next("/v1/kv/slow");

        var lock = client.lock("job").acquireAsync(TTL);
        calls.next("/v1/locks/job");
        var release = calls.calls.startInternal(LeaseCalls.revoke(7, calls.calls.defaults()));
        calls.next("/v1/leases/7?");
        var renewal = calls.calls.startInternal(LeaseCalls.keepAlive(8, calls.calls.defaults()));
        calls.next("/v1/leases/8/keepalive");
        var read = client.commitAsync(Txn.when().then(Txn.get("a")));
        calls.next("/v1/txn");

        assertThat(List.of(lock, release, renewal, read)).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void aSmallWriteOnASlowLinkHoldsBackTheNextForAnEighthOfItsDeadline() {
        CallOption deadline = CallOption.deadline(Duration.ofMillis(800));
        var _ = client.appendAsync("first/", "v", deadline);
        calls.next("/v1/kv?key=first");
        var unusedToo = client.appendAsync("second/", "v", deadline);

        calls.advanceMillis(110);

        calls.next("/v1/kv?key=second");
    }

    @Test
    void aFewCallersOnASlowLinkDoNotWaitForEachOther() {
        release(1);
        respondAfter(50, calls.next("/v1/leases/1?"));

        for (int lease = 2; lease <= 17; lease++) {
            release(lease);
            calls.next("/v1/leases/" + lease + "?");
        }
        release(18);
        assertThat(calls.rest()).isEmpty();
    }

    @Test
    void oneFastResponseShowsThatTheLinkIsNotSlow() {
        release(1);
        respondAfter(0, calls.next("/v1/leases/1?"));
        release(2);
        respondAfter(50, calls.next("/v1/leases/2?"));

        release(3);
        calls.next("/v1/leases/3?");
        release(4);
        assertThat(calls.rest()).isEmpty();
    }

    @Test
    void manyCallersOnASlowLinkStillShareABatch() {
        IntStream.rangeClosed(1, 17).forEach(this::release);
        respondAfter(50, calls.next("/v1/leases/1?"));
        calls.next("/v1/batch");

        release(18);
        assertThat(calls.rest()).isEmpty();
    }

    @Test
    void aTransactionOnASlowLinkDoesNotWaitForPlainPuts() {
        try (ScriptedCalls slow = new ScriptedCalls(false, ScriptedCalls.FIRST)) {
            var _ = slow.put("first");
            Sent first = slow.next("/v1/kv/first");
            slow.advanceMillis(50);
            first.respond(Response.written(1));

            var _ = slow.put("second");
            slow.next("/v1/kv/second");
            var _ = slow.put("third", CallOption.exactlyOnce());
            assertThat(slow.rest()).isEmpty();

            var unusedToo =
                    ClientInternals.client(slow.parts).commitAsync(Txn.when().then(Txn.increment("n", 1)));
            slow.next("/v1/txn");
            var _ = slow.put("fourth", CallOption.exactlyOnce());
            assertThat(slow.rest()).isEmpty();
            slow.calls.rejectNew();
            slow.calls.close();
        }
    }

    @Test
    void plainPutsOnASlowLinkUseOneConnectionBesideOtherWrites() {
        try (ScriptedCalls slow = new ScriptedCalls(false, ScriptedCalls.FIRST)) {
            var _ = slow.put("first", CallOption.ttl(Duration.ofMinutes(1)));
            Sent first = slow.next("/v1/kv/first");
            slow.advanceMillis(50);
            first.respond(Response.written(1));
            var _ = slow.put("expiring", CallOption.ttl(Duration.ofMinutes(1)));
            slow.next("/v1/kv/expiring");

            var _ = slow.put("second", CallOption.exactlyOnce());
            slow.next("/v1/kv/second");
            var _ = slow.put("third", CallOption.exactlyOnce());
            assertThat(slow.rest()).isEmpty();
            slow.calls.rejectNew();
            slow.calls.close();
        }
    }

    @Test
    void aReleaseIsRepeatedWithoutAnIdempotencyKey() {
        release(1);
        Sent lost = calls.next("/v1/leases/1?");
        assertThat(lost.request.headers()).doesNotContainKey("Idempotency-Key");

        lost.respond(Response.drop());
        calls.advanceMillis(100);

        assertThat(calls.rest()).isNotEmpty();
    }

    private void release(int lease) {
        var _ = calls.calls.startInternal(LeaseCalls.release(lease, calls.calls.defaults()));
    }

    private void respondAfter(int millis, Sent release) {
        calls.advanceMillis(millis);
        release.respond(Response.json(200, "{\"deleted\":0,\"revision\":1}"));
    }

    @Test
    void anUnansweredReleaseHoldsBackTheNextOnlyBriefly() {
        var _ = calls.calls.startInternal(LeaseCalls.revoke(7, calls.calls.defaults()));
        calls.next("/v1/leases/7?");
        var unusedToo = calls.calls.startInternal(LeaseCalls.revoke(8, calls.calls.defaults()));
        assertThat(calls.rest()).isEmpty();

        calls.advanceMillis(260);

        calls.next("/v1/leases/8?");
    }
}
