package io.balsa.cli.transfer;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.HistoryStatus;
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

    /**
     * Like {@link #apply}, but keeps the history of a cluster that is in use.
     *
     * @return a description of the result
     */
    String applyForDump(BalsaClient client, boolean dryRun) {
        if (dryRun) {
            return describeRevisions(true) + ", which needs the permission 'operate'";
        }
        HistoryStatus history = client.history().status(CallOption.consistency(Consistency.LINEARIZABLE));
        // Opening the etcd port takes revision 1.
        if (history.enabled() && history.revision() > 1 && history.oldest() < revision()) {
            client.history().advance(revision());
            return describeRevisions(false)
                    + "; history is kept, so if etcd's clients will resume their watches here,"
                    + " compact it to that revision";
        }
        apply(client);
        return describe(false);
    }

    String describe(boolean dryRun) {
        return describeRevisions(dryRun) + ", without any older history";
    }

    private String describeRevisions(boolean dryRun) {
        return "etcd's revision is " + etcdRevision + "; Balsa's revisions " + (dryRun ? "would " : "")
                + "continue above " + revision();
    }
}
