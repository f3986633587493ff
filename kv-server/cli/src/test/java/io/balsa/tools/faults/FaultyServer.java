package io.balsa.tools.faults;

import io.balsa.testkit.FailureMonitor;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Checks how a server reacts to a disk fault. */
final class FaultyServer {
    private static final int EXIT_HALTED = 70;
    private static final String HALTED = " halted after a storage failure";

    /** The failures of a server whose disk rejects writes. */
    static final List<String> STORAGE_HALT = List.of(HALTED, FailureMonitor.exit(EXIT_HALTED));

    private static final long STALL_NANOS = 4_000_000_000L;

    /** Longer than the client timeout, because all writers may be blocked on this server. */
    private static final Duration REACTION_MAX = Duration.ofSeconds(30);

    private static final Duration FAULT_DELAY_MAX = Duration.ofSeconds(3);

    private final Trial trial;
    private final ServerProcess server;
    private final int rejectedBefore;
    private final int loggedBefore;
    private long index;
    private long indexSinceNanos;
    private long othersIndex;

    /** Must be called before the fault is injected. */
    FaultyServer(Trial trial, ServerProcess server) throws IOException {
        this.trial = trial;
        this.server = server;
        this.rejectedBefore = trial.cluster().kv().rejections("space_quota");
        this.loggedBefore = server.logged().length();
    }

    /** Returns the server's output since this object was created. */
    String newOutput() throws IOException {
        return server.logged().substring(loggedBefore);
    }

    /**
     * Waits for the server to halt with a message, and records its reaction.
     *
     * @param mayReject whether it may instead reject writes for lack of space, or stop appending while the others
     *     continue
     * @param entriesMax the number of entries by which its log may still grow
     */
    void awaitReaction(boolean mayReject, int entriesMax) throws IOException, InterruptedException {
        isLogStalled();
        // Give the fault time to take effect.
        Wait.becomesTrue(FAULT_DELAY_MAX, () -> !server.isAlive());
        long last = trial.testbed().lastLogIndex(server) + entriesMax;
        boolean reacted = Wait.becomesTrue(
                REACTION_MAX,
                () -> !server.isAlive()
                        || (mayReject && rejectsWrites())
                        || trial.testbed().lastLogIndex(server) > last);
        if (!reacted || trial.testbed().lastLogIndex(server) > last) {
            trial.history().violation("fault ignored: " + server + " serves as if its disk had not failed");
        } else if (server.isAlive()) {
            trial.count(
                    trial.cluster().kv().rejections("space_quota") > rejectedBefore
                            ? "disk faults: writes rejected with space_quota"
                            : "disk faults: the server stopped appending");
        } else {
            int exit = server.awaitExit();
            if (exit != EXIT_HALTED || !newOutput().contains(HALTED)) {
                trial.history().violation("no message: " + server + " exited with code " + exit);
            }
            trial.count("disk faults: the server halted with a message");
        }
    }

    private boolean rejectsWrites() {
        return trial.cluster().kv().rejections("space_quota") > rejectedBefore || isLogStalled();
    }

    /** Returns whether the server's log has not grown for a while, although another server's has. */
    private boolean isLogStalled() {
        long now = System.nanoTime();
        long found = trial.testbed().lastLogIndex(server);
        List<ServerProcess> others = trial.cluster().othersThan(server);
        long othersNow =
                others.stream().mapToLong(trial.testbed()::lastLogIndex).max().orElse(-1);
        if (found != index || indexSinceNanos == 0) {
            index = found;
            indexSinceNanos = now;
            othersIndex = othersNow;
        }
        return now - indexSinceNanos > STALL_NANOS && othersNow > Math.max(othersIndex, index);
    }
}
