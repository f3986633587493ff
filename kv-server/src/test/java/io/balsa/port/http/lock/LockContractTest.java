package io.balsa.port.http.lock;

import static io.balsa.port.http.TestServer.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.node.Refusal;
import io.balsa.port.http.InProcessNode;
import io.balsa.port.http.RawConnection;
import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What {@code /v1/locks} and {@code If-Fence} promise; each answer is also held against the OpenAPI document. */
class LockContractTest {
    @RegisterExtension
    private static final TestServer server = new TestServer();

    private static Response acquire(String target, String... headers) {
        return server.send("POST", "/v1/locks/" + target, utf8("{\"ttl\":\"15s\",\"value\":\"10.0.0.7:80\"}"), headers);
    }

    /** Returns once the request has its place in the queue. */
    private static CompletableFuture<Response> waiting(String target, String... headers) {
        int before = server.node.lockWaits();
        CompletableFuture<Response> answer = CompletableFuture.supplyAsync(() -> acquire(target, headers));
        awaitWaits(before + 1);
        return answer;
    }

    private static void awaitWaits(int count) {
        await().pollInterval(Duration.ofMillis(1)).until(() -> server.node.lockWaits() == count);
    }

    private static long fence(Response held) {
        assertThat(held.status()).as(held.text()).isEqualTo(201);
        return held.json().path("fence").asLong();
    }

    private static void release(String name, long fence) {
        assertThat(server.delete("/v1/locks/" + name + "?fence=" + fence).status())
                .isEqualTo(200);
    }

    @Test
    void lockHolderIsVisibleToOtherClients() {
        long fence = fence(acquire("seen/a%20b"));
        JsonNode holder = server.get("/v1/locks/seen/a%20b").json();
        assertThat(holder.path("name").asString()).isEqualTo("seen/a b");
        assertThat(holder.path("fence").asLong()).isEqualTo(fence);
        assertThat(holder.path("value").asString()).isEqualTo("10.0.0.7:80");
        assertThat(holder.path("remainingMillis").asLong()).isBetween(1L, 15_000L);
        Response refused = acquire("seen/a%20b");
        assertThat(refused.code()).isEqualTo("lock_held");
        assertThat(refused.json().path("holder").asLong()).isEqualTo(fence);
        assertThat(refused.json().path("value").asString()).isEqualTo("10.0.0.7:80");
        release("seen/a%20b", fence);
        assertThat(server.get("/v1/locks/seen/a%20b").code()).isEqualTo("not_held");
    }

    @Test
    void waiterAcquiresTheLockAsSoonAsItIsReleased() throws Exception {
        long first = fence(acquire("wait"));
        CompletableFuture<Response> second = waiting("wait?wait=20s");
        CompletableFuture<Response> third = waiting("wait?wait=20s");
        release("wait", first);
        long next = fence(second.get());
        assertThat(next).isGreaterThan(first);
        assertThat(third).isNotDone();
        release("wait", next);
        release("wait", fence(third.get()));
    }

    @Test
    void waiterLeavesTheQueueWhenItsWaitTimesOut() {
        long first = fence(acquire("patience"));
        Response late = acquire("patience?wait=50ms");
        assertThat(late.code()).isEqualTo("lock_held");
        assertThat(late.json().has("lease")).isFalse();
        release("patience", first);
        release("patience", fence(acquire("patience")));
    }

    @Test
    void retriedAcquireKeepsItsQueuePosition() throws Exception {
        long first = fence(acquire("again"));
        Response late = acquire("again?wait=100ms", "Idempotency-Key", "me");
        assertThat(late.code()).isEqualTo("lock_held");
        CompletableFuture<Response> behind = waiting("again?wait=20s");
        CompletableFuture<Response> repeated = waiting("again?wait=100ms", "Idempotency-Key", "me");
        release("again", first);
        long held = fence(repeated.get());
        assertThat(held).isEqualTo(late.json().path("lease").asLong());
        assertThat(fence(acquire("again?wait=100ms", "Idempotency-Key", "me"))).isEqualTo(held);
        assertThat(behind).isNotDone();
        release("again", held);
        release("again", fence(behind.get()));
        assertThat(acquire("again?wait=100ms", "Idempotency-Key", "me").code()).isEqualTo("lease_not_found");
    }

