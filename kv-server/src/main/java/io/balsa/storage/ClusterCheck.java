package io.balsa.storage;

import io.balsa.kv.machine.KvStateMachine;
import io.balsa.kv.machine.StateRecords;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipCodec;
import io.balsa.storage.log.EntryCodec;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Compares the clusters that a store's identity file, state and log belong to (row 15 of {@code DamageRules}). A part that names no
 * cluster matches any.
 *
 * @param identityUuid the committed UUID in the identity file, or an empty string
 * @param stateUuid the UUID in the state's membership, or an empty string
 * @param logTag the log's {@link EntryCodec#clusterTag}, or that of its membership entries if it has stored none
 */
record ClusterCheck(Path store, String identityUuid, String stateUuid, int logTag) {
    /** Decodes the state record under {@link StateRecords#membershipKey}, which is null before the first membership. */
    static Membership membership(byte @Nullable [] record) {
        if (record == null) {
            return Membership.NONE;
        }
        KvStateMachine.RecordedMembership recorded = StateRecords.membership(record);
        return MembershipCodec.decode(recorded.index(), recorded.command());
    }

    /** Returns {@code known}, or else the tag of the cluster that this entry names, or 0. */
    static int logTag(int known, LogEntry entry) {
        return known == 0 && entry.kind() == LogEntry.Kind.MEMBERSHIP
                ? EntryCodec.clusterTag(entry.membership().clusterUuid())
                : known;
    }

    /** Returns why the state must not be used, or null. Without a UUID in the identity, either part may be the wrong one. */
    @Nullable
    String stateProblem() {
        if (identityUuid.isEmpty()) {
            return logDiffersFrom(stateUuid)
                    ? store.resolve("state") + " belongs to another cluster than the log."
                    : null;
        }
        return stateUuid.isEmpty() || stateUuid.equals(identityUuid)
                ? null
                : store.resolve("state") + " belongs to another cluster, with UUID " + stateUuid
                        + ", but the identity file names " + identityUuid + ".";
    }

    /** Returns why the log must not be used, or null. */
    @Nullable
    String logProblem() {
        if (identityUuid.isEmpty()) {
            return logDiffersFrom(stateUuid)
                    ? store.resolve("log") + " belongs to another cluster than the state."
                    : null;
        }
        return logDiffersFrom(identityUuid)
                ? store.resolve("log") + " belongs to another cluster than the identity file, which names UUID "
                        + identityUuid + "."
                : null;
    }

    /** Returns whether only the identity names its cluster, so that it may be the wrong file itself. */
    boolean isIdentityOutvoted() {
        return !logDiffersFrom(stateUuid) && (stateProblem() != null || (stateUuid.isEmpty() && logProblem() != null));
    }

    private boolean logDiffersFrom(String uuid) {
        return logTag != 0 && !uuid.isEmpty() && logTag != EntryCodec.clusterTag(uuid);
    }
}
