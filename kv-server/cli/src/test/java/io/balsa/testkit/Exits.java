package io.balsa.testkit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Records the exits of one server that no signal from the test explains, across restarts. Thread-safe. */
final class Exits {
    static final Set<Integer> KILLED = Set.of(128 + 9);
    static final Set<Integer> HALTED = Set.of(70);

    /** SIGTERM may arrive before the server has installed its handler. */
    static final Set<Integer> TERMINATED = Set.of(0, 128 + 15);

    private final Set<Integer> expected = new HashSet<>();
    private final List<Integer> unexpected = new ArrayList<>();
    private @Nullable Process running;

    synchronized void started(Process process) {
        recordExit();
        running = process;
        expected.clear();
    }

    /** Accepts these exit codes from the current process, unless it has already exited. */
    synchronized void expect(Set<Integer> codes) {
        recordExit();
        expected.addAll(codes);
    }

    /** Returns the codes of the unexpected exits since the last call. */
    synchronized List<Integer> takeUnexpected() {
        recordExit();
        List<Integer> codes = List.copyOf(unexpected);
        unexpected.clear();
        return codes;
    }

    private void recordExit() {
        if (running != null && !running.isAlive()) {
            if (!expected.contains(running.exitValue())) {
                unexpected.add(running.exitValue());
            }
            running = null;
        }
    }
}
