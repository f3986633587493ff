package io.balsa.port.http.txn;

import io.balsa.base.json.InvalidJsonException;
import io.balsa.base.json.JsonFields;
import io.balsa.base.json.SyntaxErrors;
import io.balsa.base.text.Durations;
import io.balsa.kv.Command;
import io.balsa.kv.DuplicateKeyException;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Parses and validates a transaction document. */
public final class TxnParser {
    /** An example of a valid transaction, shown in error messages. */
    public static final String EXAMPLE =
            "{\"if\":[{\"key\":\"a\",\"exists\":true}],\"then\":[{\"delete\":{\"key\":\"a\"}}]}";

    private static final List<String> COMPARISONS =
            List.of("modRevision", "createRevision", "version", "value", "exists", "count");
    private static final List<String> CONDITION_FIELDS = List.of(
            "key",
            "modRevision",
            "createRevision",
            "version",
            "value",
            "exists",
            "encoding",
            "prefix",
            "compare",
            "keyEncoding",
            "count",
            "lock",
            "fence");
    private static final List<String> OPERATIONS = List.of("put", "delete", "get", "incr", "list", "append", "unlock");

    private final JsonParser json;
    private final int valueBytesMax;
    private final Set<Key> writtenInBranch = new HashSet<>();
    private final List<TxnOperation.Append> appendsInBranch = new ArrayList<>();
    private boolean hasUnlockInBranch;

    private TxnParser(JsonParser json, int valueBytesMax) {
        this.json = json;
        this.valueBytesMax = valueBytesMax;
    }

    /** Parses the entire input of {@code json} as one transaction. */
    public static Command.Txn parse(JsonParser json, int valueBytesMax) throws InvalidJsonException {
        try {
            return new TxnParser(json, valueBytesMax).document();
        } catch (JacksonException error) {
            // Jackson gives no location when one of its own limits is exceeded.
            var location = Objects.requireNonNullElse(error.getLocation(), json.currentLocation());
            throw new InvalidJsonException(location.getLineNr(), "invalid JSON: " + SyntaxErrors.describe(error));
        }
    }

