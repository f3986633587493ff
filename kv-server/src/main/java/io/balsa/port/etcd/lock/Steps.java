package io.balsa.port.etcd.lock;

import io.balsa.kv.Change;
import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Outcome;
import io.balsa.port.watch.Selection;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps (transactions, watches and delays) of a call that waits for a lock, or of its cleanup, one at a time.
 * Starting a step cancels the previous step's watch. Owned by one event loop.
 */
interface Steps {
    /** Submits a transaction, and retries it until its outcome is known. It may therefore be applied more than once. */
    void commit(Command.Txn txn, Consumer<Outcome.Transacted> next);

    /**
     * Watches keys.
     *
     * @param keys selects the keys for the given identity
     * @param after only changes after this revision are reported
     * @param onChange receives each change, or null if some were compacted
     */
    void watch(Function<Credential, Selection> keys, long after, Consumer<@Nullable Change> onChange);

    void pause(long millis, Runnable next);

    /** Ends the current step, and ignores later ones. A submitted transaction may still be applied. */
    void close();
}
