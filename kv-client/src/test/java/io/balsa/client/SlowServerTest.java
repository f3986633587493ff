package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Response;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Routing around servers that accept connections but should not be used. */
@Timeout(120)
final class SlowServerTest {
    private static final CallOption PATIENT = CallOption.deadline(Duration.ofSeconds(60));

    private static FakeServer.Script serving(String role, long term, Response otherwise) {
        Response status = Response.json(200, """
                {"id":"n1","role":"%s","term":%d,"leader":"n2","leaderContactMillis":20,
                 "commitIndex":1,"lastApplied":1,"revision":1}""".formatted(role, term));
        return request -> request.isStatus() ? status : otherwise;
    }

    @Test
    void writeGoesThroughAFollowerIfThePathToTheLeaderIsSilent() throws Exception {
        try (ServerSocket silent = FakeServer.blackHole();
                FakeServer follower = new FakeServer(serving(
                                "follower", 2, Response.written(58).with("Raft-Leader-Url", FakeServer.url(silent))))
                        .scriptingEverything();
                BalsaClient client = BalsaClient.connect(FakeServer.url(silent), follower.url())) {
            assertThat(client.put("k", "v", PATIENT).modRevision()).isEqualTo(58);
            assertThat(client.put("k", "v", PATIENT).modRevision()).isEqualTo(58);
        }
    }

    @Test
    void claimFromAnOlderTermDoesNotKeepAWriteAtTheDeposedLeader() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        FakeServer.Script leading = serving("leader", 1, Response.written(57));
        try (FakeServer deposed = new FakeServer(leading).scriptingEverything();
                FakeServer follower =
                        new FakeServer(serving("follower", 1, Response.redirect(deposed.url()))).scriptingEverything();
                BalsaClient client = BalsaClient.connect(deposed.url(), follower.url())) {
            assertThat(client.put("k", "v", PATIENT).modRevision()).isEqualTo(57);
            deposed.script(request -> {
                if (request.method().equals("PUT")) {
                    never.await();
                }
                return leading.respond(request);
            });
            follower.script(serving("follower", 2, Response.written(58)));
            CompletableFuture<PutResult> write =
                    client.putAsync("k", "v", CallOption.deadline(Duration.ofHours(1)), CallOption.exactlyOnce());
            assertThat(write.get().modRevision()).isEqualTo(58);
        }
    }

    @Test
    void readsLeaveAServerThatSaysItIsSlow() throws Exception {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Response absent =
                Response.problem(404, "key_not_found", "not_applied", false).with("Raft-Node", "n1");
        FakeServer.Script script = request -> request.target().startsWith("/v1/kv") && isFirst.getAndSet(false)
                ? absent.with("Raft-Slow", "true")
                : absent;
        try (FakeServer one = new FakeServer(script).scriptingEverything();
                FakeServer other = new FakeServer(script).scriptingEverything();
                BalsaClient client = BalsaClient.connect(one.url(), other.url())) {
            for (int i = 0; i < 4; i++) {
                assertThat(client.get("k", PATIENT)).isEmpty();
            }
            assertThat(List.of(one.calls().size(), other.calls().size())).containsExactlyInAnyOrder(1, 3);
        }
    }
}
