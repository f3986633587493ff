package io.balsa.cli.transfer;

import io.balsa.client.BalsaClient;
import io.balsa.client.CompactedException;
import io.balsa.client.HistoryStatus;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.Listing;
import java.io.IOException;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Exports the keys of a running cluster at one revision. With history on, that needs no temporary file. */
final class ClusterExport {
    private static final int PAGE_SIZE = 1_000;

    private ClusterExport() {}

    /** Exports the keys with this prefix at the {@code requested} revision, or at the current one if that is null. */
    static ExportWriter.Summary run(BalsaClient client, String prefix, @Nullable Long requested, ExportWriter out)
            throws IOException {
        ListQuery query = ListQuery.prefix(prefix).withPageSize(PAGE_SIZE);
        if (requested != null) {
            return write(new Listing(requested, client.at(requested).list(query)), out);
        }
        HistoryStatus history = client.history().status();
        if (!history.enabled()) {
            return new Listings(client, "use --prefix or 'balsa history on', or export a backup with --backup")
                    .all(query, listing -> write(listing, out));
        }
        try {
            return run(client, prefix, history.revision(), out);
        } catch (CompactedException dropped) {
            throw new IOException(
                    "history dropped revision " + history.revision() + " before the export finished; keep more history"
                            + " with 'balsa history on --max-mb N', or export a backup with --backup",
                    dropped);
        }
    }

    private static ExportWriter.Summary write(Listing listing, ExportWriter out) throws IOException {
        for (Iterator<KeyValue> entries = listing.entries().iterator(); entries.hasNext(); ) {
            KeyValue entry = entries.next();
            out.write(entry.key().bytes(), entry.valueBytes(), entry.lease());
        }
        return out.finish(listing.revision());
    }
}
