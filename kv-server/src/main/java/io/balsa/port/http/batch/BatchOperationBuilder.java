package io.balsa.port.http.batch;

import io.balsa.client.internal.support.Utf8;
import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Precondition;
import io.balsa.kv.WriteId;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.port.http.keys.KeyService;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.support.Conditions;
import io.balsa.port.http.support.FencingTokens;
import io.balsa.port.http.support.IdempotencyKeys;
import io.balsa.port.http.support.LeaseParameters;
import io.balsa.port.http.support.WriteIds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Builds a batch operation from JSON or binary fields in any order, and is reused for the next one. Encodes the JSON
 * parser's characters directly to bytes, without an intermediate String. Owned by one event loop.
 */
final class BatchOperationBuilder {
    /** The members of an operation. */
    enum Member {
        OP("op"),
        KEY("key"),
        VALUE("value"),
        ENCODING("encoding"),
        IF_MATCH("ifMatch"),
        IF_NONE_MATCH("ifNoneMatch"),
        TTL("ttl"),
        LEASE("lease"),
        FENCE("fence"),
        IDEMPOTENCY_KEY("idempotencyKey"),
        WRITE_ID("writeId");

        final String text;

        Member(String text) {
            this.text = text;
        }

        static @Nullable Member named(String name) {
            return switch (name) {
                case "op" -> OP;
                case "key" -> KEY;
                case "value" -> VALUE;
                case "encoding" -> ENCODING;
                case "ifMatch" -> IF_MATCH;
                case "ifNoneMatch" -> IF_NONE_MATCH;
                case "ttl" -> TTL;
                case "lease" -> LEASE;
                case "fence" -> FENCE;
                case "idempotencyKey" -> IDEMPOTENCY_KEY;
                case "writeId" -> WRITE_ID;
                default -> null;
            };
        }
    }

    /** The operation types and the members that each accepts. */
    @SuppressWarnings("ImmutableEnumChecker") // Its set is never changed.
    private enum Op {
        PUT(EnumSet.of(
                Member.OP,
                Member.KEY,
                Member.VALUE,
                Member.ENCODING,
                Member.IF_MATCH,
                Member.IF_NONE_MATCH,
                Member.TTL,
                Member.LEASE,
                Member.FENCE,
                Member.IDEMPOTENCY_KEY,
                Member.WRITE_ID)),
        GET(EnumSet.of(Member.OP, Member.KEY, Member.IF_MATCH, Member.IF_NONE_MATCH)),
        DELETE(EnumSet.of(
                Member.OP, Member.KEY, Member.IF_MATCH, Member.FENCE, Member.IDEMPOTENCY_KEY, Member.WRITE_ID)),
        KEEPALIVE(EnumSet.of(Member.OP, Member.LEASE));

        final Set<Member> members;

        Op(Set<Member> members) {
            this.members = members;
        }
    }

    private static final byte[] NOTHING = new byte[0];
    private static final String BINARY_CONDITION = "must be a modRevision (8 bytes), or empty for \"*\"";

    private final Set<Member> seen = EnumSet.noneOf(Member.class);
    private Op op = Op.GET;
    /** The key in UTF-8. Like the next two fields, it is null if the JSON text has an unpaired surrogate. */
    private byte @Nullable [] key = NOTHING;

    private @Nullable ByteBuffer value;
    private byte @Nullable [] idempotencyKey = NOTHING;
    private @Nullable WriteId writeId;
    private String ttl = "";
    private String fence = "";
    private long lease;
    private boolean base64;
    private @Nullable Precondition ifMatch;
    private @Nullable Precondition ifNoneMatch;
    /** Whether a condition specified a revision that is not positive. */
    private boolean impossibleRevision;

    void clear() {
        seen.clear();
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
        if (token != JsonToken.VALUE_STRING) {
            return "must be a string";
        }
        switch (member) {
            case KEY -> key = text(json);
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
            case VALUE -> value = content;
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
            case KEY -> key = text;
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
        Op named = named(name);
        op = named == null ? op : named;
        return named == null ? "must be \"put\", \"get\", \"delete\" or \"keepalive\"" : null;
    }

    private static @Nullable Op named(String text) {
        return switch (text) {
            case "put" -> Op.PUT;
            case "get" -> Op.GET;
            case "delete" -> Op.DELETE;
            case "keepalive" -> Op.KEEPALIVE;
            default -> null;
        };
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
        boolean aboutKey = op != Op.KEEPALIVE;
        if (!seen.contains(Member.OP) || !seen.contains(aboutKey ? Member.KEY : Member.LEASE)) {
            return aboutKey ? "an operation requires 'op' and 'key'" : "a keepalive requires 'lease'";
        }
        if (op == Op.PUT && !seen.contains(Member.VALUE)) {
            return "a put requires 'value'";
        }
        for (Member member : seen) {
            if (!op.members.contains(member)) {
                return "a " + op.name().toLowerCase(Locale.ROOT) + " does not accept '" + member.text + "'";
            }
        }
        return null;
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
        if (op == Op.KEEPALIVE) {
            return BatchOperation.write(null, CommandCodec.encode(new LeaseCommand.KeepAlive(lease, 0)), true, 0);
        }
        Key checked = KeyService.key(unicode(key, "the key"));
        if (impossibleRevision) {
            throw bad("a modRevision in ifMatch or ifNoneMatch must be positive; to create a "
                    + "key only if it is absent, use ifNoneMatch \"*\"");
        }
        Precondition condition = ifMatch == null ? Precondition.NONE : ifMatch;
        if (op == Op.GET) {
            return BatchOperation.read(checked, condition, ifNoneMatch);
        }
        if (op == Op.DELETE) {
            return write(checked, new Command.Delete(checked, condition, false), condition);
        }
        Precondition putCondition = ifNoneMatch == null ? condition : createCondition();
        return write(checked, attached(new Command.Put(checked, bytes(), putCondition, false)), putCondition);
    }

    private Command attached(Command.Put put) {
        boolean hasLease = seen.contains(Member.LEASE);
        if (!seen.contains(Member.TTL)) {
            return hasLease ? new Command.WithLease(lease, 0, put) : put;
        }
        if (hasLease) {
            throw bad("'ttl' and 'lease' cannot be combined");
        }
        return new Command.WithLease(0, LeaseParameters.ttlMillis(ttl), put);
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

    private BatchOperation write(Key checked, Command command, Precondition condition) {
        boolean named = seen.contains(Member.IDEMPOTENCY_KEY);
        Command guarded = seen.contains(Member.FENCE) ? FencingTokens.guard(fence, command) : command;
        Command once = named ? new Command.Idempotent(id(), guarded) : guarded;
        long attached = seen.contains(Member.TTL) ? BatchOperation.OWN_LEASE : seen.contains(Member.LEASE) ? lease : 0;
        return BatchOperation.write(
                checked,
                CommandCodec.encode(WriteIds.attach(writeId, once)),
                named || writeId != null || Conditions.isIdempotent(condition),
                attached);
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
