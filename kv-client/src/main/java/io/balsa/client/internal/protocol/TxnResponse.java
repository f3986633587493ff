package io.balsa.client.internal.protocol;

import io.balsa.client.AppendResult;
import io.balsa.client.KeyValue;
import io.balsa.client.PutResult;
import io.balsa.client.TxnList;
import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Parses a transaction response in two passes, because the types of the results depend on the field {@code succeeded},
 * which may follow them.
 */
public final class TxnResponse implements Responses.FieldReader {
    private final NumberFields numbers = new NumberFields();
    private @Nullable Boolean succeeded;

    private TxnResponse() {}

    /** Creates a call's result from the executed branch, which has one result for each operation. */
    public interface Factory<T> {
        T create(boolean succeeded, long revision, List<TxnStep> operations, List<Object> results);
    }

    public static <T> T read(HttpTransport.Reply reply, TxnRequest txn, Factory<T> factory) throws IOException {
        TxnResponse head = new TxnResponse();
        Responses.object(reply, head);
        boolean succeeded = Responses.need("succeeded", head.succeeded);
        List<TxnStep> operations = succeeded ? txn.then() : txn.otherwise();
        List<Object> results = results(reply, operations);
        if (results.size() != operations.size()) {
            throw new IOException(
                    "the response has " + results.size() + " results for " + operations.size() + " operations");
        }
        return factory.create(succeeded, head.numbers.need("revision"), operations, results);
    }

    /** Returns the body, unless it is something other than a transaction's response, such as a proxy's page. */
    public static byte[] body(HttpTransport.Reply reply) throws IOException {
        TxnResponse head = new TxnResponse();
        Responses.object(reply, head);
        var _ = Responses.need("succeeded", head.succeeded);
        return reply.body();
    }

    @Override
    public void read(String name, JsonParser json) throws IOException {
        if (name.equals("succeeded")) {
            succeeded = json.getBooleanValue();
        } else {
            numbers.read(name, json);
        }
    }

    private static List<Object> results(HttpTransport.Reply reply, List<TxnStep> operations) throws IOException {
        Iterator<TxnStep> next = operations.iterator();
        List<Object> results = new ArrayList<>();
        Responses.object(reply, (name, json) -> {
            if (name.equals("results")) {
                results.addAll(Responses.array(json, item -> result(item, next)));
            } else {
                json.skipChildren();
            }
        });
        return results;
    }

    private static Object result(JsonParser json, Iterator<TxnStep> next) throws IOException {
        if (!next.hasNext()) {
            throw new IOException("the response has more results than there were operations");
        }
        TxnStep operation = next.next();
        if (operation.kind == TxnStep.Kind.GET) {
            return json.currentToken() == JsonToken.VALUE_NULL
                    ? Optional.empty()
                    : Optional.of(Responses.keyValue(json));
        }
        if (operation.kind == TxnStep.Kind.APPEND) {
            KeyValue created = Responses.keyValue(json);
            return new AppendResult(created.key(), created.modRevision());
        }
        NumberFields numbers = new NumberFields();
        if (operation.kind == TxnStep.Kind.LIST) {
            List<KeyValue> items = new ArrayList<>();
            Responses.object(json, (name, field) -> {
                if (name.equals("items")) {
                    items.addAll(Responses.array(field, Responses::keyValue));
                } else {
                    numbers.read(name, field);
                }
            });
            return new TxnList(items, numbers.need("count"));
        }
        Responses.object(json, numbers);
        return switch (operation.kind) {
            case PUT ->
                new PutResult(
                        numbers.need("version") == 1,
                        numbers.need("version"),
                        numbers.need("createRevision"),
                        numbers.need("modRevision"));
            case DELETE, UNLOCK -> numbers.need("deleted") > 0;
            case DELETE_PREFIX -> numbers.need("deleted");
            default -> numbers.need("value");
        };
    }
}
