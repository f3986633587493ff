package io.balsa.port.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.report.metrics.Metrics;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Targets of requests. What is decoded is UTF-8, and comes back when every byte of it is encoded. */
final class QueryFuzzTest implements FuzzTest {
    private static final Parameter KEY = new Parameter("key");
    private static final Parameter LIMIT = new Parameter("limit");
    private static final Parameter WAIT = new Parameter("wait");
    private static final Parameter FROM = new Parameter("from");

    private final Routes routes = new Routes(HttpConfig.localhost(0), new Metrics(), new NoLoop());

    QueryFuzzTest() {
        routes.get("/v1/kv/{key}", exchange -> {}).parameters(LIMIT, WAIT, FROM).repeats(KEY);
        routes.allowVariableInQuery("/v1/kv/{key}");
        routes.complete();
    }

    /** Nothing is served here. */
    private static final class NoLoop implements Routes.Loop {
        @Override
        public void execute(Runnable task) {}

        @Override
        public void every(long millis, Runnable task) {}

        @Override
        public void after(long millis, Runnable task) {}
    }

    @Override
    public List<byte[]> examples() {
        return Stream.of(
                        "/v1/kv/a%2Fb%C3%BC?limit=5&wait=500ms&from=57",
                        "http://h:80/v1/kv?key=a%20+&key=b&x=%", "/v1/kv/a?limit&wait=2s&&from=", "https://h?key=a+b")
                .map(text -> text.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    @Override
    public void check(byte[] input) {
        String target = RequestTarget.pathOf(new String(input, StandardCharsets.ISO_8859_1));
        assertThat(RequestTarget.pathOf(target)).isEqualTo(target);
        Resource found = routes.find(target);
        try {
            Parameters parameters = Parameters.of(target.substring(target.indexOf('?') + 1));
            if (found != null) {
                var unused = parameters.firstUnsupported(List.of(LIMIT), found.parameter());
            }
            for (byte[] key : parameters.all(KEY)) {
                isDecoded(key);
            }
            assertThat(parameters.positive(LIMIT, 1, 100)).isBetween(1, 100);
            assertThat(parameters.millis(WAIT, 1, 60_000)).isBetween(1L, 60_000L);
            assertThat(parameters.revision(FROM)).isGreaterThanOrEqualTo(-1);
        } catch (Refused refused) {
            assertThat(refused.problem().code().status()).isEqualTo(400);
        }
    }

    private static void isDecoded(byte[] bytes) {
        StringBuilder encoded = new StringBuilder();
        for (byte each : bytes) {
            encoded.append(String.format("%%%02x", each));
        }
        assertThat(PercentDecoder.decode(encoded.toString(), "it")).isEqualTo(bytes);
    }
}
