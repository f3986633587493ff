package io.balsa.client.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeStream;
import io.balsa.client.RecordingListener;
import io.balsa.client.internal.protocol.WatchEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** What a listener is told, event by event, over several connections. */
final class WatchCursorTest {
    private final RecordingListener heard = new RecordingListener();

    @Test
    void duplicateRevisionsAreDeliveredOnce() throws Exception {
        WatchCursor place = begun(WatchRequest.prefix(""), -1);
        progress(place, 57);
        put(place, 58, "a");
        put(place, 58, "a");
        put(place, 57, "z");
        progress(place, 50);
        put(place, 59, "b");
        heard.expect("progress 57", "58 +a", "59 +b");
        assertThat(place.begin()).isEqualTo(60);
        put(place, 59, "b");
        put(place, 60, "c");
        heard.expect("60 +c");
        assertThat(heard.all()).isEmpty();
    }

    @Test
    void incompleteRevisionIsNeverDelivered() throws Exception {
        WatchCursor place = begun(WatchRequest.prefix("").from(58), 58);
        putMore(place, 58, "a");
        assertThatThrownBy(() -> put(place, 59, "b")).isInstanceOf(IOException.class);
        assertThat(place.begin()).isEqualTo(58);
        putMore(place, 58, "a");
        assertThatThrownBy(() -> progress(place, 58)).isInstanceOf(IOException.class);
        assertThat(place.begin()).isEqualTo(58);
        putMore(place, 58, "a");
        progress(place, 57); // A server that stops says how far it is, amid a revision too.
        heard.expect("progress 57");
        assertThat(place.begin()).isEqualTo(58);
        assertThat(heard.all()).isEmpty();
    }

    /** Before its first progress, a watch that begins now knows its place by the first change. */
    @Test
    void watchResumesAtItsFirstRevisionIfThatWasOnlyPartlyReceived() throws Exception {
        WatchCursor place = begun(WatchRequest.prefix(""), -1);
        putMore(place, 58, "a");
        assertThat(place.begin()).isEqualTo(58);
    }

    @Test
    void listenerGetsAResetEventBeforeNewEventsWhenTheWatchRevisionWasCompacted() throws Exception {
        WatchCursor place = begun(WatchRequest.prefix("").from(12), 12);
        take(place, "{\"type\":\"compacted\",\"oldest\":50}");
        assertThat(heard.all()).isEmpty();
        progress(place, 57);
        heard.expect("reset 11", "progress 57");
        assertThat(place.begin()).as("not what was lost").isEqualTo(58);
        take(place, "{\"type\":\"compacted\",\"oldest\":70}");
        put(place, 71, "a");
        heard.expect("reset 57", "71 +a");
        assertThat(place.begin()).isEqualTo(72);
    }

    /** Another server may still know what the first one has lost. */
    @Test
    void watchResumesWithoutAResetIfTheNextServerStillHasTheCompactedRevision() throws Exception {
        WatchCursor place = begun(WatchRequest.prefix("").from(12), 12);
        take(place, "{\"type\":\"compacted\",\"oldest\":50}");
        assertThat(place.begin()).isEqualTo(12);
        put(place, 12, "a");
        heard.expect("12 +a");
    }

    /** After a loss the store may be another one, whose revisions are smaller. */
    @Test
    void watchAcceptsRevisionsBelowItsStartRevisionAfterACompactedEvent() throws Exception {
        WatchCursor place = begun(WatchRequest.prefix("").from(1_000), 1_000);
        take(place, "{\"type\":\"compacted\",\"oldest\":1}");
        put(place, 7, "a");
        progress(place, 7);
        heard.expect("reset 999", "7 +a", "progress 7");
        assertThat(place.begin()).isEqualTo(8);
    }

    @Test
    void initialKeysAreAllDeliveredBeforeTheFirstProgressEvent() throws Exception {
        WatchCursor place = begun(WatchRequest.prefix("").initial(), -1);
        putMore(place, 40, "a");
        putMore(place, 7, "b");
        place.deliverListing();
        putMore(place, 51, "c");
        put(place, 50, "a");
        take(place, "{\"type\":\"delete\",\"revision\":51,\"key\":\"b\"}");
        progress(place, 51);
        put(place, 52, "d");
        heard.expect("0 +a +b", "0 +c +a -b", "progress 51", "52 +d");
        assertThat(place.begin()).isEqualTo(53);
    }

    @Test
    void disconnectDuringTheInitialSnapshotSendsAResetEventAndRestartsTheSnapshot() throws Exception {
        WatchCursor place = begun(WatchRequest.prefix("").initial(), -1);
        putMore(place, 40, "a");
        assertThat(place.begin()).isEqualTo(-1);
        putMore(place, 40, "a");
        place.deliverListing();
        put(place, 41, "b"); // What was changed meanwhile is no place to go on from: the rest may be missing.
        place.deliverListing();
        assertThat(place.begin()).isEqualTo(-1);
        putMore(place, 41, "b");
        progress(place, 42);
        heard.expect("0 +a", "0 +b", "reset 0", "0 +b", "progress 42");
        place.begin();
        put(place, 43, "c");
        heard.expect("43 +c");
    }

    /** The last key may have been deleted since: nothing follows, and yet the listener has to hear of it. */
    @Test
    void disconnectDuringTheInitialSnapshotSendsAResetEventEvenIfNoKeysRemain() throws Exception {
        WatchCursor place = begun(WatchRequest.prefix("").initial(), -1);
        putMore(place, 40, "a");
        place.deliverListing();
        place.begin();
        progress(place, 42);
        heard.expect("0 +a", "reset 0", "progress 42");
    }

    @Test
    void watchDeliversANewInitialSnapshotAfterItsRevisionWasCompacted() throws Exception {
        WatchCursor place = begun(WatchRequest.prefix("").initial().from(12), 12);
        put(place, 12, "a");
        take(place, "{\"type\":\"compacted\",\"oldest\":50}");
        putMore(place, 7, "b");
        place.deliverListing();
        progress(place, 60);
        heard.expect("12 +a", "reset 12", "0 +b", "progress 60");
        assertThat(place.begin()).isEqualTo(61);
    }

    private WatchCursor begun(WatchRequest what, long from) {
        WatchCursor place = new WatchCursor(what, heard);
        assertThat(place.begin()).isEqualTo(from);
        return place;
    }

    private static void put(WatchCursor place, long revision, String key) throws IOException {
        take(place, FakeStream.putLine(revision, key, ""));
    }

    private static void putMore(WatchCursor place, long revision, String key) throws IOException {
        take(place, FakeStream.putLine(revision, key, ",\"more\":true"));
    }

    private static void progress(WatchCursor place, long revision) throws IOException {
        take(place, "{\"type\":\"progress\",\"revision\":" + revision + "}");
    }

    private static void take(WatchCursor place, String line) throws IOException {
        place.accept(WatchEvent.read(line.getBytes(StandardCharsets.UTF_8)));
    }
}
