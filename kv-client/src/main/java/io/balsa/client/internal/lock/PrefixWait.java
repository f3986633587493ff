package io.balsa.client.internal.lock;

import io.balsa.client.BalsaException;
import io.balsa.client.Lease;
import io.balsa.client.internal.call.Calls;
import io.balsa.client.internal.lease.Waiter;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.request.KeyCalls;
import io.balsa.client.internal.support.TimeLimit;
import io.balsa.client.internal.watch.Subscription;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Waits for changes of the keys with a prefix: the permits of a semaphore, the readers of a lock, or a barrier's parties. */
public final class PrefixWait implements AutoCloseable {
    /** The duration of a handoff, and of the pause after a fallback poll that has failed. */
    private static final Duration MOMENT = Duration.ofSeconds(1);

    private final Calls calls;
    private final Waiter waiter;
    private final String prefix;
    private final Lease entry;
    private final Supplier<SharedWait> newWait;
    private @Nullable SharedWait wait;
    /** The last sighting that the caller was told of. */
    private Subscription.@Nullable Sighting reported;
    /** The revision that the last long poll has reached. A proxy may drop the header that reports the newest one. */
    private long polledRevision;

    PrefixWait(Calls calls, Waiter waiter, String prefix, Lease entry, Supplier<SharedWait> newWait) {
        this.calls = calls;
        this.waiter = waiter;
        this.prefix = prefix;
        this.entry = entry;
        this.newWait = newWait;
        waiter.wakeOn(entry.lost());
    }

    /** Returns a revision that is no newer than what the next linearizable read will show. */
    public long revision() {
        return Math.max(polledRevision, calls.defaults().newestRevision().getAsLong());
    }

    /**
     * Waits until the keys may have changed, or the caller's lease is lost. Returns false on timeout.
     *
     * @param revision the {@link #revision} from before the keys were last read
     */
    public boolean awaitChange(long revision, TimeLimit time) {
        while (!time.isExpired()) {
            SharedWait shared = wait == null ? newWait.get() : wait;
            wait = shared;
            if (shared.mustPoll() ? poll(shared, revision, time) : watch(shared, time)) {
                return true;
            }
            if (!entry.isAlive()) {
                return true;
            }
        }
        return false;
    }

    @SuppressWarnings("ReferenceEquality") // Each event is a new sighting.
    private boolean watch(SharedWait shared, TimeLimit time) {
        Subscription.Sighting before = reported;
        shared.watch(() -> shared.last() != before || !entry.isAlive(), time.left());
        reported = shared.last();
        return reported != before;
    }

    private boolean poll(SharedWait shared, long revision, TimeLimit time) {
        boolean isHandoff = shared.isHandoff();
        Duration duration = TimeLimit.min(isHandoff ? MOMENT : SharedWait.POLL_MAX, time.left());
        var call = KeyCalls.awaitChange(prefix, revision, duration, calls.defaults());
        CompletableFuture<OptionalLong> poll = calls.startLongPoll(isHandoff ? call : call.pacedBy(waiter.job()));
        try {
            OptionalLong changed =
                    shared.poll(poll, () -> !entry.isAlive(), time.left()) ? calls.join(poll) : OptionalLong.empty();
            if (changed.isPresent()) {
                polledRevision = changed.getAsLong();
                return true;
            }
        } catch (BalsaException failure) {
            waiter.check();
            if (Problem.isDenial(failure.code())) {
                throw failure;
            }
            if (!isHandoff) { // Only reading the keys again can show a change.
                waiter.sleep(TimeLimit.min(MOMENT, time.left()));
                return true;
            }
        }
        shared.endHandoff();
        return false;
    }

    @Override
    public void close() {
        if (wait != null) {
            wait.close();
        }
    }
}
