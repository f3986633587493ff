package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Response;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Values as objects; one that cannot be decoded is told apart, and ends nothing. */
@Timeout(30)
final class TypedKeysTest {
    private static final Codec<Integer> NUMBERS = Codec.of(
            number -> String.valueOf(number).getBytes(StandardCharsets.UTF_8),
            bytes -> Integer.valueOf(new String(bytes, StandardCharsets.UTF_8)));

    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private TypedKeys<Integer> numbers(String url) {
        BalsaClient client = BalsaClient.connect(url);
        opened.add(0, client);
        return client.typed(NUMBERS);
    }

    private FakeServer server(FakeServer.Script script) throws Exception {
        FakeServer server = new FakeServer(script);
        opened.add(server);
        return server;
    }

    @Test
    void valuesGoThroughTheCodecBothWays() throws Exception {
        FakeServer server =
                server(request -> request.method().equals("GET") ? Response.found("k", "7", 57) : Response.written(58));
        TypedKeys<Integer> numbers = numbers(server.url());
        numbers.put("k", 7);
        numbers.createAsync("k", 8).get();
        TypedValue<Integer> found = numbers.get("k").orElseThrow();
        assertThat(found.value()).isEqualTo(7);
        assertThat(numbers.getAsync("k").get()).contains(found);
        assertThat(numbers.compareAndSet(found, 9).modRevision()).isEqualTo(58);
        assertThat(server.requests().stream()
                        .filter(seen -> seen.method().equals("PUT"))
                        .map(seen -> seen.body() + " " + seen.header("If-Match") + seen.header("If-None-Match")))
                .containsExactly("7 ", "8 *", "9 \"57\"");
    }

    @Test
    void conditionalGetOfAnUnchangedKeyReusesTheDecodedValue() throws Exception {
        FakeServer server = server(request -> request.header("If-None-Match").equals("\"57\"")
                ? new Response(304, Map.of(), "")
                : Response.found("k", "7", 57));
        TypedKeys<Integer> numbers = numbers(server.url());
        TypedValue<Integer> found = numbers.get("k").orElseThrow();
        assertThat(numbers.refresh(found).orElseThrow()).isSameAs(found);
        assertThat(numbers.refreshAsync(found).get().orElseThrow()).isSameAs(found);
    }

    @Test
    void undecodableListItemThrowsOnlyOnAccessAndTheErrorNamesItsKeyAndRevision() throws Exception {
        String items = "[{\"key\":\"a\",\"value\":\"x\",\"version\":1,\"createRevision\":5,\"modRevision\":5},"
                + "{\"key\":\"b\",\"value\":\"2\",\"version\":1,\"createRevision\":6,\"modRevision\":6}]";
        FakeServer server = server(request -> request.method().equals("GET")
                ? Response.json(200, "{\"items\":" + items + ",\"more\":false,\"revision\":6}")
                : Response.written(57));
        TypedKeys<Integer> numbers = numbers(server.url());
        List<TypedValue<Integer>> all = numbers.list(ListQuery.all()).toList();
        assertThat(all.get(1).value()).isEqualTo(2);
        assertThatThrownBy(() -> all.get(0).value())
                .isInstanceOfSatisfying(UndecodableException.class, failure -> {
                    assertThat(failure.key()).isEqualTo(Key.of("a"));
                    assertThat(failure.modRevision()).isEqualTo(5);
                })
                .hasMessageContaining("the value of a at revision 5");
        numbers.compareAndSet(all.get(0), 1); // So it can be repaired.
        assertThat(server.requests().get(1).header("If-Match")).isEqualTo("\"5\"");
    }

    @Test
    void aValueThatCannotBeEncodedIsNotSent() throws Exception {
        FakeServer server = server(request -> Response.written(57));
        BalsaClient client = BalsaClient.connect(server.url());
        opened.add(0, client);
        assertThatThrownBy(() -> client.typed(Codec.text()).put("k", "ab\ud83d"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("cannot be encoded");
        assertThat(server.requests()).isEmpty();
    }

    @Test
    void watchContinuesAfterAnUndecodableValue() throws Exception {
        FakeStream stream = new FakeStream((target, out) -> out.progress(57)
                .put(58, "a")
                .raw(FakeStream.putLine(59, "bad", ",\"more\":true").replace("\"value\":\"59\"", "\"value\":\"x\""))
                .delete(59, "b")
                .raw(FakeStream.putLine(60, "bad", "").replace("\"value\":\"60\"", "\"value\":\"x\""))
                .put(61, "c")
                .hang());
        opened.add(stream);
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        numbers(stream.url()).watch(Watched.prefix(""), new TypedListener<>() {
            @Override
            public void changed(long revision, List<TypedChange<Integer>> changes) {
                heard.add(revision + " "
                        + changes.stream()
                                .map(change ->
                                        change.key() + "=" + change.value().orElse(-1))
                                .toList());
            }

            @Override
            public void undecodable(UndecodableException value) {
                heard.add("undecodable " + value.key() + " " + value.modRevision());
            }
        });
        for (String next : List.of("58 [a=58]", "undecodable bad 59", "59 [b=-1]", "undecodable bad 60", "61 [c=61]")) {
            assertThat(heard.poll(20, TimeUnit.SECONDS)).isEqualTo(next);
        }
    }
}
