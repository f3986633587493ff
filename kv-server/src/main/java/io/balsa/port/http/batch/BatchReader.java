package io.balsa.port.http.batch;

import io.balsa.base.json.SyntaxErrors;
import io.balsa.port.http.server.JsonText;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.support.Problems;
import java.io.CharConversionException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Parses the JSON of a batch. A structural error rejects the entire batch with {@link Refused}. An operation that is
 * well-formed but not allowed fails alone; see {@link BatchOperationBuilder}.
 */
final class BatchReader {
    private final JsonParser json;
    private final ByteBuffer body;
    private final BatchOperationBuilder builder;

    private BatchReader(Arrival arrival, JsonParser json, ByteBuffer body) {
        this.json = json;
        this.body = body;
        this.builder = new BatchOperationBuilder(arrival);
    }

    static List<BatchOperation> read(Arrival arrival, ByteBuffer body) {
        try (JsonParser json = JsonText.parser(body)) {
            return new BatchReader(arrival, json, body).document();
        } catch (JacksonException notJson) {
            throw bad("the body is not valid JSON: " + SyntaxErrors.describe(notJson));
        } catch (CharConversionException notText) {
            throw bad("the body is not valid UTF-8");
        }
    }

    private List<BatchOperation> document() {
        if (json.nextToken() != JsonToken.START_OBJECT) {
            throw bad("the body must be a JSON object such as {\"operations\":[{\"op\":\"get\",\"key\":\"a\"}]}");
        }
        List<BatchOperation> operations = null;
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            if (!json.currentName().equals("operations")) {
                throw bad(
                        "unknown field '" + Problems.truncated(json.currentName()) + "'; supported fields: operations");
            }
            if (operations != null) {
                throw bad("duplicate field 'operations'");
            }
            operations = operations();
        }
        if (operations == null) {
            throw bad("missing field 'operations'");
        }
        if (json.nextToken() != null) {
            throw bad("unexpected content after the batch");
        }
        return operations;
    }

    private List<BatchOperation> operations() {
        if (json.nextToken() != JsonToken.START_ARRAY) {
            throw bad("'operations' must be an array");
        }
        List<BatchOperation> operations = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (operations.size() == BatchService.OPERATIONS_MAX) {
                throw new Refused(Problems.tooManyOperations(BatchService.OPERATIONS_MAX));
            }
            String error = operation();
            if (error != null) {
                throw bad("operations[" + operations.size() + "]: " + error);
            }
            operations.add(builder.toOperation());
        }
        return operations;
    }

    /** Reads one operation into the builder. Returns a message for a structural error, otherwise null. */
    private @Nullable String operation() {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            return "an operation must be an object";
        }
        builder.clear();
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = json.currentName();
            Member member = Member.named(name);
            if (member == null) {
                return "unknown field '" + Problems.truncated(name) + "'";
            }
            if (!builder.markSeen(member)) {
                return "duplicate field '" + name + "'";
            }
            json.nextToken();
            String error = member == Member.TXN ? transaction() : builder.read(member, json);
            if (error != null) {
                return "'" + name + "' " + error;
            }
        }
        return builder.structuralError();
    }

    /** Passes a transaction on as text, so that it fails alone if it is invalid. */
    private @Nullable String transaction() {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            return "must be an object";
        }
        int from = (int) json.currentTokenLocation().getByteOffset();
        json.skipChildren();
        int to = (int) json.currentTokenLocation().getByteOffset() + 1;
        return builder.read(Member.TXN, body.slice(body.position() + from, to - from));
    }

    private static Refused bad(String detail) {
        return new Refused(Problem.badRequest(detail));
    }
}
