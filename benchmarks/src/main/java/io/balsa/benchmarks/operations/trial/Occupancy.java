package io.balsa.benchmarks.operations.trial;

import io.balsa.benchmarks.client.Store;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Checks the holders of one lock or semaphore: how many there are at a time, and their fencing tokens. Thread-safe. */
final class Occupancy {
    private final int sharersMax;
    private final AtomicInteger used = new AtomicInteger();
    private final AtomicLong lastToken = new AtomicLong();

    Occupancy(int sharersMax) {
        this.sharersMax = sharersMax;
    }

    /** Records a holder, which must {@link #leave} even if this throws. */
    void enter(boolean isExclusive, long token) {
        if (used.addAndGet(weight(isExclusive)) > sharersMax) {
            throw new WrongResultException("too many holders at a time");
        }
        if (token != Store.Grant.NO_TOKEN && lastToken.getAndSet(token) >= token) {
            throw new WrongResultException("a fencing token did not grow");
        }
    }

    void leave(boolean isExclusive) {
        used.addAndGet(-weight(isExclusive));
    }

    private int weight(boolean isExclusive) {
        return isExclusive ? sharersMax : 1;
    }
}
