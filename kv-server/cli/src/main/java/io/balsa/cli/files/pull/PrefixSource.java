package io.balsa.cli.files.pull;

import io.balsa.cli.files.FilePrefix;
import io.balsa.cli.plan.IncompleteChange;
import io.balsa.cli.support.ExitCodes;
import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.Changes;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.WatchListener;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Provides the files of a prefix from the client's cache, which it opens again after a denial or an excess of the limit. */
final class PrefixSource {
    private final BalsaClient client;
    private final FilePrefix prefix;
    private final Runnable wake;
    private final Reporter reporter;

    private @Nullable Subscription subscription;

    /** Creates a source that runs {@code wake} after each change, until the client is closed. */
    PrefixSource(BalsaClient client, FilePrefix prefix, Runnable wake, Reporter reporter) {
        this.client = client;
        this.prefix = prefix;
        this.wake = wake;
        this.reporter = reporter;
    }

    /**
     * Returns the newest known files. There are none only if their deletion was observed, because an empty prefix can
     * also mean a new cluster or a typo.
     */
    FileSet latest() throws IOException, InterruptedException {
        Subscription current = open();
        CachedPrefix cache = current.cache;
        long revision;
        Collection<KeyValue> entries;
        boolean wasEmptied;
        do {
            revision = cache.revision();
            entries = cache.snapshot().values();
            wasEmptied = cache.wasEmptied();
        } while (revision != cache.revision());
        if (revision < 0) {
            throw new IOException("the cluster was replaced, and its keys are still being read");
        }
        List<IncompleteChange> incomplete = IncompleteChange.among(entries);
        if (!incomplete.isEmpty()) {
            IncompleteChange change = incomplete.getFirst();
            throw new PullException(
                    ExitCodes.CONDITION_FAILED,
                    change.describe() + "; no file was changed; " + change.remedies(reporter.asOperator()));
        }
        prefix.newLimit().addAll(entries);
        FileSet files = current.identify(prefix.byName(entries), entries, revision);
        if (files.files().isEmpty() && !wasEmptied && !current.sawLastFileDeleted) {
            throw new PullException(
                    ExitCodes.NOT_FOUND, "there are no keys under '" + prefix.text() + "'; no file was changed");
        }
        return files;
    }

    /** Ensures that {@link #latest} includes all completed writes, even if the watch lags. */
    void catchUp() throws IOException {
        List<KeyValue> stored = prefix.list(client);
        Subscription current = open();
        if (!stored.equals(List.copyOf(current.cache.snapshot().values()))) {
            if (stored.isEmpty()) { // A new cache would not observe the deletion.
                throw new IOException("the watch has not yet delivered the latest change");
            }
            current.stop();
        }
    }

    private Subscription open() throws IOException {
        if (subscription == null || subscription.isStopped) {
            var _ = prefix.list(client); // Enforces the limit, which the cache lacks.
            Subscription opened = new Subscription(client.cached(prefix.text()));
            opened.cache.onChange(opened);
            subscription = opened;
        }
        return subscription;
    }

    private final class Subscription implements WatchListener {
        final CachedPrefix cache;
        volatile boolean isStopped;

        // Only the puller's thread uses these.
        @Nullable
        FileSet known;
        /** The cache's revision when it last had the {@link #known} files. */
        long knownAt;
        /** Complements the cache's own test, for a prefix in which folder keys remain. */
        boolean sawLastFileDeleted;

        Subscription(CachedPrefix cache) {
            this.cache = cache;
        }

        /** Finds the revision that has produced the files that the cache has at {@code revision}. */
        FileSet identify(SortedMap<String, KeyValue> files, Collection<KeyValue> entries, long revision)
                throws InterruptedException {
            FileSet previous = revision < knownAt ? null : known;
            FileSet result = previous;
            if (result == null || !result.files().equals(files)) {
                long lastPut =
                        entries.stream().mapToLong(KeyValue::modRevision).max().orElse(0);
                long start = Math.max(lastPut, previous == null ? 0 : knownAt);
                boolean isPointless = previous == null && files.isEmpty();
                long deletion = isPointless ? 0 : LastChange.between(client, prefix.text(), start, revision);
                // If nothing was put since the previous files, they differ by a deletion, even one that is forgotten.
                long estimate = start > lastPut || files.isEmpty() ? revision : lastPut;
                result = new FileSet(prefix.text(), deletion == 0 ? estimate : deletion, files);
                sawLastFileDeleted = files.isEmpty() && !entries.isEmpty() && deletion != 0;
            }
            known = result;
            knownAt = revision;
            return result;
        }

        @Override
        public void changed(Changes changes) {
            if (changes.revision() == 0 && changes.changes().getFirst().now().isPresent()) {
                return; // The initial entries, which the caller of open() reads anyway.
            }
            try {
                prefix.newLimit().addAll(cache.snapshot().values());
            } catch (IOException tooLarge) {
                stop(); // Opening the cache again reports it.
            }
            wake.run();
        }

        @Override
        public void disconnected(String reason) {
            reporter.print("the watch is disconnected, retrying: " + reason);
        }

        @Override
        public void refused(NotAppliedException reason) {
            stop();
            wake.run();
        }

        void stop() {
            isStopped = true;
            cache.close();
        }
    }
}
