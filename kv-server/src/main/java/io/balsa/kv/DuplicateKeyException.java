package io.balsa.kv;

/** A transaction puts a key that it also puts or deletes elsewhere on the same path. */
public final class DuplicateKeyException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    DuplicateKeyException(Key key) {
        super("the key '" + key + "' is written twice; a branch can write each key only once");
    }
}
