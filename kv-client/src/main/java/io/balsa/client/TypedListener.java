package io.balsa.client;

import java.util.List;

/**
 * Receives the decoded events of a watch or a {@link TypedCache}. The rules for threads and exceptions in
 * {@link WatchListener} also apply here.
 *
 * @param <T> the type of the values
 */
@FunctionalInterface
public interface TypedListener<T> {
    /**
     * Called with the changes that one revision made to the watched keys.
     *
     * @param revision the revision, or 0 for the initial listing (see {@link Changes#revision})
     * @param changes one or more changes, excluding values that cannot be decoded
     */
    void changed(long revision, List<TypedChange<T>> changes);

    /**
     * Called for a value that cannot be decoded, before the other changes of its revision. The watch continues. The
     * default implementation logs a warning, unless a cache has done so.
     *
     * @param value the error, which identifies the key and its revision
     */
    default void undecodable(UndecodableException value) {
        value.logOnce("a watch skipped a change");
    }

    /**
     * Called when changes may have been missed, if the listener overrides this method. Otherwise it gets the net
     * changes; see {@link WatchListener#reset}.
     *
     * @param revision the last revision that was completely delivered, or 0 if none was
     */
    default void reset(long revision) {
        DecodingListener.DEFAULTS.reset(revision);
    }

    /**
     * Called when the watch is up to date. See {@link WatchListener#progress}.
     *
     * @param revision the revision up to which all changes have been delivered
     */
    default void progress(long revision) {}

    /**
     * Called when no server can serve the watch. See {@link WatchListener#disconnected}.
     *
     * @param reason a description of the last error
     */
    default void disconnected(String reason) {}

    /**
     * Called when the watch stops; see {@link WatchListener#refused}, also for the default implementation.
     *
     * @param reason the cause, such as an {@link UnauthenticatedException} or {@link ForbiddenException}
     */
    default void refused(NotAppliedException reason) {
        DecodingListener.DEFAULTS.refused(reason);
    }
}
