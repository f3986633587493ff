package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each call exists for text and bytes, and in a form that waits and one that does not; all of them ask the same. */
final class OverloadsTest {
    private static final String CLUSTER =
            "{\"leader\":\"n1\",\"leaderUrl\":null,\"term\":3,\"failureTolerance\":1,\"membershipRevision\":8,\"members\":[]}";
    private static final byte[] BYTES = {'v'};
    private static final Key KEY = Key.of("k");

    private FakeServer server;
    private BalsaClient client;

    @BeforeEach
    void start() throws Exception {
        server = new FakeServer(request -> Response.written(57));
        client = BalsaClient.connect(server.url());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void textAndByteOverloadsSendTheSameRequests() {
        client.put("k", BYTES);
        client.put(KEY, "v");
        client.putAsync("k", BYTES).join();
        client.putAsync(KEY, "v").join();
        assertThat(asked()).containsOnly("PUT /v1/kv/k v").hasSize(4);
        client.create("k", BYTES);
        client.create(KEY, "v");
        client.createAsync("k", BYTES).join();
        client.createAsync(KEY, "v").join();
        client.update("k", BYTES);
        client.update(KEY, "v");
        client.updateAsync("k", BYTES).join();
        client.updateAsync(KEY, "v").join();
        client.compareAndSet("k", BYTES, 57);
        client.compareAndSet(KEY, "v", 57);
        client.compareAndSetAsync("k", BYTES, 57).join();
        client.compareAndSetAsync(KEY, "v", 57).join();
        assertThat(asked()).containsOnly("PUT /v1/kv/k v").hasSize(16);
        assertThat(server.requests().stream()
                        .map(seen -> seen.header("If-None-Match") + seen.header("If-Match"))
                        .toList())
                .containsExactly(
                        "", "", "", "", "*", "*", "*", "*", "*", "*", "*", "*", "\"57\"", "\"57\"", "\"57\"", "\"57\"");
    }

    @Test
    void rangesAndPrefixesAcceptTextAndBytes() {
        server.script(request -> Response.json(200, "{\"deleted\":2,\"count\":2}"));
        client.count(ListQuery.between("a", null));
        client.count(ListQuery.range(Key.of("a"), null));
        client.deletePrefix(Key.of("a/"));
        assertThat(client.deletePrefixAsync(Key.of("a/")).join()).isEqualTo(2);
        assertThat(asked())
                .containsExactly(
                        "GET /v1/kv?start=a&count ",
                        "GET /v1/kv?start=a&count ",
                        "DELETE /v1/kv?prefix=a%2F ",
                        "DELETE /v1/kv?prefix=a%2F ");
    }

    @Test
    void asyncMembershipChangesSendTheExpectedRequests() {
        server.script(request -> Response.json(200, CLUSTER));
        NewMember member = NewMember.of("n4", "h:1").asLearner().atRevision(7);
        client.addMember(member);
        assertThat(client.addMemberAsync(member).join().membershipRevision()).isEqualTo(8);
        client.addMember("n4", "h:1", false, 7L);
        assertThat(asked())
                .containsOnly("POST /v1/cluster/members {\"id\":\"n4\",\"raftAddress\":\"h:1\",\"promote\":false}")
                .hasSize(3);
        assertThat(server.requests()).allMatch(seen -> seen.header("If-Match").equals("\"7\""));
        client.promoteMemberAsync("n4", null).join();
        client.removeMemberAsync("n4", 8L).join();
        assertThat(client.transferLeadershipAsync("n1").join()).isEqualTo("n1");
        assertThat(asked().subList(3, 6))
                .containsExactly(
                        "POST /v1/cluster/members/n4/promote ",
                        "DELETE /v1/cluster/members/n4 ",
                        "POST /v1/cluster/leader {\"target\":\"n1\"}");
    }

    @Test
    void holderOfAFreeLockIsEmptyInBlockingAndAsyncForms() {
        server.script(request -> Response.problem(404, "not_held", "not_applied", false));
        assertThat(client.lock("job").holder()).isEmpty();
        assertThat(client.lock("job").holderAsync().join()).isEmpty();
        server.script(request -> Response.problem(403, "forbidden", "not_applied", false));
        assertThatThrownBy(() -> client.lock("job").holderAsync().join())
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(ForbiddenException.class);
    }

    /** Those that wait for something else than an answer, or ask nothing. */
    @Test
    void everyBlockingCallHasAnAsyncVariant() {
        Set<String> others = Set.of(
                "at",
                "list",
                "listWithBuffer",
                "scan",
                "backup",
                "typed",
                "counter",
                "lock",
                "multiLock",
                "readWriteLock",
                "semaphore",
                "barrier",
                "partitions",
                "watchLocks",
                "elect",
                "register");
        List<Method> methods = Arrays.stream(BalsaClient.class.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
                .filter(method -> !Modifier.isStatic(method.getModifiers()) && method.getParameterCount() > 0)
                .toList();
        Set<String> names = Set.copyOf(methods.stream()
                .filter(method -> method.getReturnType() == CompletableFuture.class)
                .map(Method::getName)
                .toList());
        assertThat(methods)
                .filteredOn(method -> method.getReturnType() != CompletableFuture.class)
                .filteredOn(method -> !others.contains(method.getName()))
                .hasSizeGreaterThan(30)
                .allMatch(method -> names.contains(method.getName() + "Async"));
    }

    private List<String> asked() {
        return server.requests().stream()
                .map((Request seen) -> seen.method() + " " + seen.target() + " " + seen.body())
                .toList();
    }
}