    @Test
    void queueListsWaitersInAcquisitionOrder() {
        long first = fence(acquire("line/1"));
        long second = queued("line/1", "next");
        long third = queued("line/1", "last");
        JsonNode lock = server.get("/v1/locks/line/1?queue").json();
        assertThat(lock.path("queue")).hasSize(2);
        assertThat(lock.at("/queue/0/lease").asLong()).isEqualTo(second);
        assertThat(lock.at("/queue/0/value").asString()).isEqualTo("next");
        assertThat(lock.at("/queue/1/lease").asLong()).isEqualTo(third);
        assertThat(lock.path("queueIsLonger").asBoolean()).isFalse();
        assertThat(server.get("/v1/locks/line/1").json().has("queue")).isFalse();
        for (int i = 0; i < 9; i++) {
            queued("line/1", "more");
        }
        JsonNode listed = server.get("/v1/locks?prefix=line/&queue").json().at("/items/0");
        assertThat(listed.path("queue")).hasSize(10);
        assertThat(listed.path("queueIsLonger").asBoolean()).isTrue();
        release("line/1", first);
        assertThat(server.get("/v1/locks/line/1?queue")
                        .json()
                        .at("/queue/0/lease")
                        .asLong())
                .isEqualTo(third);
        assertThat(server.get("/v1/locks?queue&limit=101").code()).isEqualTo("bad_request");
    }

    private static long queued(String name, String who) {
        byte[] request = utf8("{\"ttl\":\"60s\",\"value\":\"" + who + "\"}");
        Response place = server.send("POST", "/v1/locks/" + name + "?queue", request);
        assertThat(place.status()).isEqualTo(202);
        return place.json().path("lease").asLong();
    }

