package io.balsa.sim;

import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;

/** Keeps the last events of a run for debugging. Lines are built only if tracing is enabled. */
final class Trace {
    /** Override with {@code JAVA_TOOL_OPTIONS=-Dbalsa.traceLines=N}. */
    private static final int LINES_MAX = Integer.getInteger("balsa.traceLines", 400);

    private final Scheduler scheduler;
    private final boolean enabled;
    private final ArrayDeque<String> lines = new ArrayDeque<>();

    Trace(Scheduler scheduler, boolean enabled) {
        this.scheduler = scheduler;
        this.enabled = enabled;
    }

    void add(Supplier<String> line) {
        if (!enabled) {
            return;
        }
        if (lines.size() == LINES_MAX) {
            lines.remove();
        }
        long micros = scheduler.nowMicros();
        lines.add(String.format("%4d.%06d  %s", micros / 1_000_000, micros % 1_000_000, line.get()));
    }

    /** Returns a one-line summary of a server's Raft state. */
    static String describe(SimulatedServer server) {
        SimulatedServer.Incarnation process = server.process();
        if (process == null) {
            return server.directoryId + " is down";
        }
        Membership membership = process.raft.membership();
        return server.directoryId + " is " + process.raft.role() + " in " + server.disk.hardState() + ", log "
                + process.raft.lastCompacted() + " to " + process.raft.lastLog() + ", commitIndex "
                + process.raft.commitIndex()
                + ", "
                + membership + " on "
                + membership.members().stream().map(Member::directoryId).toList();
    }

    List<String> lines() {
        return List.copyOf(lines);
    }
}
