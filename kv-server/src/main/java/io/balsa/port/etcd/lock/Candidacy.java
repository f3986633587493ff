package io.balsa.port.etcd.lock;

import io.balsa.kv.KeyValue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One Lock or Campaign call: waits until its key is first in the queue, and removes the key if the call ends before that.
 *
 * <p>A call and its retries share one key, and may run at different servers in any order. Two rules keep the cleanup of one call from
 * releasing a lock that another has granted. Neither depends on timing:
 *
 * <ol>
 *   <li>A cleanup deletes the key only if its own call's write is still the latest, and that write either created the key or found it
 *       waiting. So no call had granted the lock before that write.
 *   <li>A call grants the lock only if its own write was the latest while the key was first. It rewrites the key if necessary. So the
 *       cleanups of earlier writes fail, and later writes find the key first.
 * </ol>
 */
final class Candidacy {
    /**
     * The delay before the key of an abandoned call is deleted, once it is first in the lock's queue. Another call may
     * be waiting with the same key, and can claim the lock during this time.
     */
    static final long CLAIM_MILLIS = 2_000;

    /** Receives the result, unless the call has ended. */
    interface Listener {
        /** The caller holds the lock with this key, as of this revision. */
        void granted(KeyValue own, long revision);

        /** The key was deleted while it waited. */
        void deleted();
    }

    private final Steps steps;
    private final Supplier<Steps> cleanups;
    private final Listener listener;

    /** This call's queue entry while it waits for the lock, otherwise null. */
    private @Nullable QueueEntry waiting;

    private boolean ended;

    /**
     * Creates the state of one lock or election call.
     *
     * @param steps runs transactions and watches with the caller's permissions
     * @param cleanups supplies steps that run with the server's permissions, for removing the caller's key after the
     *     call has ended
     */
    Candidacy(Steps steps, Supplier<Steps> cleanups, Listener listener) {
        this.steps = steps;
        this.cleanups = cleanups;
        this.listener = listener;
    }

    /** Continues after {@link QueueEntry#join} was applied at this revision. The call may have ended meanwhile. */
    void joined(QueueEntry entry, long revision) {
        if (ended) {
            cleanUp(entry);
        } else if (entry.isFirst()) {
            grant(entry, revision);
        } else {
            waiting = entry;
            entry.awaitTurn(steps, false, turn -> takeTurn(entry, turn));
        }
    }

    private void takeTurn(QueueEntry entry, QueueEntry.@Nullable Turn turn) {
        if (turn == null) {
            deleted();
        } else if (!turn.isRewritten()) {
            grant(entry, turn.revision());
        } else {
            steps.commit(entry.rewrite(), claimed -> {
                if (claimed.succeeded()) {
                    grant(entry, claimed.revision());
                } else {
                    deleted();
                }
            });
        }
    }

    private void grant(QueueEntry entry, long revision) {
        waiting = null;
        listener.granted(entry.own(), revision);
    }

    private void deleted() {
        waiting = null;
        listener.deleted();
    }

    /** Must be called once when the call has ended, for whatever reason. */
    void end() {
        ended = true;
        steps.close();
        if (waiting != null) {
            cleanUp(waiting);
        }
    }

    private void cleanUp(QueueEntry entry) {
        if (entry.createdKey()) {
            delete(entry, cleanups.get());
        } else if (!entry.isFirst()) {
            // This call reused an existing key, with which another call may still be waiting. So delete the key only
            // when it reaches the head of the queue. Before that, it blocks no other waiter.
            Steps cleanup = cleanups.get();
            entry.awaitTurn(cleanup, true, turn -> {
                if (turn == null) {
                    cleanup.close();
                } else {
                    cleanup.pause(CLAIM_MILLIS, () -> delete(entry, cleanup));
                }
            });
        }
    }

    private static void delete(QueueEntry entry, Steps cleanup) {
        cleanup.commit(entry.deleteUnlessRewritten(), deleted -> cleanup.close());
    }
}
