package io.balsa.kv.machine;

/**
 * The store's revision: one more for each entry of the log that changes a key, however many changes that makes. Call {@link
 * #reload} first. Owned by the state machine's thread.
 */
final class Revision {
    private final Records records;
    private long last;
    private boolean ofThisEntry;

    Revision(Records records) {
        this.records = records;
    }

    /** The state's content is another one. */
    void reload() {
        byte[] stored = records.get(Tables.REVISION);
        last = stored == null ? 0 : Tables.number(stored, 0);
    }

    /** That of the last change. */
    long last() {
        return last;
    }

    /** What changes from now on is the work of another entry. */
    void nextEntry() {
        ofThisEntry = false;
    }

    /** What {@link #ofChange} would return. */
    long next() {
        return ofThisEntry ? last : last + 1;
    }

    /** So many were never used, and never will be. */
    void leap(long revisions) {
        last += revisions;
        records.put(Tables.REVISION, Tables.numbers(last));
    }

    /** Returns the revision of what is about to change: the same for all that one entry does. */
    long ofChange() {
        if (!ofThisEntry) {
            ofThisEntry = true;
            last++;
            // The record before is read, though it is known: one that was changed behind the server's back shows in the
            // hash.
            records.put(Tables.REVISION, Tables.numbers(last));
        }
        return last;
    }
}
