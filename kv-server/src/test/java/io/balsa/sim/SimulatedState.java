package io.balsa.sim;

import io.balsa.kv.MemoryState;
import io.balsa.kv.State;
import io.balsa.kv.machine.Reference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A {@link MemoryState} that can simulate a full disk or a lost write, and reports each applied entry. */
final class SimulatedState implements State {
    interface AppliedHook {
        void applied(long index);
    }

    private MemoryState memory;
    private final AppliedHook hook;
    private final BooleanSupplier toleratesLoss;
    private final Runnable writeLost;
    private long loggedIndex = Long.MAX_VALUE;
    private boolean full;
    private boolean isLossPending;
    private boolean isDroppingWrite;

    /**
     * @param toleratesLoss checked before a write is dropped, because the cluster may have shrunk since the fault was
     *     scheduled
     * @param writeLost called after a write was dropped
     */
    SimulatedState(MemoryState memory, AppliedHook hook, BooleanSupplier toleratesLoss, Runnable writeLost) {
        this.memory = memory;
        this.hook = hook;
        this.toleratesLoss = toleratesLoss;
        this.writeLost = writeLost;
    }

    /** Silently drops the next write's changes to the keys and the revision. */
    void loseNextWrite() {
        isLossPending = true;
    }

    /** Returns whether {@link #loseNextWrite} is still waiting for a write. */
    boolean isLossPending() {
        return isLossPending;
    }

    MemoryState memory() {
        return memory;
    }

    void replaceWith(MemoryState snapshot) {
        memory = snapshot;
    }

    void setFull(boolean full) {
        this.full = full;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return memory.get(key);
    }

    @Override
    public void put(byte[] key, byte[] value) {
        if (!isLost(key)) {
            memory.put(key, value);
        }
    }

    @Override
    public void remove(byte[] key) {
        if (!isLost(key)) {
            memory.remove(key);
        }
    }

    /** Returns whether to drop this record. Every write stores the revision first, so that record starts the loss. */
    private boolean isLost(byte[] key) {
        if (isLossPending && Reference.isRevision(key)) {
            isDroppingWrite = toleratesLoss.getAsBoolean();
            isLossPending = isDroppingWrite;
        }
        return isDroppingWrite && (Reference.isRevision(key) || Reference.isUserKey(key));
    }

    @Override
    public void scan(byte[] start, byte @Nullable [] end, boolean reverse, Visitor visitor) {
        memory.scan(start, end, reverse, visitor);
    }

    @Override
    public void applied(long index) {
        memory.applied(index);
        if (isDroppingWrite) {
            isDroppingWrite = false;
            isLossPending = false;
            writeLost.run();
        }
        hook.applied(index);
    }

    @Override
    public void limitCheckpoints(long loggedIndex) {
        this.loggedIndex = loggedIndex;
    }

    /** Returns whether the Raft loop's limit rules out a checkpoint now. */
    boolean awaitsLog() {
        return lastApplied() > loggedIndex;
    }

    @Override
    public boolean hasCapacity() {
        return !full;
    }

    @Override
    public long lastApplied() {
        return memory.lastApplied();
    }

    @Override
    public long durableIndex() {
        return memory.durableIndex();
    }
}
