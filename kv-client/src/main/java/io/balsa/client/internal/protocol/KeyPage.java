package io.balsa.client.internal.protocol;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/**
 * One page of keys, with the revision at which it was read.
 *
 * @param deleted the deleted keys, if the request asked for changes
 * @param cursor the cursor of the next page, or null if this is the last one
 */
public record KeyPage(
        List<KeyValue> items, List<Key> deleted, @Nullable String cursor, long revision) {
    /** Asks for the binary form, which takes half the time of JSON. */
    public static final Map<String, String> ACCEPT = Map.of("Accept", "application/vnd.balsa.page, */*;q=0.5");

    public static KeyPage read(HttpTransport.Reply reply) throws IOException {
        if (BinaryPage.matches(reply.body())) {
            return BinaryPage.decode(reply.body());
        }
        Reader reader = new Reader();
        Responses.object(reply, reader);
        return reader.toPage(List.of());
    }

    /** Reads the response to a request with {@code since}. It fails if a proxy has dropped that parameter. */
    public static KeyPage readChanges(HttpTransport.Reply reply) throws IOException {
        Reader reader = new Reader();
        Responses.object(reply, reader);
        return reader.toPage(Responses.need("deleted", reader.deleted));
    }

    private static final class Reader implements Responses.FieldReader {
        private final Responses.PageReader<KeyValue> page = new Responses.PageReader<>(Responses::keyValue);
        private @Nullable List<Key> deleted;

        @Override
        public void read(String name, JsonParser json) throws IOException {
            if (name.equals("deleted")) {
                deleted = Responses.array(json, Reader::key);
            } else {
                page.read(name, json);
            }
        }

        private static Key key(JsonParser json) throws IOException {
            Responses.KeyValueReader fields = new Responses.KeyValueReader();
            Responses.object(json, fields);
            return fields.toKey();
        }

        KeyPage toPage(List<Key> deletedKeys) throws IOException {
            return new KeyPage(page.items, deletedKeys, page.cursor(), page.numbers.need("revision"));
        }
    }
}
