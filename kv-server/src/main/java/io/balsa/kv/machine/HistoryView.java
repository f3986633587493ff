package io.balsa.kv.machine;

import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HistoryStatus;

/** A live view of a state machine's history, which cannot change the replicated state. Owned by the same thread. */
public final class HistoryView {
    private final History history;
    private final HistoryQueries queries;

    HistoryView(History history, HistoryQueries queries) {
        this.history = history;
        this.queries = queries;
    }

    public HistoryStatus status() {
        return history.status();
    }

    public boolean isEnabled() {
        return history.isEnabled();
    }

    /** Returns whether the etcd port has had a client. Before command version 12, its only trace is that history is on. */
    public boolean mayHaveServedEtcdClients() {
        return history.mayHaveServedEtcdClients();
    }

    /** Returns whether history is on, but records no times until a {@link HistoryCommand.Stamp} is applied. */
    public boolean awaitsFirstStamp() {
        return history.isEnabled() && !history.times.hasBegun();
    }

    /**
     * Returns how often the leader must propose {@link HistoryCommand.Trim}; {@link Long#MAX_VALUE} while history is
     * empty.
     */
    public long millisBetweenTrims() {
        return history.millisBetweenTrims();
    }

    /**
     * Returns the time left until the changes of the current revision exceed the history's age limit. This time passes
     * only as {@link HistoryCommand.Trim} commands advance the history's clock.
     */
    public long millisUntilCurrentChangesExpire() {
        return history.millisUntilCurrentChangesExpire();
    }

    /** Returns whether a {@link HistoryCommand.Trim} would remove something now. */
    public boolean hasChangesToDrop() {
        return history.hasBlockToDrop();
    }

    /** Discards the progress of a history query that stopped at its work limit and will not be resumed. */
    public void abandonQuery() {
        queries.abandon();
    }
}
