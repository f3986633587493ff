package io.balsa.port.etcd.server;

import io.balsa.port.admission.Budgets;
import io.balsa.port.admission.RefusalLog;
import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the open calls of all connections, since even an idle one occupies heap. A call takes one slot, and more if
 * its headers are large. Long-lived calls may take half of the slots. Thread-safe.
 */
final class CallLimit {
    private static final int SLOTS_MAX = 40_000;
    private static final int BUDGET_BYTES_PER_SLOT = 8 << 10;
    private static final int HEADER_BYTES_PER_SLOT = 2 << 10;

    /**
     * The slots for rejected calls whose error has not been sent yet. Only clients that do not read their responses can
     * fill them.
     */
    private static final int REJECTED_SLOTS_MAX = 8_192;

    /** The slots that only probes can take, because a failed probe restarts a busy server. */
    private static final int PROBE_SLOTS = 256;

    private final int max;
    private final RefusalLog refusals;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger rejected = new AtomicInteger();

    /** Creates a limit that is proportional to the response memory budget, which is half of the heap by default. */
    CallLimit(Budgets budgets) {
        max = (int) Math.min(SLOTS_MAX, budgets.limits().responseBytesMax() / BUDGET_BYTES_PER_SLOT);
        refusals = budgets.refusals();
    }

    static int slots(int headerBytes) {
        return 1 + headerBytes / HEADER_BYTES_PER_SLOT;
    }

    /** Takes slots for a new call. Returns false, and takes none, if too many calls are open. */
    boolean tryEnter(int slots, Method<?, ?> method) {
        int limit = method.kind().isLongLived() ? max / 2 : max + (Methods.isProbe(method) ? PROBE_SLOTS : 0);
        if (open.addAndGet(slots) <= limit) {
            return true;
        }
        open.addAndGet(-slots);
        refusals.warn("rejected a call on the etcd port because too many are open", RefusalLog.RAISE_HEAP);
        return false;
    }

    /**
     * Counts a rejected call, which occupies memory until it closes. Returns false if there are too many rejected
     * calls. The call is counted in either case.
     */
    boolean enterRejected(int slots) {
        return rejected.addAndGet(slots) <= REJECTED_SLOTS_MAX;
    }

    void leave(int slots, boolean wasRejected) {
        (wasRejected ? rejected : open).addAndGet(-slots);
    }

    /** Returns whether calls that make no progress should give up their slots. */
    boolean isScarce() {
        return open.get() > max / 2 * 9 / 10 || rejected.get() > REJECTED_SLOTS_MAX / 2;
    }

    int open() {
        return open.get() + rejected.get();
    }
}
