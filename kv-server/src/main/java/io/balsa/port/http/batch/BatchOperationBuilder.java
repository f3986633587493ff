package io.balsa.port.http.batch;

import io.balsa.client.internal.support.Utf8;
import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Precondition;
import io.balsa.kv.WriteId;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.port.http.keys.AppendService;
import io.balsa.port.http.keys.KeyService;
import io.balsa.port.http.keys.KeyWrite;
import io.balsa.port.http.lease.Grant;
import io.balsa.port.http.lease.Renewal;
import io.balsa.port.http.lease.Revocation;
import io.balsa.port.http.lock.Acquisition;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.support.Conditions;
import io.balsa.port.http.support.FencingTokens;
import io.balsa.port.http.support.IdempotencyKeys;
import io.balsa.port.http.support.LeaseParameters;
import io.balsa.port.http.support.Write;
import io.balsa.port.http.support.WriteIds;
import io.balsa.port.http.txn.Transaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Builds a batch operation from JSON or binary fields in any order, and is reused for the next one. Encodes the JSON
 * parser's characters directly to bytes, without an intermediate String. Owned by one event loop.
 */
final class BatchOperationBuilder {
    private static final byte[] NOTHING = new byte[0];
    private static final String BINARY_CONDITION = "must be a modRevision (8 bytes), or empty for \"*\"";

    private final Arrival arrival;
    private final Set<Member> seen = EnumSet.noneOf(Member.class);
    private Op op = Op.GET;
    /** The key, prefix or lock name in UTF-8. Like the next two fields, it is null if the JSON text has an unpaired surrogate. */
    private byte @Nullable [] key = NOTHING;

    /** The value, or the text of a transaction. */
    private @Nullable ByteBuffer value;

    private byte @Nullable [] idempotencyKey = NOTHING;
    private @Nullable WriteId writeId;
    private @Nullable String ttl;
    private @Nullable String fence;
    private long lease;
    private boolean queues;
    private boolean base64;
    private @Nullable Precondition ifMatch;
    private @Nullable Precondition ifNoneMatch;
    /** Whether a condition specified a revision that is not positive. */
    private boolean impossibleRevision;

    BatchOperationBuilder(Arrival arrival) {
        this.arrival = arrival;
    }

    void clear() {
        seen.clear();
        ttl = null;
        fence = null;
        lease = 0;
        queues = false;
        writeId = null;
        base64 = false;
        ifMatch = null;
        ifNoneMatch = null;
        impossibleRevision = false;
    }

    /** Records that a member was read, and returns false if it is a duplicate. */
    boolean markSeen(Member member) {
        return seen.add(member);
    }

    /** Reads the parser's current value. Returns an error message ("must be …"), or null if the value is valid. */
    @Nullable
    String read(Member member, JsonParser json) {
        JsonToken token = json.currentToken();
        if (member == Member.IF_MATCH) {
            ifMatch = condition(json);
            return ifMatch == null ? "must be a modRevision (a number) or \"*\"" : null;
        }
        if (member == Member.IF_NONE_MATCH) {
            ifNoneMatch = condition(json);
            return ifNoneMatch == null ? "must be a modRevision (a number) or \"*\"" : null;
        }
        if (member == Member.LEASE) {
            boolean isNumber = token == JsonToken.VALUE_NUMBER_INT;
            lease = isNumber ? json.getLongValue() : 0;
            return lease > 0 ? null : "must be a lease id";
        }
        if (member == Member.QUEUE) {
            queues = token == JsonToken.VALUE_TRUE;
            return token.isBoolean() ? null : "must be true or false";
        }
        if (token != JsonToken.VALUE_STRING) {
            return "must be a string";
        }
        switch (member) {
            case KEY, PREFIX, NAME -> key = text(json);
            case VALUE -> {
                byte[] text = text(json);
                value = text == null ? null : ByteBuffer.wrap(text);
            }
            case IDEMPOTENCY_KEY -> idempotencyKey = text(json);
            case WRITE_ID -> {
                writeId = WriteIds.parse(json.getString());
                return writeId == null ? WriteIds.FORMAT : null;
            }
            case TTL -> ttl = json.getString();
            case FENCE -> fence = json.getString();
            case ENCODING -> {
                base64 = json.getString().equals("base64");
                return base64 || json.getString().equals("utf8") ? null : "must be \"utf8\" or \"base64\"";
            }
            default -> {
                return readOp(json.getString());
            }
        }
        return null;
    }

