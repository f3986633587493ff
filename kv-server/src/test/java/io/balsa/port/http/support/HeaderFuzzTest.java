package io.balsa.port.http.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.kv.Command;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.port.http.server.Refused;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** The texts that headers and parameters have: entity tags, quoted strings, fences, times, leases and cursors. */
final class HeaderFuzzTest implements FuzzTest {
    private static final KeyRange RANGE = KeyRange.ofPrefix(new byte[] {'a'});

    @Override
    public List<byte[]> examples() {
        return Stream.of(
                        "\"57\", W/\"58\",\"59-raw\"",
                        "*",
                        "\"a \\\"quoted\\\" \\\\ one\"",
                        "job%2F1=57",
                        "365d",
                        "123456789012345678",
                        PageCursor.encode(RANGE, false, null, new byte[] {'a', 'b'}),
                        PageCursor.encode(RANGE, false, null, new PageCursor.Position(new byte[] {'a'}, 57)))
                .map(text -> text.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }

    @Override
    public void check(byte[] input) throws Exception {
        String text = new String(input, StandardCharsets.ISO_8859_1);
        orRefused(() -> {
            for (long revision : new long[] {1, 57, 999_999_999_999_999_999L}) {
                assertThat(Conditions.hasStrongTag(text, revision) && !Conditions.hasTagWeakly(text, revision))
                        .isFalse();
                assertThat(Conditions.match(text + "," + EntityTags.ofJson(revision), revision))
                        .isTrue();
                assertThat(Conditions.has(text + " , W/" + EntityTags.ofBytes(revision), EntityTags.ofBytes(revision)))
                        .isTrue();
            }
            var _ = Conditions.membershipRevision(text, 57);
        });
        String quoted = '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
        assertThat(StructuredString.read(quoted)).isEqualTo(text);
        assertThat(StructuredString.read(text)).hasSizeLessThanOrEqualTo(text.length());
        orRefused(() -> {
            Command fenced = FencingTokens.guard(text, new LeaseCommand.Revoke(57));
            assertThat(CommandCodec.decode(CommandCodec.encode(fenced))).isEqualTo(fenced);
        });
        orRefused(() -> assertThat(LeaseParameters.ttlMillis(text))
                .isBetween(LeaseCommand.TTL_MILLIS_MIN, LeaseCommand.TTL_MILLIS_MAX));
        orRefused(() -> assertThat(LeaseParameters.id(input)).isPositive());
        orRefused(() -> {
            PageCursor.Position position = PageCursor.decodePosition(input, RANGE, false, null);
            assertThat(PageCursor.decodePosition(
                            PageCursor.encode(RANGE, false, null, position).getBytes(StandardCharsets.US_ASCII),
                            RANGE,
                            false,
                            null))
                    .usingRecursiveComparison()
                    .isEqualTo(position);
        });
    }

    private interface Reading {
        void run() throws Exception;
    }

    private static void orRefused(Reading reading) throws Exception {
        try {
            reading.run();
        } catch (Refused refused) {
            assertThat(refused.problem().code().status()).isBetween(400, 413);
        }
    }
}
