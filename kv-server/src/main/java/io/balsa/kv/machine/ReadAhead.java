package io.balsa.kv.machine;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Performs the expensive reads of the next log entry incrementally, before it is applied: the keys of a transaction,
 * which may hold hundreds of megabytes, the range of a large delete, and the lease IDs that a new lease must skip. This
 * changes neither the state nor any result. Owned by the state machine's thread.
 */
final class ReadAhead {
    private static final long LARGEST_VALUE_WORK = 1 << 20;

    /** The most keys that are read ahead for range deletes; enough for both branches of a transaction. */
    private static final int SCANNED_MAX = 2 * Command.Txn.RANGE_KEYS_MAX;

    private final MeteredState state;
    private final Records records;
    private final LeaseTable leases;
    private final Revision revision;
    private final ArrayDeque<Key> unread = new ArrayDeque<>();

    /** The index of the log entry that is being read ahead. */
    private long index;

    private int scanned;
    private long scannedBytes;
    private @Nullable DeletedKeys largeDelete;
    private boolean needsLeaseId;

    ReadAhead(MeteredState state, Records records, LeaseTable leases, Revision revision) {
        this.leases = leases;
        this.revision = revision;
        this.state = state;
        this.records = records;
    }

    /** See {@link KvStateMachine#prepare}. */
    boolean proceed(ByteBuffer command, long workMax) {
        if (!command.hasRemaining() || CommandCodec.versionWithoutWriteId(command) == 1) {
            return true; // Version 1 commands need no read-ahead.
        }
        if (index != state.lastApplied() + 1) {
            index = state.lastApplied() + 1;
            findKeys(command, workMax);
        }
        if (largeDelete != null) {
            return largeDelete.proceed(workMax);
        }
        if (needsLeaseId && !leases.findUnusedId(revision.last() + 1, workMax)) {
            return false;
        }
        long before = state.work();
        while (!unread.isEmpty() && state.work() - before < workMax) {
            records.summarize(Tables.keyRecord(unread.remove()));
        }
        return unread.isEmpty();
    }

    /**
     * Returns the scan that finds the keys of the range delete being applied. If this class has already started that
     * scan ahead of time, it is reused.
     */
    DeletedKeys keysOf(Command.DeleteRange delete) {
        return largeDelete != null ? largeDelete : new DeletedKeys(state, delete);
    }

    /** Discards what was read, because the entry was applied or the state was replaced. */
    void reset() {
        index = 0;
        unread.clear();
        largeDelete = null;
        needsLeaseId = false;
        leases.resetUsedIds();
    }

    private void findKeys(ByteBuffer encoded, long workMax) {
        scanned = 0;
        scannedBytes = 0;
        try {
            Command decoded = CommandCodec.decode(encoded);
            Command command = decoded.unwrapped();
            if (command instanceof Command.DeleteRange delete && delete.isLarge()) {
                largeDelete = new DeletedKeys(state, delete);
            } else if (command instanceof Command.Txn txn) {
                // Each access counts, because without a summary each one reads the key's value again.
                List<Key> keys = new ArrayList<>();
                collect(txn, keys);
                if (keys.size() * LARGEST_VALUE_WORK > workMax) {
                    unread.addAll(new TreeSet<>(keys));
                }
                needsLeaseId = txn.mayCreateLease();
            } else {
                needsLeaseId = grantsLease(decoded);
            }
        } catch (MalformedCommandException malformed) {
            // Applying a malformed command reads nothing.
        }
    }

    private static boolean grantsLease(Command command) {
        return switch (command) {
            case Command.Authenticated authenticated -> grantsLease(authenticated.command());
            case Command.Idempotent idempotent -> grantsLease(idempotent.command());
            case Command.Sequenced sequenced -> grantsLease(sequenced.command());
            case Command.Fenced fenced -> grantsLease(fenced.command());
            case Command.WithLease withLease -> withLease.lease() == 0;
            case LeaseCommand.Grant _, LeaseCommand.Acquire _ -> true;
            case Command.Put _,
                    Command.Delete _,
                    Command.DeleteRange _,
                    Command.Txn _,
                    Command.Append _,
                    LeaseCommand _,
                    AccessCommand _,
                    HistoryCommand _ -> false;
        };
    }

    /** Collects the keys that a transaction may access. Range reads are skipped, because their size is limited. */
    private void collect(Command.Txn txn, List<Key> keys) {
        for (TxnCondition condition : txn.conditions()) {
            if (!(condition instanceof TxnCondition.OnLock)) {
                collectIfSingle(condition.range(), keys);
            }
        }
        for (List<TxnOperation> branch : List.of(txn.then(), txn.otherwise())) {
            for (TxnOperation operation : branch) {
                switch (operation) {
                    case TxnOperation.SingleKey singleKey -> keys.add(singleKey.key());
                    case TxnOperation.GetRange get -> collectIfSingle(get.read().range(), keys);
                    case TxnOperation.DeleteRange delete -> collectDeleted(delete.range(), keys);
                    case TxnOperation.Nested nested -> collect(nested.txn(), keys);
                    case TxnOperation.Append _, TxnOperation.Unlock _ -> {}
                }
            }
        }
    }

    private static void collectIfSingle(KeyRange range, List<Key> keys) {
        Key single = range.singleKey();
        if (single != null) {
            keys.add(single);
        }
    }

    private void collectDeleted(KeyRange range, List<Key> keys) {
        if (range.singleKey() != null) {
            collectIfSingle(range, keys);
        } else if (mayScanMore()) {
            Queries.scan(
                    state, Tables.keysFrom(range.start()), Tables.keysTo(range.end()), false, 0, (record, none) -> {
                        keys.add(Tables.key(record));
                        scanned++;
                        scannedBytes += record.length - 1;
                        return mayScanMore();
                    });
        }
    }

    private boolean mayScanMore() {
        return scanned < SCANNED_MAX && scannedBytes < Command.DeleteRange.LARGE_KEY_BYTES_MAX;
    }
}