    private Command.Txn document() throws InvalidJsonException {
        if (json.nextToken() != JsonToken.START_OBJECT) {
            throw invalid("expected a JSON object such as " + EXAMPLE);
        }
        List<TxnCondition> conditions = List.of();
        List<TxnOperation> then = List.of();
        List<TxnOperation> otherwise = List.of();
        Set<String> seen = new HashSet<>();
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = json.currentName();
            if (!seen.add(name)) {
                throw invalid("duplicate field '" + name + "'");
            }
            writtenInBranch.clear();
            appendsInBranch.clear();
            hasUnlockInBranch = false;
            switch (name) {
                case "if" -> conditions = entries(name, this::condition);
                case "then" -> then = entries(name, this::operation);
                case "else" -> otherwise = entries(name, this::operation);
                default -> throw invalid(JsonFields.unknown("field", name, List.of("if", "then", "else")));
            }
        }
        if (!seen.contains("then") && !seen.contains("else")) {
            throw invalid("a transaction requires 'then' or 'else', for example " + EXAMPLE);
        }
        if (json.nextToken() != null) {
            throw invalid("unexpected content after the transaction");
        }
        try {
            return new Command.Txn(conditions, then, otherwise);
        } catch (DuplicateKeyException duplicate) {
            throw invalid(String.valueOf(duplicate.getMessage()));
        }
    }

    /** Reads the array element that starts at the current token. */
    private interface EntryReader<T> {
        T read(String position) throws InvalidJsonException;
    }

    private <T> List<T> entries(String name, EntryReader<T> reader) throws InvalidJsonException {
        if (json.nextToken() == JsonToken.VALUE_NULL) {
            return List.of(); // Go encodes an empty slice this way.
        }
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw invalid("'" + name + "' must be an array");
        }
        List<T> entries = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (entries.size() == Command.Txn.ENTRIES_MAX) {
                String message = "'" + name + "' can have at most " + Command.Txn.ENTRIES_MAX + " entries";
                throw new InvalidJsonException(line(), message, Command.Txn.ENTRIES_MAX, -1);
            }
            entries.add(reader.read(name + "[" + entries.size() + "]"));
        }
        return entries;
    }

    private TxnCondition condition(String position) throws InvalidJsonException {
        JsonFields fields = new JsonFields(json, position, CONDITION_FIELDS);
        if (fields.has("encoding") && !fields.has("value")) {
            throw fields.invalid("'encoding' is allowed only with 'value'");
        }
        if (fields.has("lock")) {
            return onLock(fields);
        }
        if (fields.has("fence")) {
            throw fields.invalid("'fence' is allowed only with 'lock'");
        }
        List<String> given = new ArrayList<>(COMPARISONS);
        given.removeIf(name -> !fields.has(name) || (name.equals("value") && fields.has("count")));
        if (given.isEmpty()) {
            throw fields.invalid("a condition requires one of: " + String.join(", ", COMPARISONS));
        }
        if (given.size() > 1) {
            throw fields.invalid("'" + given.getFirst() + "' and '" + given.get(1) + "' must be separate conditions");
        }
        String name = given.getFirst();
        TxnCondition.Relation relation = relation(fields);
        if (name.equals("count")) {
            return new TxnCondition.CompareCount(
                    prefix(fields),
                    relation,
                    notNegative(fields, name, ""),
                    fields.has("value") ? value(fields) : null);
        }
        if (fields.has("prefix") || relation != TxnCondition.Relation.EQUAL) {
            return comparison(fields, name, relation);
        }
        return switch (name) {
            case "modRevision" -> fieldIs(fields, name, TxnCondition.Field.MOD_REVISION);
            case "createRevision" -> fieldIs(fields, name, TxnCondition.Field.CREATE_REVISION);
            case "version" -> fieldIs(fields, name, TxnCondition.Field.VERSION);
            case "value" -> new TxnCondition.ValueIs(key(fields), value(fields));
            default -> new TxnCondition.Exists(key(fields), fields.flag(name));
        };
    }

    private TxnCondition onLock(JsonFields fields) throws InvalidJsonException {
        for (String other : CONDITION_FIELDS) {
            if (fields.has(other)
                    && !List.of("lock", "fence", "value", "encoding").contains(other)) {
                throw fields.invalid("'lock' and '" + other + "' cannot be combined");
            }
        }
        if (!fields.has("fence") && !fields.has("value")) {
            throw fields.invalid("a condition on a lock requires 'fence', which is 0 for a free lock, or 'value'");
        }
        Key name = lockName(fields);
        long fence = fields.has("fence") ? notNegative(fields, "fence", "; use 0 for a free lock") : 0;
        return fields.has("value")
                ? new TxnCondition.QueueValuesAre(name, fence, value(fields))
                : new TxnCondition.HolderIs(name, fence);
    }

    private static Key lockName(JsonFields fields) throws InvalidJsonException {
        byte[] name = fields.text("lock");
        if (name.length == 0) {
            throw fields.invalid("the lock name is empty");
        }
        fields.checkSize("the lock name", name.length, LeaseCommand.LOCK_BYTES_MAX);
        return Key.of(name);
    }

    private static TxnCondition.Relation relation(JsonFields fields) throws InvalidJsonException {
        if (!fields.has("compare")) {
            return TxnCondition.Relation.EQUAL;
        }
        if (fields.has("exists")) {
            throw fields.invalid("'compare' cannot be combined with 'exists'");
        }
        return switch (new String(fields.text("compare"), StandardCharsets.UTF_8)) {
            case "=" -> TxnCondition.Relation.EQUAL;
            case "!=" -> TxnCondition.Relation.NOT_EQUAL;
            case "<" -> TxnCondition.Relation.LESS;
            case ">" -> TxnCondition.Relation.GREATER;
            default -> throw fields.invalid("'compare' must be \"=\", \"!=\", \"<\" or \">\"");
        };
    }

    private TxnCondition comparison(JsonFields fields, String name, TxnCondition.Relation relation)
            throws InvalidJsonException {
        KeyRange range = fields.has("prefix") ? prefix(fields) : KeyRange.of(key(fields));
        return switch (name) {
            case "modRevision" ->
                new TxnCondition.CompareNumber(
                        range, TxnCondition.Target.MOD_REVISION, relation, operand(fields, name));
            case "createRevision" ->
                new TxnCondition.CompareNumber(
                        range, TxnCondition.Target.CREATE_REVISION, relation, operand(fields, name));
            case "version" ->
                new TxnCondition.CompareNumber(range, TxnCondition.Target.VERSION, relation, operand(fields, name));
            case "value" -> new TxnCondition.CompareValue(range, relation, value(fields));
            default ->
                new TxnCondition.CompareNumber(
                        range,
                        TxnCondition.Target.VERSION,
                        fields.flag(name) ? TxnCondition.Relation.GREATER : TxnCondition.Relation.EQUAL,
                        0);
        };
    }

    private static TxnCondition fieldIs(JsonFields fields, String name, TxnCondition.Field field)
            throws InvalidJsonException {
        long expected = operand(fields, name);
        return new TxnCondition.FieldIs(key(fields), field, expected);
    }

    private static long operand(JsonFields fields, String name) throws InvalidJsonException {
        return notNegative(fields, name, "; use 0 for a key that does not exist");
    }

    private static long notNegative(JsonFields fields, String name, String hint) throws InvalidJsonException {
        long number = fields.number(name);
        if (number < 0) {
            throw fields.invalid("'" + name + "' must not be negative" + hint);
        }
        return number;
    }

    private TxnOperation operation(String position) throws InvalidJsonException {
        if (json.currentToken() != JsonToken.START_OBJECT || json.nextToken() != JsonToken.PROPERTY_NAME) {
            throw invalid(position + ": expected an operation such as {\"get\":{\"key\":\"a\"}}");
        }
        String name = json.currentName();
        List<String> allowed = switch (name) {
            case "put" -> List.of("key", "value", "encoding", "lease", "keepLease", "keyEncoding");
            case "delete" -> List.of("key", "prefix", "keyEncoding");
            case "get" -> List.of("key", "keyEncoding");
            case "list" -> List.of("prefix", "limit");
            case "incr" -> List.of("key", "by", "keyEncoding");
            case "append" -> List.of("prefix", "value", "encoding", "lease", "ttl", "grant");
            case "unlock" -> List.of("lock", "fence");
            default -> throw invalid(position + ": " + JsonFields.unknown("operation", name, OPERATIONS));
        };
        json.nextToken();
        JsonFields fields = new JsonFields(json, position, allowed);
        TxnOperation operation = switch (name) {
            case "append" -> append(fields);
            case "unlock" -> unlock(fields);
            default -> name.equals("list") || fields.has("prefix") ? ofPrefix(name, fields) : ofKey(name, fields);
        };
        if (json.nextToken() != JsonToken.END_OBJECT) {
            throw invalid(position + ": each operation must be a separate array element");
        }
        return operation;
    }

    private TxnOperation append(JsonFields fields) throws InvalidJsonException {
        byte[] prefix = prefix(fields).start();
        fields.checkSize("the append prefix", prefix.length, Command.Append.PREFIX_BYTES_MAX);
        if (Stream.of("lease", "ttl", "grant").filter(fields::has).count() > 1) {
            throw fields.invalid("'lease', 'ttl' and 'grant' cannot be combined");
        }
        boolean isGranted = fields.has("grant");
        long ttlMillis = isGranted || fields.has("ttl") ? ttlMillis(fields, isGranted ? "grant" : "ttl") : 0;
        TxnOperation.Append append = new TxnOperation.Append(
                new Command.Append(Key.of(prefix), value(fields)), lease(fields), ttlMillis, isGranted);
        for (TxnOperation.Append earlier : appendsInBranch) {
            if (earlier.append().prefix().equals(append.append().prefix())) {
                throw fields.invalid(
                        "a branch can append to a prefix only once, because the key ends with the revision");
            }
            if (earlier.ttlMillis() != 0 && ttlMillis != 0) {
                throw fields.invalid("only one append of a branch can have 'ttl' or 'grant'; use 'lease' for several");
            }
        }
        appendsInBranch.add(append);
        return append;
    }

    private TxnOperation unlock(JsonFields fields) throws InvalidJsonException {
        if (hasUnlockInBranch) {
            throw fields.invalid("a branch can release only one lock");
        }
        hasUnlockInBranch = true;
        return new TxnOperation.Unlock(lockName(fields), notNegative(fields, "fence", ""));
    }

    private static long ttlMillis(JsonFields fields, String name) throws InvalidJsonException {
        long millis = Durations.parseMillis(new String(fields.text(name), StandardCharsets.UTF_8));
        if (millis < LeaseCommand.TTL_MILLIS_MIN || millis > LeaseCommand.TTL_MILLIS_MAX) {
            throw fields.invalid("'" + name + "' must be a duration from 1s to 365d, such as 30s");
        }
        return millis;
    }

    private TxnOperation ofPrefix(String name, JsonFields fields) throws InvalidJsonException {
        if (name.equals("delete")) {
            KeyRange range = prefix(fields);
            if (appendsInBranch.stream()
                    .anyMatch(earlier -> range.contains(earlier.append().keyAt(0)))) {
                throw fields.invalid("this would delete the key that the branch appends; delete the prefix first");
            }
            return new TxnOperation.DeleteRange(range, false);
        }
        long limit = fields.has("limit") ? fields.number("limit") : 0;
        if (fields.has("limit") && (limit < 1 || limit > Integer.MAX_VALUE)) {
            throw fields.invalid("'limit' must be a positive 32-bit integer");
        }
        return new TxnOperation.GetRange(new RangeRead(prefix(fields), limit, RangeRead.Content.VALUES));
    }

    private TxnOperation ofKey(String name, JsonFields fields) throws InvalidJsonException {
        Key key = key(fields);
        if (!name.equals("get") && !writtenInBranch.add(key)) {
            throw fields.invalid("the key '" + key + "' is written twice; a branch can write each key only once");
        }
        return switch (name) {
            case "put" -> put(key, fields);
            case "delete" -> new TxnOperation.Delete(key);
            case "get" -> new TxnOperation.Get(key);
            default -> new TxnOperation.Increment(key, fields.has("by") ? fields.number("by") : 1);
        };
    }

    private TxnOperation put(Key key, JsonFields fields) throws InvalidJsonException {
        if (!fields.has("keepLease") || !fields.flag("keepLease")) {
            return new TxnOperation.Put(key, value(fields), lease(fields));
        }
        if (fields.has("lease")) {
            throw fields.invalid("'keepLease' and 'lease' cannot be combined");
        }
        // The response takes the key's version from its previous state.
        return new TxnOperation.Update(key, value(fields), null, /* returnPrevious= */ true);
    }

    private static KeyRange prefix(JsonFields fields) throws InvalidJsonException {
        byte[] prefix = fields.text("prefix");
        if (fields.has("key")) {
            throw fields.invalid("'key' and 'prefix' cannot be combined");
        }
        if (fields.has("keyEncoding")) {
            throw fields.invalid("'keyEncoding' is allowed only with 'key'");
        }
        if (prefix.length == 0) {
            throw fields.invalid("the prefix is empty");
        }
        fields.checkSize("the prefix", prefix.length, Key.BYTES_MAX);
        return KeyRange.ofPrefix(prefix);
    }

    private static Key key(JsonFields fields) throws InvalidJsonException {
        byte[] key = decoded(fields, "key", "keyEncoding");
        if (key.length == 0) {
            throw fields.invalid("the key is empty");
        }
        fields.checkSize("the key", key.length, Key.BYTES_MAX);
        return Key.of(key);
    }

    private ByteBuffer value(JsonFields fields) throws InvalidJsonException {
        byte[] value = decoded(fields, "value", "encoding");
        fields.checkSize("the value", value.length, valueBytesMax);
        return ByteBuffer.wrap(value);
    }

    private static byte[] decoded(JsonFields fields, String name, String encodingName) throws InvalidJsonException {
        String encoding =
                fields.has(encodingName) ? new String(fields.text(encodingName), StandardCharsets.UTF_8) : "utf8";
        try {
            return switch (encoding) {
                case "utf8" -> fields.text(name);
                case "base64" -> Base64.getDecoder().decode(fields.text(name));
                default -> throw fields.invalid("'" + encodingName + "' must be \"utf8\" or \"base64\"");
            };
        } catch (IllegalArgumentException malformed) {
            throw fields.invalid("'" + name + "' is not valid base64: " + malformed.getMessage());
        }
    }

    private static long lease(JsonFields fields) throws InvalidJsonException {
        if (!fields.has("lease")) {
            return 0;
        }
        long lease = fields.number("lease");
        if (lease <= 0) {
            throw fields.invalid("'lease' must be a lease ID, which is a positive integer");
        }
        return lease;
    }

    private InvalidJsonException invalid(String message) {
        return new InvalidJsonException(line(), message);
    }

    private int line() {
        return json.currentTokenLocation().getLineNr();
    }
}
