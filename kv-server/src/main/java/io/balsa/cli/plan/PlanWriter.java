package io.balsa.cli.plan;

import io.balsa.cli.plan.WritePlan.Write;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.KeyValue;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnCondition;
import io.balsa.client.TxnOperation;
import io.balsa.client.TxnResult;
import java.io.IOException;
import java.util.List;

/** Applies a plan. Every write is conditional on the revision that its key had when the plan was made. */
public final class PlanWriter {
    private final BalsaClient client;
    private final CallOption[] options;
    private final String participle;

    private long applied;
    private long firstRevision;
    private long lastRevision;

    /** Creates a writer whose messages use {@code participle}, such as "rolled back". */
    public PlanWriter(BalsaClient client, List<CallOption> options, String participle) {
        this.participle = participle;
        this.client = client;
        this.options = options.toArray(CallOption[]::new);
    }

    /**
     * Commits the transactions in order, and stops at the first one that fails.
     *
     * @throws PreconditionFailedException if a key was changed or a lease ended after the plan was made
     */
    public void apply(WritePlan plan) throws IOException {
        for (long i = 0; i < plan.transactions(); i++) {
            List<Write> writes = plan.nextTransaction();
            lastRevision = commit(writes);
            firstRevision = i == 0 ? lastRevision : firstRevision;
            applied += writes.size();
        }
    }

    /** Returns the number of writes that are known to have been applied. */
    public long applied() {
        return applied;
    }

    /** Returns the revision just before the first write. Rolling back to it undoes the plan. */
    public long undoRevision() {
        return firstRevision - 1;
    }

    public long lastRevision() {
        return lastRevision;
    }

    private long commit(List<Write> writes) {
        Txn txn = Txn.when(writes.stream()
                        .map(write -> Txn.modRevision(write.key(), write.expectedRevision()))
                        .toArray(TxnCondition[]::new))
                .then(writes.stream().map(PlanWriter::operation).toArray(TxnOperation[]::new));
        TxnResult result;
        try {
            result = client.commit(txn, options);
        } catch (NotAppliedException failure) {
            throw failure.code().equals(LeaseCheck.LEASE_NOT_FOUND) ? conflict("the lease of a key ended") : failure;
        }
        if (!result.succeeded()) {
            throw conflict("another client changed " + changedKey(writes));
        }
        return result.revision();
    }

    private static TxnOperation operation(Write write) {
        byte[] value = write.value();
        if (value == null) {
            return Txn.delete(write.key());
        }
        return write.lease() == 0 ? Txn.put(write.key(), value) : Txn.put(write.key(), value, write.lease());
    }

    private String changedKey(List<Write> writes) {
        for (Write write : writes) {
            if (client.get(write.key()).map(KeyValue::modRevision).orElse(0L) != write.expectedRevision()) {
                return "'" + Values.escaped(write.key().toString()) + "'";
            }
        }
        return "a key";
    }

    private PreconditionFailedException conflict(String cause) {
        return new PreconditionFailedException(
                cause + " after the changes were listed" + (applied == 0 ? "; nothing was " + participle : ""), 0);
    }
}
