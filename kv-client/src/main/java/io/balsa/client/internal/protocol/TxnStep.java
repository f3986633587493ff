package io.balsa.client.internal.protocol;

import io.balsa.client.AppendResult;
import io.balsa.client.Key;
import io.balsa.client.Lease;
import io.balsa.client.PutResult;
import io.balsa.client.TxnList;
import io.balsa.client.internal.support.JsonBytes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An operation of a transaction, and its JSON form. Immutable. */
public final class TxnStep {
    /** The type of an operation, with its JSON name and result class. */
    public enum Kind {
        PUT("put", PutResult.class),
        DELETE("delete", Boolean.class),
        GET("get", Optional.class),
        INCREMENT("incr", Long.class),
        APPEND("append", AppendResult.class),
        UNLOCK("unlock", Boolean.class),
        LIST("list", TxnList.class),
        DELETE_PREFIX("delete", Long.class);

        final String field;
        public final Class<?> result;

        Kind(String field, Class<?> result) {
            this.field = field;
            this.result = result;
        }
    }

    public final Kind kind;
    private final Key key;
    private final byte @Nullable [] value;
    /** The amount of an increment, the limit of a list, or the fencing token of a release. */
    private final long by;
    /** The lease of a put or an append, or null if the key does not expire. */
    private final @Nullable Lifetime lifetime;

    private TxnStep(Kind kind, Key key, byte @Nullable [] value, long by, @Nullable Lifetime lifetime) {
        this.kind = kind;
        this.key = Objects.requireNonNull(key, "key is null");
        this.value = value;
        this.by = by;
        this.lifetime = lifetime;
    }

    public static TxnStep put(Key key, byte[] value, @Nullable Lifetime lifetime) {
        return new TxnStep(Kind.PUT, key, value, 0, lifetime);
    }

    public static TxnStep append(Key prefix, byte[] value, @Nullable Lifetime lifetime) {
        return new TxnStep(Kind.APPEND, prefix, value, 0, lifetime);
    }

    public static TxnStep unlock(String lock, long fence) {
        return new TxnStep(Kind.UNLOCK, Key.of(lock), null, fence, null);
    }

    public static TxnStep increment(Key key, long by) {
        return new TxnStep(Kind.INCREMENT, key, null, by, null);
    }

    public static TxnStep list(Key prefix, int limit) {
        if (limit < 0) {
            throw new IllegalArgumentException("a limit must not be negative; got " + limit);
        }
        return new TxnStep(Kind.LIST, prefix, null, limit, null);
    }

    public static TxnStep of(Kind kind, Key key) {
        return new TxnStep(kind, key, null, 0, null);
    }

    /** Returns the leases that must be alive for this operation to be sent. */
    public List<Lease> leases() {
        return lifetime == null ? List.of() : lifetime.leases();
    }

    /** Returns whether this writes one key without reading its value. */
    boolean writesOneKey() {
        return kind != Kind.GET && kind != Kind.LIST && kind != Kind.DELETE_PREFIX && !Lifetime.KEPT.equals(lifetime);
    }

    void writeTo(JsonBytes out) {
        out.raw("{\"")
                .raw(kind.field)
                .raw(
                        switch (kind) {
                            case LIST, DELETE_PREFIX, APPEND -> "\":{\"prefix\":";
                            case UNLOCK -> "\":{\"lock\":";
                            default -> "\":{\"key\":";
                        });
        out.key(key.bytes());
        if (value != null) {
            out.value(value);
        }
        if (lifetime != null) {
            lifetime.writeTo(out);
        }
        if (kind == Kind.INCREMENT || kind == Kind.UNLOCK) {
            out.raw(kind == Kind.UNLOCK ? ",\"fence\":" : ",\"by\":").raw(String.valueOf(by));
        }
        if (kind == Kind.LIST && by > 0) {
            out.raw(",\"limit\":").raw(String.valueOf(by));
        }
        out.raw("}}");
    }

    @Override
    public String toString() {
        return kind.field + " " + key;
    }
}
