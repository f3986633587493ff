package io.balsa.kv.machine;

/**
 * Decides whether the bug fixes of command version 5 apply. They change what some commands of earlier versions do, so
 * they start at the membership entry that requires version 5. All servers thus switch at the same index, and older logs
 * replay unchanged. Call {@link #reload} first. Owned by the state machine's thread.
 */
final class VersionRules {
    private final Records records;
    private boolean corrected;
    private boolean hasVersion7Data;

    VersionRules(Records records) {
        this.records = records;
    }

    void reload() {
        corrected = records.get(Tables.CORRECTED_RULES) != null;
        hasVersion7Data = records.get(Tables.VERSION_7_DATA) != null;
    }

    /** Returns whether the bug fixes of command version 5 are in force. */
    boolean corrected() {
        return corrected;
    }

    void enableCorrections() {
        records.put(Tables.CORRECTED_RULES, new byte[0]);
        corrected = true;
    }

    /** Records that the state holds data of command version 7, such as a long key. The record is part of the state hash. */
    void markVersion7Data() {
        if (!hasVersion7Data) {
            records.put(Tables.VERSION_7_DATA, new byte[0]);
            hasVersion7Data = true;
        }
    }

    boolean hasVersion7Data() {
        return hasVersion7Data;
    }
}
