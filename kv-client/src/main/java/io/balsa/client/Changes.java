package io.balsa.client;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The changes that one revision made to the watched keys, or a part of the initial listing. This class is immutable.
 */
public final class Changes {
    private final long revision;
    private final List<Change> changes;

    private Changes(long revision, List<Change> changes) {
        this.revision = revision;
        this.changes = List.copyOf(changes);
    }

    /**
     * Creates a group of changes, for testing listeners.
     *
     * @param revision the revision, or 0 for the initial listing
     * @param changes the changes in order
     * @return the group
     */
    public static Changes of(long revision, List<Change> changes) {
        return new Changes(revision, changes);
    }

    /**
     * Returns the revision that made these changes. The value 0 marks existing keys that were requested with
     * {@link Watched#initial}. That listing can arrive in several parts, and a key can reappear as updated or deleted.
     * It is complete at the next {@link WatchListener#progress} call. The same applies to
     * {@linkplain WatchListener#reset net changes} of more than 8 MiB.
     *
     * @return the revision, or 0 for the initial listing
     */
    public long revision() {
        return revision;
    }

    /** {@return one or more changes, in the order in which they were made} */
    public List<Change> changes() {
        return changes;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Changes same && revision == same.revision && changes.equals(same.changes);
    }

    @Override
    public int hashCode() {
        return Objects.hash(revision, changes);
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return revision + ": " + changes;
    }
}
