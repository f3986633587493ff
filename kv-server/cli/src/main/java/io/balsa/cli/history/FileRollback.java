package io.balsa.cli.history;

import io.balsa.cli.plan.Difference;
import io.balsa.cli.plan.Differences;
import io.balsa.cli.plan.IncompleteChange;
import io.balsa.cli.plan.Markers;
import io.balsa.cli.support.CommandText;
import io.balsa.client.BalsaClient;
import io.balsa.client.Key;
import io.balsa.client.ListQuery;
import io.balsa.client.RevisionView;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the {@link Markers} for the rollback of a prefix that holds files. */
record FileRollback(BalsaClient client, String prefix, CommandText command) {
    private static final int PAGE_SIZE = 1_000;

    /** Returns whether the history shows that the prefix holds files. Readers of other keys would not expect a marker. */
    boolean hasHadMarker() {
        Key root = Markers.rootOf(prefix);
        return root.bytes().length <= io.balsa.kv.Key.BYTES_MAX
                && !client.history().versionsPage(root, 1, null).items().isEmpty();
    }

    /** Returns the markers to take over. Throws if one belongs to a wider prefix, whose change this one cannot complete. */
    Markers markers(RevisionView current) throws IOException {
        List<IncompleteChange> changes = incompleteChanges(current);
        for (IncompleteChange change : changes) {
            if (change.isWiderThan(prefix)) {
                throw new IOException(change.describe() + "; nothing was rolled back; " + change.remedies(command));
            }
        }
        return new Markers(prefix, changes);
    }

    /**
     * Throws if a change was incomplete at the target. Restoring that state would publish half of the change, and an earlier
     * target could undo other changes, so only the user may choose one.
     */
    void requireComplete(RevisionView target, Differences differences) throws IOException {
        List<IncompleteChange> changes = incompleteChanges(target);
        if (changes.isEmpty()) {
            return;
        }
        long revision = target.revision();
        String problem = changes.getFirst().describe() + " at revision " + revision + "; nothing was rolled back; ";
        String changed = commonDirectory(differences);
        if (changed != null
                && changed.length() > prefix.length()
                && IncompleteChange.lastCompleteRevision(client, changed, revision) == revision) {
            throw new IOException(problem + "to roll back the only directory that has changed since then, run: "
                    + command.without("--prefix", "--files")
                            .with("--prefix", changed)
                            .with("--files"));
        }
        long complete = IncompleteChange.lastCompleteRevision(client, prefix, revision);
        throw new IOException(
                problem + "roll back other directories separately, or, to undo every change after revision " + complete
                        + ", run: " + IncompleteChange.rollback(command, prefix, complete));
    }

    /** Returns the innermost directory that contains all differences, or null if there are none. */
    private static @Nullable String commonDirectory(Differences differences) {
        String common = null;
        for (Difference next = differences.next(); next != null; next = differences.next()) {
            common = Markers.commonDirectory(common, next.key());
        }
        return common;
    }

    private List<IncompleteChange> incompleteChanges(RevisionView view) {
        return IncompleteChange.among(view.list(ListQuery.prefix(prefix).withPageSize(PAGE_SIZE))
                .filter(entry -> Markers.isMarker(entry.key()))
                .toList());
    }
}
