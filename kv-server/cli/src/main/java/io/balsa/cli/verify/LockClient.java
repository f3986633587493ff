package io.balsa.cli.verify;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.FenceLostException;
import io.balsa.client.Held;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * A client that acquires a lock, writes with its fencing token, and releases it. Sometimes it writes again after the
 * release, like a holder that was paused and has not noticed losing the lock. Not thread-safe.
 */
final class LockClient {
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final CallOption DEADLINE = CallOption.deadline(Duration.ofSeconds(2));
    private static final int WORK_MILLIS_MAX = 20;
    private static final int LATE_MILLIS = 40;

    private final int number;
    private final BalsaClient client;
    private final Queue<LockHold> holds;
    private final Progress progress;
    private final SplittableRandom random;

    LockClient(int number, BalsaClient client, Queue<LockHold> holds, Progress progress, SplittableRandom random) {
        this.number = number;
        this.client = client;
        this.holds = holds;
        this.progress = progress;
        this.random = random;
    }

    void step(String lock) throws InterruptedException {
        long requestedNanos = System.nanoTime();
        try {
            Held held = client.lock(lock).ttl(TTL).acquire(WAIT);
            long acquiredNanos = System.nanoTime();
            List<Long> writes = new ArrayList<>();
            boolean wasAlive;
            long heldUntilNanos;
            try (held) {
                write(lock, held.fence(), writes);
                TimeUnit.MILLISECONDS.sleep(random.nextInt(WORK_MILLIS_MAX));
                write(lock, held.fence(), writes);
                // Read before isAlive(), so that a true result proves the lock was held at this time.
                heldUntilNanos = System.nanoTime();
                wasAlive = held.isAlive();
            }
            if (random.nextInt(4) == 0) {
                TimeUnit.MILLISECONDS.sleep(LATE_MILLIS);
                write(lock, held.fence(), writes);
            }
            holds.add(new LockHold(
                    number,
                    lock,
                    held.fence(),
                    requestedNanos,
                    acquiredNanos,
                    wasAlive ? heldUntilNanos : acquiredNanos,
                    writes));
            progress.completed(Progress.Kind.LOCK);
        } catch (BalsaException failed) {
            progress.failed(failed);
        }
    }

    /** Makes a fenced write, and adds its revision to {@code writes} if it succeeds. */
    private void write(String lock, long fence, List<Long> writes) {
        try {
            writes.add(client.put(lock + "/work", Long.toString(fence), CallOption.fence(lock, fence), DEADLINE)
                    .modRevision());
        } catch (FenceLostException refused) {
            // Expected once this client no longer holds the lock.
        } catch (BalsaException failed) {
            progress.failed(failed);
        }
    }
}