    @Test
    void queuedClientCanPollItsQueueEntryRepeatedly() throws Exception {
        long first = fence(acquire("queue"));
        Response queued = acquire("queue?queue");
        assertThat(queued.status()).isEqualTo(202);
        long place = queued.json().path("lease").asLong();
        String target = "/v1/locks/queue?place=" + place;
        Response late = server.get(target + "&wait=20ms");
        assertThat(late.code()).isEqualTo("lock_held");
        assertThat(late.json().path("holder").asLong()).isEqualTo(first);
        CompletableFuture<Response> waits = CompletableFuture.supplyAsync(() -> server.get(target + "&wait=20s"));
        release("queue", first);
        assertThat(waits.get().json().path("fence").asLong()).isEqualTo(place);
        assertThat(server.get(target).status()).isEqualTo(200);
        release("queue", place);
        assertThat(server.get(target).code()).isEqualTo("lease_not_found");
        release("queue", fence(acquire("queue?queue")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"?wait=1s", "?place=x", "?place=7&consistency=stale"})
    void invalidWaitParametersAreRejected(String query) {
        assertThat(server.get("/v1/locks/no" + query).status()).isEqualTo(400);
        assertThat(acquire("no?queue&wait=1s").status()).isEqualTo(400);
    }

    @Test
    void leadershipLossAbortsPendingLockWaits() throws Exception {
        long first = fence(acquire("leader"));
        CompletableFuture<Response> unnamed = waiting("leader?wait=20s");
        CompletableFuture<Response> named = waiting("leader?wait=20s", "Idempotency-Key", "named");
        server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
        assertThat(unnamed.get().code()).isEqualTo("leader_changed");
        assertThat(unnamed.get().json().path("retryable").asBoolean()).isFalse();
        assertThat(named.get().json().path("retryable").asBoolean()).isTrue();
        server.node.heal();
        release("leader", first);
        server.node.advanceLeaseTime(40_000);
    }

    @Test
    void disconnectedWaiterLeavesTheQueue() throws Exception {
        long first = fence(acquire("gone"));
        try (RawConnection wire = new RawConnection(server.port)) {
            String body = "{\"ttl\":\"15s\"}";
            int before = server.node.lockWaits();
            wire.send("POST /v1/locks/gone?wait=60s HTTP/1.1\r\nHost: a\r\nContent-Length: " + body.length()
                    + "\r\n\r\n" + body);
            awaitWaits(before + 1);
        }
        awaitWaits(0);
        CompletableFuture<Response> next = waiting("gone?wait=20s");
        release("gone", first);
        release("gone", fence(next.get()));
    }

    @Test
    void writeWithAStaleFencingTokenIsRejected() {
        long old = fence(acquire("fenced%3D"));
        String fence = "fenced%3D=" + old;
        assertThat(server.put("/v1/kv/f/a", "1", "If-Fence", fence).status()).isEqualTo(201);
        release("fenced%3D", old);
        long next = fence(acquire("fenced%3D"));
        byte[] txn = utf8("{\"then\":[{\"put\":{\"key\":\"f/a\",\"value\":\"2\"}}]}");
        for (Response refused : new Response[] {
            server.put("/v1/kv/f/a", "2", "If-Fence", fence),
            server.put("/v1/kv/f/a", "2", "If-Fence", fence, "If-Match", "\"1\", \"2\""),
            server.put("/v1/kv/f/a?ttl=1s", "2", "If-Fence", fence, "Idempotency-Key", "late"),
            server.send("POST", "/v1/kv/f/", utf8("2"), "If-Fence", fence),
            server.send("POST", "/v1/txn", txn, "If-Fence", fence),
            server.delete("/v1/kv/f/a", "If-Fence", fence),
            server.delete("/v1/kv?prefix=f/", "If-Fence", fence)
        }) {
            assertThat(refused.code()).isEqualTo("fence_lost");
            assertThat(refused.json().path("holder").asLong()).isEqualTo(next);
        }
        assertThat(server.get("/v1/kv/f/a").json().path("value").asString()).isEqualTo("1");
        assertThat(server.delete("/v1/locks/fenced%3D?fence=" + old).code()).isEqualTo("fence_lost");
        release("fenced%3D", next);
    }

    @Test
    void fencingTokenOfAWaiterIsRejectedUntilItHoldsTheLock() {
        long first = fence(acquire("early"));
        long place = acquire("early?queue").json().path("lease").asLong();
        assertThat(server.put("/v1/kv/f/early", "x", "If-Fence", "early=" + place)
                        .code())
                .isEqualTo("fence_lost");
        release("early", first);
        assertThat(server.put("/v1/kv/f/early", "x", "If-Fence", "early=" + place)
                        .status())
                .isEqualTo(201);
        release("early", place);
    }

    @ParameterizedTest
    @ValueSource(strings = {"job", "=7", "job=", "job=0", "job=-1", "job=x", "job=1234567890123456789", "%zz=7"})
    void malformedFenceHeaderIsRejected(String fence) {
        assertThat(server.put("/v1/kv/f/no", "x", "If-Fence", fence).status()).isEqualTo(400);
        assertThat(server.get("/v1/kv/f/no").status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{\"ttl\":\"1ms\"}",
                "{\"ttl\":\"15s\",\"value\":7}",
                "{\"ttl\":\"15s\",\"value\":\"\\ud800\"}"
            })
    void malformedLockRequestIsRejected(String body) {
        assertThat(server.send("POST", "/v1/locks/no", utf8(body)).status()).isEqualTo(400);
        assertThat(server.get("/v1/locks/no").status()).isEqualTo(404);
    }

    @Test
    void locksAreListedByName() {
        String[] names = {"list/a", "list/b", "list/c"};
        long[] fences = new long[names.length];
        for (int i = 0; i < names.length; i++) {
            fences[i] = fence(acquire(names[i]));
        }
        JsonNode page = server.get("/v1/locks?prefix=list/&limit=2").json();
        assertThat(page.path("items").findValuesAsString("name")).containsExactly("list/a", "list/b");
        String rest =
                "/v1/locks?prefix=list/&limit=2&cursor=" + page.path("cursor").asString();
        JsonNode last = server.get(rest).json();
        assertThat(last.path("items").findValuesAsString("name")).containsExactly("list/c");
        assertThat(last.path("more").asBoolean()).isFalse();
        assertThat(server.get("/v1/kv?prefix=list/&cursor="
                                + page.path("cursor").asString())
                        .status())
                .as("a cursor of locks is none of keys")
                .isEqualTo(400);
        for (int i = 0; i < names.length; i++) {
            release(names[i], fences[i]);
        }
    }

    private static Response post(String target) {
        return server.send("POST", target, new byte[0]);
    }

    @Test
    void stepDownStopsRenewalsButKeepsTheDeadline() throws Exception {
        long first = fence(acquire("moved"));
        String stepDown = "/v1/step-down?name=moved&fence=" + first;
        String renewal = "/v1/leases/" + first + "/keepalive";
        assertThat(post(stepDown).code()).isEqualTo("no_waiter");
        assertThat(post(renewal).status()).isEqualTo(200);
        CompletableFuture<Response> second = waiting("moved?wait=60s");

        assertThat(post(stepDown + "&wait=1ms").status()).isEqualTo(202);
        server.delete("/v1/leases/" + acquire("moved?queue").json().path("lease"));
        assertThat(post(renewal).code()).as("after the queue has changed").isEqualTo("stepping_down");
        server.node.advanceLeaseTime(15_000);
        assertThat(server.get("/v1/locks/moved").json().path("fence").asLong()).isEqualTo(first);
        server.node.advanceLeaseTime(10);

        long successor = fence(second.get());
        assertThat(post(stepDown).code()).isEqualTo("fence_lost");
        assertThat(post("/v1/leases/" + successor + "/keepalive").status()).isEqualTo(200);
        assertThat(server.get("/v1/lock-history?name=moved").json().findValuesAsString("askedToStepDown"))
                .containsExactly("false", "true");
        release("moved", successor);
    }

    @ParameterizedTest
    @CsvSource({
        "reason/1/check_failed/gr%C3%B6%C3%9Fe+a/b%0A%1Bc, check_failed, größe a/b  c",
        "reason/2/failed/100%, failed, 100%",
        "reason/3/exited, exited, ''",
        "reason/4/newer/text, null, null",
        "reason/, null, null"
    })
    void releaseSucceedsWhateverItsReason(String key, String cause, String text) {
        assertThat(server.delete("/v1/locks/why?fence=" + fence(acquire("why")), "Idempotency-Key", key)
                        .status())
                .isEqualTo(200);
        JsonNode hold =
                server.get("/v1/lock-history?name=why").json().path("holders").path(0);
        assertThat(hold.required("reportedCause").asString("null")).isEqualTo(cause);
        assertThat(hold.required("reportedText").asString("null")).isEqualTo(text);
    }

    @Test
    void historyOfAPrefixIsPagedAndNoticesHoldsThatEndedInAGap() {
        String history = "/v1/lock-history?prefix=moves/";
        long lost = fence(acquire("moves/1"));
        long held = fence(acquire("moves/2"));
        server.node.recordsHolders(false);
        release("moves/1", lost);
        server.node.recordsHolders(true);
        server.node.lockHistory.replaced();

        JsonNode first = server.get(history + "&limit=1").json();
        String cursor = "&cursor=" + first.path("cursor").asString();
        JsonNode second = server.get(history + cursor).json();
        assertThat(List.of(first, second))
                .map(page -> page.findValuesAsString("name") + " " + page.findValuesAsString("state") + " "
                        + page.path("more"))
                .containsExactly("[moves/2] [held] true", "[moves/1] [unknown] false");
        assertThat(server.get(history + "&until=2020-01-01T00:00:00Z").json().path("holders"))
                .isEmpty();
        for (String invalid : List.of(
                history + "&name=a",
                history + "&limit=101",
                history + "&until=noon",
                history + "1" + cursor,
                "/v1/locks?prefix=moves/" + cursor,
                "/v1/lock-history?name=a&limit=1")) {
            assertThat(server.get(invalid).status()).as(invalid).isEqualTo(400);
        }
        release("moves/2", held);
    }

    @Test
    void historyListsHoldersNewestFirstIncludingOneThatPredatesIt() {
        String history = "/v1/lock-history?name=past%2F..%2Fa";
        assertThat(server.get(history).json().path("holders")).isEmpty();
        server.node.recordsHolders(false);
        long first = fence(acquire("past%2F..%2Fa"));
        server.node.recordsHolders(true);
        JsonNode unrecorded = server.get(history).json().path("holders").path(0);
        assertThat(unrecorded.path("fence").asLong()).isEqualTo(first);
        assertThat(unrecorded.path("start").isNull()).isTrue();

        release("past%2F..%2Fa", first);
        long second = fence(acquire("past%2F..%2Fa"));
        assertThat(server.get(history).json().findValuesAsString("state")).containsExactly("held", "released");
        release("past%2F..%2Fa", second);
    }
}
