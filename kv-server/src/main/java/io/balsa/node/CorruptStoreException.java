package io.balsa.node;

/**
 * Thrown when stored data is corrupt although the disk works, so that nothing in the store can be trusted. The server
 * sets the store aside, where its peers can fill a new one; else it halts.
 */
public final class CorruptStoreException extends StorageException {
    private static final long serialVersionUID = 1;

    /** @param message what is damaged, and how it showed */
    public CorruptStoreException(String message) {
        super(message);
    }

    public CorruptStoreException(String message, Throwable cause) {
        super(message, cause);
    }
}
