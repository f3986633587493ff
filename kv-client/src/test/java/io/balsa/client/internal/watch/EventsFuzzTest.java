package io.balsa.client.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Changes;
import io.balsa.client.Key;
import io.balsa.client.WatchListener;
import io.balsa.client.internal.protocol.LineSplitter;
import io.balsa.client.internal.protocol.WatchEvent;
import io.balsa.fuzz.FuzzTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The stream of a watch: the same lines wherever its parts are cut, and a listener that is never told of a revision twice. */
final class EventsFuzzTest implements FuzzTest {
    /** Far beyond what a store gets to, and far from where numbers end. */
    private static final long REVISION_MAX = 1L << 60;

    @Override
    public List<byte[]> examples() {
        String item = "\"key\":\"a\",\"value\":\"x\",\"version\":1,\"createRevision\":2,\"modRevision\":5}\n";
        return Stream.of(
                        "{\"type\":\"put\",\"revision\":5,\"more\":true," + item
                                + "{\"type\":\"delete\",\"revision\":5,\"key\":\"b\"}\n\n{\"type\":\"progress\",\"revision\":7}\n",
                        "{\"type\":\"put\",\"revision\":5," + item + "{\"type\":\"compacted\",\"oldest\":9}\r\n"
                                + "{\"type\":\"progress\",\"revision\":9}\r\n{\"type\":\"put\",\"revision\":10," + item,
                        "{\"type\":\"lock\",\"revision\":6,\"name\":\"job\"}\n{\"type\":\"no-leader\"}\n{\"type\":\"new\"}\n")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    @Override
    public void check(byte[] input) throws Exception {
        List<String> lines = lines(input, input.length + 1);
        for (int partBytes : new int[] {1, 2, 7}) {
            assertThat(lines(input, partBytes)).isEqualTo(lines);
        }
        for (WatchRequest watched : List.of(
                WatchRequest.prefix(""),
                WatchRequest.prefix("").initial(),
                WatchRequest.key(Key.of("a")).from(5))) {
            WatchCursor place = new WatchCursor(watched, new OncePerRevision());
            place.begin();
            for (String line : lines) {
                take(place, line.getBytes(StandardCharsets.ISO_8859_1));
            }
        }
    }

    private static List<String> lines(byte[] input, int partBytes) throws IOException {
        List<String> read = new ArrayList<>();
        LineSplitter lines = new LineSplitter();
        for (int at = 0; at < input.length; at += partBytes) {
            byte[] part = Arrays.copyOfRange(input, at, Math.min(input.length, at + partBytes));
            lines.add(part, line -> read.add(new String(line, StandardCharsets.ISO_8859_1)));
        }
        return read;
    }

    private static void take(WatchCursor place, byte[] line) {
        try {
            WatchEvent event = WatchEvent.read(line);
            if (event.revision() >= 0 && event.revision() < REVISION_MAX) {
                place.accept(event);
                place.deliverListing();
            }
        } catch (IOException ofNoMoreUse) {
            place.begin(); // As with the next connection.
        }
    }

    private static final class OncePerRevision implements WatchListener {
        private long told = -1;

        @Override
        public void changed(Changes changes) {
            assertThat(changes.changes()).isNotEmpty();
            if (changes.revision() > 0) { // Else these are the present keys.
                assertThat(changes.revision()).isGreaterThan(told);
                told = changes.revision();
            }
        }

        @Override
        public void progress(long revision) {
            assertThat(revision).isGreaterThanOrEqualTo(told);
            told = revision;
        }

        @Override
        public void reset(long revision) {
            told = -1;
        }
    }
}
