package io.balsa.client.internal.protocol;

import io.balsa.client.Change;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * One event of a watch stream.
 *
 * @param revision the revision of a change or progress event, otherwise 0
 * @param change the change, or null for other event types
 * @param more whether more changes of the same revision, or more keys of the initial listing, follow
 * @param isServerSlow whether a progress event advises the client to prefer another server
 * @param page the keys of a page event, otherwise empty
 */
public record WatchEvent(
        Type type, long revision, @Nullable Change change, boolean more, boolean isServerSlow, List<KeyValue> page) {
    public WatchEvent(Type type, long revision, @Nullable Change change, boolean more) {
        this(type, revision, change, more, false, List.of());
    }

    public enum Type {
        CHANGE,
        /** A part of the initial listing. */
        PAGE,
        PROGRESS,
        COMPACTED,
        NO_LEADER,
        HEARTBEAT,
        TOPOLOGY,
        /** An event type that this client does not know, which is ignored. */
        OTHER
    }

    /** Parses one line of the stream. Throws IOException if it is malformed. */
    public static WatchEvent read(byte[] line) throws IOException {
        Fields members = new Fields();
        Responses.object(line, members);
        return switch (members.type) {
            case "put" -> members.change(Change.put(members.item.toKeyValue()));
            case "delete" -> members.change(members.deletion());
            case "lock" -> members.change(members.lockChange());
            case "page" -> new WatchEvent(Type.PAGE, 0, null, true, false, members.pageItems());
            case "progress" ->
                new WatchEvent(Type.PROGRESS, members.numbers.need("revision"), null, false, members.slow, List.of());
            case "compacted" -> new WatchEvent(Type.COMPACTED, 0, null, false);
            case "no-leader" -> new WatchEvent(Type.NO_LEADER, 0, null, false);
            case "heartbeat" -> new WatchEvent(Type.HEARTBEAT, 0, null, false);
            case "topology" -> new WatchEvent(Type.TOPOLOGY, 0, null, false);
            case "" -> throw new IOException("a watch event has no type");
            default -> new WatchEvent(Type.OTHER, 0, null, false);
        };
    }

    private static final class Fields implements Responses.FieldReader {
        private final Responses.KeyValueReader item = new Responses.KeyValueReader();
        private final NumberFields numbers = new NumberFields();
        private String type = "";
        private String name = "";
        private String holderValue = "";
        private String page = "";
        private boolean more;
        private boolean slow;
        private boolean expired;
        private @Nullable KeyValue previous;

        @Override
        public void read(String member, JsonParser json) throws IOException {
            switch (member) {
                case "type" -> type = json.getString();
                case "name" -> name = json.getString();
                case "page" -> page = json.getString();
                case "slow" -> slow = json.getBooleanValue();
                case "expired" -> expired = json.getBooleanValue();
                case "more" -> more = json.getBooleanValue();
                case "previous" ->
                    previous = json.currentToken() == JsonToken.VALUE_NULL ? null : Responses.keyValue(json);
                case "revision", "fence" -> numbers.read(member, json);
                case "value" -> readValue(json);
                default -> item.read(member, json);
            }
        }

        private void readValue(JsonParser json) throws IOException {
            if (type.equals("lock")) {
                holderValue = json.getString();
            } else {
                item.read("value", json);
            }
        }

        private List<KeyValue> pageItems() throws IOException {
            try {
                byte[] bytes = Base64.getDecoder().decode(page);
                if (!BinaryPage.matches(bytes)) {
                    throw new IOException("a page event has no page");
                }
                return BinaryPage.decode(bytes).items();
            } catch (IllegalArgumentException malformed) {
                throw new IOException("a page event is malformed", malformed);
            }
        }

        private Change lockChange() throws IOException {
            return LockChange.of(
                    Responses.key(name, "utf8"), numbers.need("fence"), holderValue, numbers.need("revision"));
        }

        private Change deletion() throws IOException {
            long at = numbers.need("revision");
            return expired ? Change.expiry(item.toKey(), at) : Change.delete(item.toKey(), at);
        }

        private WatchEvent change(Change change) throws IOException {
            return new WatchEvent(
                    Type.CHANGE,
                    numbers.need("revision"),
                    previous == null ? change : change.withPrevious(previous),
                    more);
        }
    }
}
