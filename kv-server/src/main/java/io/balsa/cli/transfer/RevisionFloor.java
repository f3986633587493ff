package io.balsa.cli.transfer;

import io.balsa.client.BalsaClient;
import io.balsa.kv.HistoryCommand;

/** Puts Balsa's revisions above etcd's, so that fencing tokens rise and watches from etcd's revisions are canceled. */
record RevisionFloor(long etcdRevision) {
    /** Covers the revisions that etcd issues after it was read. etcd's manual uses the same gap for a restore. */
    static final long GAP = 1_000_000_000;

    static final long ETCD_REVISION_MAX = HistoryCommand.Advance.REVISION_MAX - GAP;

    long revision() {
        return etcdRevision + GAP;
    }

    /** Raises the revision and compacts history. Call this before the first write. It is safe to repeat. */
    void apply(BalsaClient client) {
        if (client.history().advance(revision()).enabled()) {
            client.history().compact(revision());
        }
    }

    String describe(boolean dryRun) {
        return "etcd's revision is " + etcdRevision + "; Balsa's revisions " + (dryRun ? "would " : "")
                + "continue above " + revision() + ", without any older history";
    }
}