    /** Reads the content of a binary field. Returns an error message ("must be …"), or null if it is valid. */
    @Nullable
    String read(Member member, ByteBuffer content) {
        switch (member) {
            case VALUE, TXN -> value = content;
            case QUEUE -> {
                queues = true;
                return content.hasRemaining() ? "must be empty" : null;
            }
            case IF_MATCH -> {
                ifMatch = condition(content);
                return ifMatch == null ? BINARY_CONDITION : null;
            }
            case IF_NONE_MATCH -> {
                ifNoneMatch = condition(content);
                return ifNoneMatch == null ? BINARY_CONDITION : null;
            }
            case WRITE_ID -> {
                writeId = WriteIds.read(content);
                return writeId == null ? "must have " + WriteId.BYTES + " bytes" : null;
            }
            case LEASE -> {
                lease = content.remaining() == Long.BYTES ? content.getLong() : 0;
                return lease > 0 ? null : "must be a lease id (8 bytes)";
            }
            default -> {
                byte[] text = new byte[content.remaining()];
                content.get(text);
                return Utf8.isValid(text) ? readText(member, text) : "must be valid UTF-8";
            }
        }
        return null;
    }

    private @Nullable String readText(Member member, byte[] text) {
        switch (member) {
            case KEY, PREFIX, NAME -> key = text;
            case IDEMPOTENCY_KEY -> idempotencyKey = text;
            case TTL -> ttl = new String(text, StandardCharsets.UTF_8);
            case FENCE -> fence = new String(text, StandardCharsets.UTF_8);
            default -> {
                return readOp(new String(text, StandardCharsets.UTF_8));
            }
        }
        return null;
    }

    private @Nullable String readOp(String name) {
        Op named = Op.named(name);
        op = named == null ? op : named;
        return named == null ? "must be one of " + Op.NAMES : null;
    }

    private static byte @Nullable [] text(JsonParser json) {
        return Utf8.encode(json.getStringCharacters(), json.getStringOffset(), json.getStringLength());
    }

    private @Nullable Precondition condition(JsonParser json) {
        if (json.currentToken() == JsonToken.VALUE_NUMBER_INT) {
            return condition(json.getLongValue());
        }
        boolean any = json.currentToken() == JsonToken.VALUE_STRING
                && json.getString().equals("*");
        return any ? Precondition.PRESENT : null;
    }

    private @Nullable Precondition condition(ByteBuffer content) {
        if (content.remaining() == Long.BYTES) {
            return condition(content.getLong());
        }
        return content.hasRemaining() ? null : Precondition.PRESENT;
    }

    private Precondition condition(long revision) {
        impossibleRevision |= revision <= 0;
        return revision <= 0 ? Precondition.NONE : new Precondition.ModRevision(revision);
    }

    /** Returns an error message if a member is missing or not allowed, otherwise null. */
    @Nullable
    String structuralError() {
        return seen.contains(Member.OP) ? op.check(seen) : "an operation requires 'op'";
    }

    /** Builds the operation. Invalid values yield a rejected operation instead of an exception. */
    BatchOperation toOperation() {
        try {
            return operation();
        } catch (Refused refused) {
            return BatchOperation.refused(refused.problem());
        }
    }

