package io.balsa.client.internal.protocol;

import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Collects the integer fields of a JSON object and skips the others. */
public final class NumberFields implements Responses.FieldReader {
    private final Map<String, Long> byName = new HashMap<>();

    public static NumberFields of(HttpTransport.Reply reply) throws IOException {
        NumberFields numbers = new NumberFields();
        Responses.object(reply, numbers);
        return numbers;
    }

    @Override
    public void read(String name, JsonParser json) throws IOException {
        if (json.currentToken() == JsonToken.VALUE_NUMBER_INT) {
            byName.put(name, json.getLongValue());
        } else {
            json.skipChildren();
        }
    }

    public long need(String name) throws IOException {
        return Responses.need(name, byName.get(name));
    }

    public long orElse(String name, long absent) {
        return byName.getOrDefault(name, absent);
    }
}
