package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Decides whether the bug fixes of command version 5 apply. They change what some commands of earlier versions do, so
 * they start at the membership entry that requires version 5. All servers thus switch at the same index, and older logs
 * replay unchanged. Call {@link #reload} first. Owned by the state machine's thread.
 */
final class VersionRules {
    private final Records records;
    private boolean corrected;
    private boolean hasVersion7Data;

    VersionRules(Records records) {
        this.records = records;
    }

    void reload() {
        corrected = records.get(Tables.CORRECTED_RULES) != null;
        hasVersion7Data = records.get(Tables.VERSION_7_DATA) != null;
    }

    /** Returns whether the bug fixes of command version 5 are in force. */
    boolean corrected() {
        return corrected;
    }

    void enableCorrections() {
        records.put(Tables.CORRECTED_RULES, new byte[0]);
        corrected = true;
    }

    /** Records that the state holds data, such as a long key, that releases before command version 7 would misread. */
    void markVersion7Data() {
        if (!hasVersion7Data) {
            records.put(Tables.VERSION_7_DATA, new byte[0]);
            hasVersion7Data = true;
        }
    }

    boolean hasVersion7Data() {
        return hasVersion7Data;
    }

    /** Returns whether the bug fixes of command version 5 could change the result of a command that is proposed now. */
    static boolean mayAffect(ByteBuffer command, LeaseTable leases) {
        int version = CommandCodec.version(command);
        if (version < CommandVersions.LEASES) {
            return false;
        }
        // One of the fixes matters only when the number of leases reaches its limit. Compare with half of the limit,
        // because commands that are not applied yet may create more leases.
        if (version >= CommandVersions.USERS
                || leases.count() >= leases.limits().leases() / 2) {
            return true;
        }
        try {
            return attachesSeveralKeys(CommandCodec.decode(command));
        } catch (MalformedCommandException malformed) {
            return false;
        }
    }

    private static boolean attachesSeveralKeys(Command command) {
        return command.unwrapped() instanceof Command.Txn txn
                && (leasedPuts(txn.then()) > 1 || leasedPuts(txn.otherwise()) > 1);
    }

    private static long leasedPuts(List<TxnOperation> operations) {
        return operations.stream()
                .filter(operation -> operation instanceof TxnOperation.Put put && put.lease() != 0)
                .count();
    }
}
