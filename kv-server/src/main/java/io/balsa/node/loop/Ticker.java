package io.balsa.node.loop;

import java.util.Collections;
import java.util.List;

/**
 * Turns the time that has passed into inputs of the {@link RaftLoop}. All times are in one unit, on one monotonic clock.
 *
 * <p>An idle loop sleeps through the ticks at which nothing is due. They run before the next turn's other inputs, so Raft sees the
 * same sequence as without the sleep. Any further delay was a pause or a blocking write, whose ticks are only reported.
 */
public final class Ticker {
    private final long period;
    private long nextTick;
    private int sleepTicks;

    public Ticker(long now, long period) {
        this.period = period;
        this.nextTick = now + period;
    }

    /** Returns when the loop must run next if it gets no input. */
    public long wakeUp() {
        return nextTick + sleepTicks * period;
    }

    /** Lets the loop sleep through that many ticks, or until its next input; see {@link RaftLoop#idleTicks}. */
    public void sleep(int ticks) {
        sleepTicks = ticks;
    }

    /** Returns how many ticks the loop has slept through so far. */
    public int sleptTicks(long now) {
        return Math.min(dueTicks(now), sleepTicks);
    }

    private int dueTicks(long now) {
        long late = now - nextTick;
        return late < 0 ? 0 : (int) Math.min(Integer.MAX_VALUE, 1 + late / period);
    }

    /**
     * Ends any sleep, and adds the time since the last tick to a turn's inputs.
     *
     * @param lateTicksMax how many of the ticks after the sleep may run
     * @return false if no tick was due
     */
    public boolean addTicks(List<Input> inputs, long now, int lateTicksMax) {
        int due = dueTicks(now);
        int slept = sleptTicks(now);
        sleepTicks = 0;
        if (due == 0) {
            return false;
        }
        nextTick += due * period;
        int ticks = Math.min(due - slept, lateTicksMax);
        int missed = due - slept - ticks;
        if (missed > 0) {
            inputs.addFirst(loop -> loop.missedTicks(missed));
        }
        inputs.addAll(0, Collections.nCopies(slept, RaftLoop::tick));
        inputs.addAll(Collections.nCopies(ticks, RaftLoop::tick));
        return true;
    }
}
