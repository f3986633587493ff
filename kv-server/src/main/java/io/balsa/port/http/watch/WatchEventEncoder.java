package io.balsa.port.http.watch;

import io.balsa.kv.Change;
import io.balsa.kv.KeyValue;
import io.balsa.kv.QueryResult;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.support.BinaryPage;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.KeyJson;
import io.balsa.port.http.support.Topology;
import io.balsa.port.watch.WatchEvent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Encodes watch events as JSON lines or Server-Sent Events. Client data cannot break the framing, because JSON escapes
 * line breaks. Owned by one event loop.
 */
final class WatchEventEncoder {
    private static final String PUT = "put";
    private static final String DELETE = "delete";
    private static final String LOCK = "lock";
    private static final byte[] PAGE_START = "{\"type\":\"page\",\"page\":\"".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PAGE_END = "\"}\n".getBytes(StandardCharsets.US_ASCII);

    private final JsonBuffer json = new JsonBuffer();

    /**
     * Encodes a change.
     *
     * @param asEvent true for a Server-Sent Event, false for a line of JSON
     * @param more see {@link io.balsa.port.watch.Watcher#changed}; if true, the event gets no ID, so that a reconnecting
     *     client resumes at a revision boundary
     * @param previous whether to include the previous value, if it is known
     */
    ByteBuffer change(WatchEvent event, boolean asEvent, boolean more, boolean previous) {
        int form = (previous ? 4 : 0) + (asEvent ? 2 : 0) + (more ? 1 : 0);
        return event.form(form, change -> change(change, asEvent, more, previous));
    }

    private ByteBuffer change(Change change, boolean asEvent, boolean more, boolean previous) {
        KeyValue now = change.current();
        Change.Lock lock = change.lock();
        String type = lock != null ? LOCK : now == null ? DELETE : PUT;
        begin(type);
        json.field("revision", change.revision());
        if (lock != null) {
            json.textField("name", change.key().toBytes());
            json.field("fence", lock.fence());
            json.textField("value", CommonParameters.bytes(lock.value()));
        } else {
            KeyJson.fields(json, change, true);
        }
        if (previous && change.previousKnown()) {
            KeyJson.nullable(json, "previous", change.previous());
        }
        if (more) {
            json.field("more", true);
        }
        return end(type, asEvent, more ? -1 : change.revision());
    }

    /** Encodes a part of the initial listing as a line of JSON, which starts at position 0. */
    ByteBuffer page(QueryResult.Page page) {
        ByteBuffer base64 = Base64.getEncoder().encode(BinaryPage.encode(page, ""));
        return ByteBuffer.allocate(PAGE_START.length + base64.remaining() + PAGE_END.length)
                .put(PAGE_START)
                .put(base64)
                .put(PAGE_END)
                .flip();
    }

    ByteBuffer progress(long revision, boolean isSlow, boolean asEvent) {
        begin("progress");
        json.field("revision", revision);
        if (isSlow) {
            json.field("slow", true);
        }
        return end("progress", asEvent, revision);
    }

    ByteBuffer compacted(long oldest, boolean asEvent) {
        begin("compacted");
        json.field("oldest", oldest);
        return end("compacted", asEvent, -1);
    }

    ByteBuffer noLeader(boolean asEvent) {
        begin("no-leader");
        return end("no-leader", asEvent, -1);
    }

    ByteBuffer heartbeat(boolean asEvent) {
        begin("heartbeat");
        return end("heartbeat", asEvent, -1);
    }

    ByteBuffer topology(String encoded, boolean asEvent) {
        return StandardCharsets.UTF_8.encode(
                asEvent ? "event: " + Topology.TYPE + "\ndata: " + encoded + "\n\n" : encoded + "\n");
    }

    private void begin(String type) {
        json.clear().beginObject();
        json.field("type", type);
    }

    private ByteBuffer end(String type, boolean asEvent, long id) {
        json.endObject();
        if (!asEvent) {
            return json.between("", "\n");
        }
        String idLine = id < 0 ? "" : "id: " + id + "\n";
        return json.between(idLine + "event: " + type + "\ndata: ", "\n\n");
    }
}
