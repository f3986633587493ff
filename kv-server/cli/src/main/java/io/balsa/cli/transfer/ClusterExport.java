package io.balsa.cli.transfer;

import io.balsa.cli.support.Progress;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CompactedException;
import io.balsa.client.HistoryStatus;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.Listing;
import io.balsa.client.NotAppliedException;
import io.balsa.storage.backup.BackupReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.Iterator;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/** Exports the keys of a running cluster at one revision. With history on, that needs no temporary file. */
final class ClusterExport {
    private static final int PAGE_SIZE = 1_000;

    private ClusterExport() {}

    /** Exports the keys with this prefix at the {@code requested} revision, or at the current one if that is null. */
    static ExportWriter.Summary run(
            BalsaClient client, String prefix, @Nullable Long requested, Progress progress, ExportWriter out)
            throws IOException, InterruptedException {
        ListQuery query = ListQuery.prefix(prefix).withPageSize(PAGE_SIZE);
        if (requested != null) {
            return write(new Listing(requested, client.at(requested).list(query)), out);
        }
        HistoryStatus history = client.history().status();
        if (!history.enabled()) {
            try (ListingBuffer buffer = new ListingBuffer()) {
                return write(client.listWithBuffer(query, buffer), out);
            } catch (UncheckedIOException failure) {
                throw failure.getCause();
            } catch (NotAppliedException failure) {
                if (!Listings.exceedsLimit(failure)) {
                    throw failure;
                }
            }
            return fromBackup(client, prefix, progress, out);
        }
        try {
            return run(client, prefix, history.revision(), progress, out);
        } catch (CompactedException dropped) {
            throw new IOException(
                    "history dropped revision " + history.revision() + " before the export finished; keep more history"
                            + " with 'balsa history on --max-mb N', or export a backup with --backup",
                    dropped);
        }
    }

    /** Exports the keys from a backup while it is downloaded, so that the other keys reach no file. */
    private static ExportWriter.Summary fromBackup(
            BalsaClient client, String prefix, Progress progress, ExportWriter out)
            throws IOException, InterruptedException {
        Pipe pipe = Pipe.open();
        FutureTask<Long> download = new FutureTask<>(() -> {
            try (OutputStream sink = Channels.newOutputStream(pipe.sink())) {
                return client.backup(sink);
            }
        });
        Thread.ofPlatform().daemon().name("backup-download").start(download);
        try (InputStream source = Channels.newInputStream(pipe.source())) {
            return BackupExport.run("the cluster's backup", () -> new BackupReader(source), prefix, progress, out);
        } catch (IOException failure) {
            try {
                download.get(); // Its failure would explain a truncated backup. The closed pipe ends it.
            } catch (ExecutionException broken) {
                if (broken.getCause() instanceof BalsaException cause) {
                    throw new IOException(
                            "the cluster is too busy to list these keys at one revision, and its backup is not"
                                    + " available (" + cause.getMessage() + "); select fewer keys with --prefix,"
                                    + " or have an operator run 'balsa history on'"
                                    + (cause.code().equals("forbidden") ? " or grant the permission 'backup'" : ""),
                            cause);
                }
            }
            throw failure;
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
