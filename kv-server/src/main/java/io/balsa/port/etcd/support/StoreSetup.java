package io.balsa.port.etcd.support;

import io.balsa.kv.CommandVersions;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.WriteResult;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the store in the state that etcd's API needs: history on, and a revision of at least 1. Thread-safe; one for each port. */
public final class StoreSetup {
    /** The interval between calls of {@link #check}. */
    public static final long INTERVAL_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.etcd.support.StoreSetup");
    private static final long TIMEOUT_MILLIS = 5_000;

    private final Node node;
    private final AtomicBoolean proposing = new AtomicBoolean();

    private volatile boolean hasClients;
    private volatile boolean areClientsRecorded;

    /** The newest revision that a write through this port has reported. A follower may not have applied it yet. */
    final AtomicLong writtenRevision = new AtomicLong();

    /** Creates the setup. {@code node} must forward writes to the leader. */
    public StoreSetup(Node node) {
        this.node = node;
    }

    boolean isReady() {
        NodeStatus.State state = node.status().state();
        return state.revision() > 0 && state.history().enabled();
    }

    /**
     * Turns history on in the background if the etcd port still needs that, so that history starts before the first
     * request.
     */
    public void check() {
        if (!isReady() && node.status().leader() != null && proposing.compareAndSet(false, true)) {
            prepare(TIMEOUT_MILLIS, result -> {
                if (result instanceof WriteResult.Applied) {
                    LOG.info("history is on, because the etcd port needs it");
                }
                proposing.set(false);
            });
        } else {
            keepCurrentRevisionWatchable();
        }
        recordClients();
    }

    /** Notes that the port serves a client, which a restore or recovery must know. */
    void noteClient() {
        if (!hasClients) {
            hasClients = true;
            recordClients();
        }
    }

    private void recordClients() {
        NodeStatus status = node.status();
        if (hasClients
                && !areClientsRecorded
                && status.membership().commandVersion() >= CommandVersions.ETCD_CLIENTS
                && status.membership().revision() <= status.log().commitIndex()
                && status.leader() != null
                && proposing.compareAndSet(false, true)) {
            prepare(TIMEOUT_MILLIS, result -> {
                areClientsRecorded = result instanceof WriteResult.Applied;
                proposing.set(false);
            });
        }
    }

    /**
     * Ensures that an etcd client can start a watch at the current revision. If history does not contain that
     * revision's changes, proposes a command that advances to a new, empty revision.
     */
    private void keepCurrentRevisionWatchable() {
        NodeStatus status = node.status();
        HistoryStatus history = status.state().history();
        if (history.enabled()
                && !history.hasChangesOf(status.state().revision())
                && status.leader() != null
                && proposing.compareAndSet(false, true)) {
            prepare(TIMEOUT_MILLIS, result -> proposing.set(false));
        }
    }

    void prepare(long timeoutMillis, Consumer<WriteResult> reply) {
        node.write(CommandCodec.encode(new HistoryCommand.AdvanceForEtcd()), timeoutMillis, reply);
    }
}
