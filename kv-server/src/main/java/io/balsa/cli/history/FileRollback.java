package io.balsa.cli.history;

import io.balsa.cli.plan.Markers;
import io.balsa.client.BalsaClient;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.RevisionView;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;

/** Reads the {@link Markers} for the rollback of a prefix that holds files. */
record FileRollback(BalsaClient client, String prefix) {
    private static final int PAGE_SIZE = 1_000;

    /** Returns whether the history shows that the prefix holds files. Readers of other keys would not expect a marker. */
    boolean hasHadMarker() {
        Key root = Markers.rootOf(prefix);
        return root.bytes().length <= io.balsa.kv.Key.BYTES_MAX
                && !client.history().versionsPage(root, 1, null).items().isEmpty();
    }

    Markers markers(RevisionView current) throws IOException {
        return new Markers(prefix, list(current));
    }

    /** Returns the target, or the revision before the change that was incomplete then. */
    RevisionView complete(RevisionView target, PrintWriter err) {
        RevisionView view = target;
        for (List<KeyValue> found = list(view); !found.isEmpty(); found = list(view)) {
            view = client.at(
                    found.stream().mapToLong(KeyValue::createRevision).min().orElseThrow() - 1);
        }
        if (view.revision() != target.revision()) {
            err.println("balsa: using revision " + view.revision() + ", because a push or rollback was incomplete at "
                    + target.revision());
        }
        return view;
    }

    private List<KeyValue> list(RevisionView view) {
        return view.list(ListQuery.prefix(prefix).withPageSize(PAGE_SIZE))
                .filter(entry -> Markers.isMarker(entry.key()))
                .toList();
    }
}
