package io.balsa.cli.files.pull;

import io.balsa.client.BalsaClient;
import io.balsa.client.Changes;
import io.balsa.client.NotAppliedException;
import io.balsa.client.Watch;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Finds the revision of the last change under a prefix. A deletion leaves no entry that would show it, and a cache's revision also
 * advances with unrelated writes, so this replays the servers' recent changes.
 */
final class LastChange implements WatchListener {
    /** Limits the servers' work for each start of a pull. */
    private static final long REVISIONS_MAX = 100_000;

    private static final long WAIT_SECONDS = 5;

    private final long end;
    private final CountDownLatch done = new CountDownLatch(1);
    private volatile long found;
    private volatile boolean wasCompacted;

    private LastChange(long end) {
        this.end = end;
    }

    /** Returns the last change after {@code start} and up to {@code end}, or 0 if the servers know of none. */
    static long between(BalsaClient client, String prefix, long start, long end) throws InterruptedException {
        for (long span = Math.min(end - start, REVISIONS_MAX); span > 0; span /= 4) {
            LastChange replay = new LastChange(end);
            var watch = client.watchAsync(Watched.prefix(prefix).from(end - span + 1), replay);
            try {
                var _ = replay.done.await(WAIT_SECONDS, TimeUnit.SECONDS);
            } finally {
                var _ = watch.thenAccept(Watch::close);
            }
            if (!replay.wasCompacted) {
                return replay.found;
            }
        }
        return 0;
    }

    @Override
    public void changed(Changes changes) {
        if (changes.revision() <= end) {
            found = changes.revision();
        }
        progress(changes.revision());
    }

    @Override
    public void progress(long revision) {
        if (revision >= end) {
            done.countDown();
        }
    }

    @Override
    public void reset(long revision) {
        wasCompacted = true;
        done.countDown();
    }

    @Override
    public void refused(NotAppliedException reason) {
        done.countDown();
    }
}
