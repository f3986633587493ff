package io.balsa.client;

import io.balsa.client.internal.support.OneLine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value is there, and the {@link Codec} cannot read it. The message names the key and its revision. */
public final class UndecodableException extends NotAppliedException {
    private static final String CODE = "undecodable";

    private static final long serialVersionUID = 1L;

    private final byte[] key;
    private final long modRevision;

    /** For tests of programs that catch it. */
    public UndecodableException(String message, Key key, long modRevision) {
        this(message, key.bytes(), modRevision, null);
    }

    private UndecodableException(String message, byte[] key, long modRevision, @Nullable Throwable cause) {
        super(CODE, message, List.of(), cause);
        this.key = key;
        this.modRevision = modRevision;
    }

    static UndecodableException of(KeyValue item, Throwable cause) {
        String message = "the value of " + OneLine.of(item.key().toString()) + " at revision " + item.modRevision()
                + " cannot be decoded: " + OneLine.of(String.valueOf(cause));
        return new UndecodableException(message, item.key().bytes(), item.modRevision(), cause);
    }

    public Key key() {
        return Key.of(key);
    }

    /** The revision that has brought the value: by {@code compareAndSet} or {@code deleteIf} it can be replaced. */
    public long modRevision() {
        return modRevision;
    }

    @Override
    BalsaException inCallersThread() {
        return new UndecodableException(String.valueOf(getMessage()), key, modRevision, this);
    }
}
