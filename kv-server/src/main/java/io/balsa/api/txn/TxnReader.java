package io.balsa.api.txn;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.balsa.api.batch.BatchReader;
import io.balsa.api.support.Problems;
import io.balsa.http.Problem;
import io.balsa.http.Refused;
import io.balsa.json.SyntaxErrors;
import io.balsa.kv.Command;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the JSON of a transaction. Whatever is wrong with it refuses the whole, and the answer says where: {@link Refused}. */
final class TxnReader {
    private static final String LIKE =
            "{\"if\":[{\"key\":\"a\",\"exists\":true}],\"then\":[{\"delete\":{\"key\":\"a\"}}]}";

    private final JsonParser json;
    private @Nullable List<TxnCondition> conditions;
    private @Nullable List<TxnOperation> then;
    private @Nullable List<TxnOperation> otherwise;
    private long valueBytes;

    private TxnReader(JsonParser json) {
        this.json = json;
    }

    static Command.Txn read(ByteBuffer body) {
        try (JsonParser json = BatchReader.parser(body)) {
            return new TxnReader(json).document();
        } catch (JsonProcessingException notJson) {
            throw bad("the body is not JSON: " + SyntaxErrors.describe(notJson));
        } catch (CharConversionException notText) {
            throw bad("the body is not UTF-8");
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private Command.Txn document() throws IOException {
        if (json.nextToken() != JsonToken.START_OBJECT) {
            throw bad("the body is like " + LIKE);
        }
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            switch (name) {
                case "if" -> conditions = entries(name, conditions, this::condition);
                case "then" -> then = entries(name, then, this::operation);
                case "else" -> otherwise = entries(name, otherwise, this::operation);
                default ->
                    throw bad("the member '" + Problems.shown(name) + "' is not known; known are: if, then, else");
            }
        }
        if (json.nextToken() != null) {
            throw bad("something follows behind the transaction");
        }
        if (then == null && otherwise == null) {
            throw bad("a transaction has 'then' or 'else'; the body is like " + LIKE);
        }
        try {
            return new Command.Txn(orNone(conditions), orNone(then), orNone(otherwise));
        } catch (IllegalArgumentException writtenTwice) {
            throw bad(String.valueOf(writtenTwice.getMessage()));
        }
    }

    private static <T> List<T> orNone(@Nullable List<T> list) {
        return list == null ? List.of() : list;
    }

    /** Reads one element of a list; the parser stands on it. */
    private interface Entry<T> {
        T read(String place) throws IOException;
    }

    private <T> List<T> entries(String name, @Nullable List<T> before, Entry<T> entry) throws IOException {
        if (before != null) {
            throw bad("the member '" + name + "' is there twice");
        }
        if (json.nextToken() != JsonToken.START_ARRAY) {
            throw bad("'" + name + "' is an array");
        }
        List<T> entries = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (entries.size() == Command.Txn.ENTRIES_MAX) {
                throw new Refused(Problems.tooManyEntries(name, Command.Txn.ENTRIES_MAX));
            }
            entries.add(entry.read(name + "[" + entries.size() + "]"));
        }
        return entries;
    }

    private TxnCondition condition(String place) throws IOException {
        JsonFields members = JsonFields.read(json, place);
        TxnCondition condition = switch (members.only("modRevision", "createRevision", "version", "value", "exists")) {
            case "modRevision" -> number(members, "modRevision", TxnCondition.Field.MOD_REVISION);
            case "createRevision" -> number(members, "createRevision", TxnCondition.Field.CREATE_REVISION);
            case "version" -> number(members, "version", TxnCondition.Field.VERSION);
            case "value" -> new TxnCondition.ValueIs(members.key(), value(members));
            default -> new TxnCondition.Exists(members.key(), members.flag("exists"));
        };
        members.checkAllRead();
        return condition;
    }

    private static TxnCondition number(JsonFields members, String name, TxnCondition.Field field) {
        long expected = members.number(name);
        if (expected < 0) {
            throw members.bad("'" + name + "' is 0 (there is no such key) or more");
        }
        return new TxnCondition.FieldIs(members.key(), field, expected);
    }

    private TxnOperation operation(String place) throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT || json.nextToken() != JsonToken.FIELD_NAME) {
            throw bad(place + ": an operation is like {\"get\":{\"key\":\"a\"}}");
        }
        String name = json.currentName();
        json.nextToken();
        JsonFields members = JsonFields.read(json, place);
        TxnOperation operation = switch (name) {
            case "put" -> new TxnOperation.Put(members.key(), value(members), lease(members));
            case "delete" -> new TxnOperation.Delete(members.key());
            case "get" -> new TxnOperation.Get(members.key());
            case "incr" -> new TxnOperation.Increment(members.key(), members.has("by") ? members.number("by") : 1);
            default ->
                throw members.bad("'" + Problems.shown(name) + "' is not known; known are: put, delete, get, incr");
        };
        members.checkAllRead();
        if (json.nextToken() != JsonToken.END_OBJECT) {
            throw members.bad("an entry is one operation; make an entry of each");
        }
        return operation;
    }

    /** A body in UTF-16 may be shorter than its values, which together must fit into a command. */
    private ByteBuffer value(JsonFields members) {
        ByteBuffer value = members.value();
        valueBytes += value.remaining();
        if (valueBytes > TxnService.BYTES_MAX) {
            throw new Refused(Problem.tooLarge("a transaction", TxnService.BYTES_MAX, valueBytes));
        }
        return value;
    }

    private static long lease(JsonFields members) {
        if (!members.has("lease")) {
            return 0;
        }
        long lease = members.number("lease");
        if (lease <= 0) {
            throw members.bad("'lease' is the number of a lease");
        }
        return lease;
    }

    private static Refused bad(String detail) {
        return new Refused(Problem.badRequest(detail));
    }
}
