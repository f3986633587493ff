package io.balsa.port.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Queries of requests. What is decoded is UTF-8, and comes back when every byte of it is encoded. */
final class QueryFuzzTest implements FuzzTest {
    private static final Parameter KEY = new Parameter("key");
    private static final Parameter LIMIT = new Parameter("limit");
    private static final Parameter WAIT = new Parameter("wait");
    private static final Parameter FROM = new Parameter("from");

    @Override
    public List<byte[]> examples() {
        return Stream.of(
                        "key=a%2Fb%C3%BC&limit=5&wait=500ms&from=57",
                        "key=a%20+&key=b#c&x=%", "limit&wait=2s&&from=", "key=a+b")
                .map(text -> text.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    @Override
    public void check(byte[] input) {
        try {
            Parameters parameters = Parameters.of(new String(input, StandardCharsets.ISO_8859_1));
            assertThat(parameters.firstUnsupported(List.of(LIMIT), KEY)).isNotIn("limit", "key");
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
