package io.balsa.cli.keys;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.balsa.cli.support.TextFile;
import io.balsa.client.Key;
import io.balsa.client.Txn;
import io.balsa.client.TxnCondition;
import io.balsa.client.TxnOperation;
import io.balsa.json.SyntaxErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a transaction as {@code POST /v1/txn} takes it. What is wrong with it is an IllegalArgumentException that names the line. Used
 * once, by one thread.
 */
final class TxnFile {
    private static final String SHAPE = "a transaction is like"
            + " {\"if\":[{\"key\":\"a\",\"modRevision\":57}],\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"x\"}}],\"else\":[]}";
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private static final List<String> COMPARED = List.of("exists", "modRevision", "createRevision", "version", "value");
    private static final List<String> CONDITION =
            List.of("key", "exists", "modRevision", "createRevision", "version", "value", "encoding");

    /** What an operation does, which decides how its result is shown. */
    enum Kind {
        PUT("put", "key value encoding lease"),
        DELETE("delete", "key"),
        GET("get", "key"),
        INCR("incr", "key by");

        final String text;
        private final String members;

        Kind(String text, String members) {
            this.text = text;
            this.members = members;
        }

        List<String> members() {
            return List.of(members.split(" ", -1));
        }

        static Kind named(String text) {
            for (Kind kind : values()) {
                if (kind.text.equals(text)) {
                    return kind;
                }
            }
            throw new IllegalArgumentException(TxnMembers.unknown(
                    text, Stream.of(values()).map(kind -> kind.text).toList()));
        }
    }

    /** One operation, as far as its result needs it. */
    record Step(Kind kind, String key) {}

    private final List<TxnCondition> conditions = new ArrayList<>();
    private final List<TxnOperation> thenOperations = new ArrayList<>();
    private final List<TxnOperation> elseOperations = new ArrayList<>();
    final List<Step> thenSteps = new ArrayList<>();
    final List<Step> elseSteps = new ArrayList<>();

    /** Read already, and not yet understood: a mistake is in there. */
    private @Nullable TxnMembers members;

    private TxnFile() {}

    /** @param name of the file, for messages */
    static TxnFile read(byte[] bytes, String name) throws IOException {
        String text = TextFile.decode(bytes, name);
        if (text.isBlank()) {
            throw new IllegalArgumentException(name + " is empty; " + SHAPE);
        }
        TxnFile file = new TxnFile();
        try (JsonParser json = JSON.createParser(text)) {
            try {
                file.document(json);
            } catch (JsonProcessingException notJson) {
                // An exceeded limit has no location.
                int line = Objects.requireNonNullElse(notJson.getLocation(), json.currentLocation())
                        .getLineNr();
                throw new IllegalArgumentException(
                        name + ": line " + line + ": " + SyntaxErrors.describe(notJson), notJson);
            } catch (IllegalArgumentException wrong) {
                int line = file.members == null ? json.currentTokenLocation().getLineNr() : file.members.line();
                throw new IllegalArgumentException(name + ": line " + line + ": " + wrong.getMessage(), wrong);
            }
        }
        return file;
    }

    Txn toTxn() {
        return Txn.when(conditions.toArray(TxnCondition[]::new))
                .then(thenOperations.toArray(TxnOperation[]::new))
                .otherwise(elseOperations.toArray(TxnOperation[]::new));
    }

    private void document(JsonParser json) throws IOException {
        if (json.nextToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException(SHAPE);
        }
        boolean isComplete = false;
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String member = json.currentName();
            isComplete |= !member.equals("if");
            switch (member) {
                case "if", "then", "else" -> list(member, json);
                default ->
                    throw new IllegalArgumentException(TxnMembers.unknown(member, List.of("if", "then", "else")));
            }
        }
        if (!isComplete) {
            throw new IllegalArgumentException("neither 'then' nor 'else' is there; " + SHAPE);
        }
        if (json.nextToken() != null) {
            throw new IllegalArgumentException("something follows behind the transaction");
        }
    }

    private void list(String member, JsonParser json) throws IOException {
        if (json.nextToken() != JsonToken.START_ARRAY) {
            throw new IllegalArgumentException("'" + member + "' is a list: [ ]");
        }
        while (json.nextToken() != JsonToken.END_ARRAY) {
            switch (member) {
                case "if" -> conditions.add(condition(json));
                case "then" -> operation(json, thenOperations, thenSteps);
                default -> operation(json, elseOperations, elseSteps);
            }
        }
    }

    private TxnCondition condition(JsonParser json) throws IOException {
        TxnMembers read = TxnMembers.read(json, "a condition", CONDITION);
        members = read;
        Key key = Key.of(read.text("key"));
        TxnCondition condition = switch (read.only(COMPARED)) {
            case "exists" -> read.flag("exists") ? Txn.present(key) : Txn.absent(key);
            case "modRevision" -> Txn.modRevision(key, read.number("modRevision"));
            case "createRevision" -> Txn.createRevision(key, read.number("createRevision"));
            case "version" -> Txn.version(key, read.number("version"));
            default -> Txn.value(key, read.value());
        };
        read.end();
        members = null;
        return condition;
    }

    private void operation(JsonParser json, List<TxnOperation> operations, List<Step> steps) throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT || json.nextToken() != JsonToken.FIELD_NAME) {
            throw new IllegalArgumentException("an operation is like {\"put\":{\"key\":\"a\",\"value\":\"x\"}}");
        }
        Kind kind = Kind.named(json.currentName());
        json.nextToken();
        TxnMembers read = TxnMembers.read(json, "'" + kind.text + "'", kind.members());
        members = read;
        String text = read.text("key");
        Key key = Key.of(text);
        operations.add(
                switch (kind) {
                    case PUT ->
                        read.has("lease")
                                ? Txn.put(key, read.value(), read.number("lease"))
                                : Txn.put(key, read.value());
                    case DELETE -> Txn.delete(key);
                    case GET -> Txn.get(key);
                    case INCR -> Txn.increment(key, read.has("by") ? read.number("by") : 1);
                });
        steps.add(new Step(kind, text));
        members = null;
        if (json.nextToken() != JsonToken.END_OBJECT) {
            throw new IllegalArgumentException("an operation does one thing; write the next one in braces of its own");
        }
    }
}
