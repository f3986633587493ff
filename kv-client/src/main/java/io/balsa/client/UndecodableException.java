package io.balsa.client;

import io.balsa.client.internal.support.LoggerNames;
import io.balsa.client.internal.support.OneLine;
import java.util.List;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Thrown when a {@link Codec} cannot decode a stored value. The message includes the key and its revision. */
public final class UndecodableException extends NotAppliedException {
    private static final String CODE = "undecodable";

    private static final long serialVersionUID = 1L;

    private transient volatile boolean isLogged;

    private final byte[] key;
    /** The revision that wrote the value. */
    private final long modRevision;

    /**
     * Creates an exception, for example to test error handling.
     *
     * @param message the detail message
     * @param key the key
     * @param modRevision the revision that wrote the value
     */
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

    /** {@return the key whose value cannot be decoded} */
    public Key key() {
        return Key.of(key);
    }

    /** {@return the revision that wrote the value, for use with {@code compareAndSet} or {@code deleteIf}} */
    public long modRevision() {
        return modRevision;
    }

    @Override
    BalsaException inCallersThread() {
        return new UndecodableException(String.valueOf(getMessage()), key, modRevision, this);
    }

    /** Logs a warning, unless this value already has one. All listeners of a cache get the same exception. */
    void logOnce(String consequence) {
        if (!isLogged) {
            isLogged = true;
            Logger.getLogger(LoggerNames.CLIENT).warning(consequence + ": " + getMessage());
        }
    }
}