    private BatchOperation operation() {
        if (impossibleRevision) {
            throw bad("a modRevision in ifMatch or ifNoneMatch must be positive; to create a "
                    + "key only if it is absent, use ifNoneMatch \"*\"");
        }
        Precondition condition = ifMatch == null ? Precondition.NONE : ifMatch;
        return switch (op) {
            case GET -> BatchOperation.read(key(), condition, ifNoneMatch);
            case PUT -> put(key(), ifNoneMatch == null ? condition : createCondition());
            case DELETE -> delete(key(), condition);
            case APPEND -> append(AppendService.prefix(unicode(key, "the prefix")));
            case TXN -> write(Transaction.of(Objects.requireNonNull(value)), Transaction::command);
            case GRANT -> write(Grant.of(Objects.requireNonNull(ttl)), Grant::command);
            case KEEPALIVE -> write(new Renewal(lease, arrival.startNanos()), Renewal::command);
            case REVOKE -> write(Revocation.ofLease(lease), Revocation::command);
            case LOCK ->
                write(acquisition(LeaseParameters.lockName(unicode(key, "the lock name"))), Acquisition::command);
            case UNLOCK ->
                write(FencingTokens.parse(Objects.requireNonNull(fence), Revocation::ofLock), Revocation::command);
        };
    }

    private Key key() {
        return KeyService.key(unicode(key, "the key"));
    }

    private BatchOperation put(Key checked, Precondition condition) {
        Command put = LeaseParameters.attach(ttl, lease, new Command.Put(checked, bytes(), condition, false));
        return write(KeyWrite.of(checked, put, Conditions.isIdempotent(condition)), put);
    }

    private BatchOperation delete(Key checked, Precondition condition) {
        Command delete = new Command.Delete(checked, condition, false);
        return write(KeyWrite.of(checked, delete, Conditions.isIdempotent(condition)), delete);
    }

    private BatchOperation append(Key prefix) {
        Command append = LeaseParameters.attach(ttl, lease, new Command.Append(prefix, bytes()));
        return write(KeyWrite.of(prefix, append, false), append);
    }

    private Acquisition acquisition(Key name) {
        ByteBuffer holder = seen.contains(Member.VALUE) ? unicode(value, "the value") : ByteBuffer.wrap(NOTHING);
        byte[] text = new byte[holder.remaining()];
        holder.get(text);
        if (!Utf8.isValid(text)) {
            throw bad("the lock value is not valid UTF-8");
        }
        long waitMillis = queues ? LeaseCommand.QUEUE_ONLY_WAIT_MILLIS : 0;
        return Acquisition.of(
                arrival.mayBeDeserted(), name, Objects.requireNonNull(ttl), waitMillis, ByteBuffer.wrap(text));
    }

    private Precondition createCondition() {
        if (ifMatch != null) {
            throw bad("ifMatch and ifNoneMatch cannot be combined");
        }
        if (ifNoneMatch != Precondition.PRESENT) {
            throw bad("ifNoneMatch must be \"*\" (create only) for a write");
        }
        return Precondition.ABSENT;
    }

    private ByteBuffer bytes() {
        ByteBuffer bytes = unicode(value, "the value");
        if (base64) {
            try {
                bytes = Base64.getDecoder().decode(bytes);
            } catch (IllegalArgumentException malformed) {
                throw bad("the value is not valid base64: " + malformed.getMessage());
            }
        }
        if (bytes.remaining() > KeyService.VALUE_BYTES_MAX) {
            throw new Refused(Problem.tooLarge("the value", KeyService.VALUE_BYTES_MAX, bytes.remaining()));
        }
        return bytes;
    }

    private <W extends Write> BatchOperation write(W write, Function<W, Command> command) {
        return write(write, command.apply(write));
    }

    private BatchOperation write(Write write, Command command) {
        Command guarded = fence == null || op == Op.UNLOCK ? command : FencingTokens.guard(fence, command);
        Command once = seen.contains(Member.IDEMPOTENCY_KEY) ? new Command.Idempotent(id(), guarded) : guarded;
        return BatchOperation.write(write, CommandCodec.encode(WriteIds.attach(writeId, once)));
    }

    private IdempotencyKey id() {
        byte[] bytes = unicode(idempotencyKey, "the idempotencyKey");
        IdempotencyKeys.checkLength(bytes.length);
        return new IdempotencyKey(new String(bytes, StandardCharsets.UTF_8));
    }

    private static <T> T unicode(@Nullable T text, String what) {
        if (text == null) {
            throw bad(what + " is not valid Unicode: it contains an unpaired surrogate");
        }
        return text;
    }

    private static Refused bad(String detail) {
        return new Refused(Problem.badRequest(detail));
    }
}
