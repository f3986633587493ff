package io.balsa.client.internal.protocol;

import com.fasterxml.jackson.core.JsonParser;
import io.balsa.client.Holder;
import io.balsa.client.LockInfo;
import io.balsa.client.LockPage;
import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the responses that describe locks. */
public final class LockResponses {
    private LockResponses() {}

    public static LockInfo lock(HttpTransport.Reply reply) throws IOException {
        EntryReader entry = new EntryReader();
        Responses.object(reply, entry);
        return entry.asLock();
    }

    public static LockPage page(HttpTransport.Reply reply) throws IOException {
        List<LockInfo> items = new ArrayList<>();
        @Nullable String[] cursor = new String[1];
        Responses.object(reply, (field, json) -> {
            switch (field) {
                case "items" ->
                    items.addAll(Responses.array(json, item -> entry(item).asLock()));
                case "cursor" -> cursor[0] = json.getValueAsString();
                default -> json.skipChildren();
            }
        });
        return new LockPage(items, cursor[0]);
    }

    private static EntryReader entry(JsonParser json) throws IOException {
        EntryReader entry = new EntryReader();
        Responses.object(json, entry);
        return entry;
    }

    /** Collects the fields of a holder or a waiter. */
    private static final class EntryReader implements Responses.FieldReader {
        private final NumberFields numbers = new NumberFields();
        private @Nullable String name;
        private String value = "";
        private List<LockInfo.QueueEntry> queue = List.of();
        private boolean queueIsLonger;

        @Override
        public void read(String field, JsonParser json) throws IOException {
            switch (field) {
                case "name" -> name = json.getText();
                case "value" -> value = json.getText();
                case "queue" ->
                    queue = Responses.array(json, item -> entry(item).asWaiter());
                case "queueIsLonger" -> queueIsLonger = json.getBooleanValue();
                default -> numbers.read(field, json);
            }
        }

        LockInfo asLock() throws IOException {
            if (name == null) {
                throw new IOException("the response is missing the field \"name\"");
            }
            Holder holder = new Holder(name, numbers.need("fence"), value, time("ttlMillis"), time("remainingMillis"));
            return new LockInfo(holder, queue, queueIsLonger);
        }

        LockInfo.QueueEntry asWaiter() throws IOException {
            return new LockInfo.QueueEntry(numbers.need("lease"), value, time("ttlMillis"), time("remainingMillis"));
        }

        private Duration time(String field) throws IOException {
            return Duration.ofMillis(numbers.need(field));
        }
    }
}
