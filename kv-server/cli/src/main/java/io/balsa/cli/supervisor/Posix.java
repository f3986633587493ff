package io.balsa.cli.supervisor;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static jnr.constants.platform.Signal.SIGKILL;

import io.balsa.base.platform.Platform;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import jnr.constants.platform.Signal;

/** Process groups and signal dispositions on Linux and macOS. The numeric constants in this package are the same on both. */
final class Posix {
    static final String SHELL = "/bin/sh";

    private static final int PR_SET_CHILD_SUBREAPER = 36;
    private static final int EPERM = 1;
    private static final int WNOHANG = 1;
    private static final long NULL = 0;
    private static final long SIG_DFL = 0;
    private static final long SIG_IGN = 1;

    /**
     * The size to allocate for an opaque C structure. The largest one is glibc's {@code posix_spawnattr_t}, with 336
     * bytes.
     */
    private static final int STRUCT_BYTES = 1024;

    final Libc libc;

    /**
     * Loads the C library. On Linux, this process adopts its orphaned descendants from now on, so that it can find and reap them.
     *
     * @throws IOException if this system lacks something that is needed
     */
    Posix() throws IOException {
        if (!Platform.CURRENT.hasProcessGroups()) {
            throw new IOException("this system is neither Linux nor macOS; on Windows, use WSL or the Java client");
        }
        if (!Files.isExecutable(Path.of(SHELL))) {
            throw new IOException(SHELL + " is missing; install a POSIX shell");
        }
        libc = new Libc();
        if (Platform.CURRENT.adoptsOrphans()) {
            libc.call("prctl", PR_SET_CHILD_SUBREAPER, 1);
        }
    }

    /** Returns zeroed memory for an opaque C structure. */
    static MemorySegment struct(Arena arena) {
        return arena.allocate(STRUCT_BYTES, Long.BYTES);
    }

    void signalGroup(int group, Signal signal) {
        libc.kill(-group, signal.intValue());
    }

    boolean groupExists(int group) {
        return libc.kill(-group, 0) == 0 || libc.errno() == EPERM;
    }

    /**
     * Kills a child process, or a process group if {@code target} is negative, and reaps the killed processes that are
     * children of this one.
     */
    void killAndReap(int target) {
        libc.kill(target, SIGKILL.intValue());
        while (libc.waitpid(target, new int[1], 0) > 0) {
            // Reap until no such child is left.
        }
    }

    void reapExited() {
        while (libc.waitpid(-1, new int[1], WNOHANG) > 0) {
            // Reap until only running children are left.
        }
    }

    boolean isIgnored(Signal signal) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment action = struct(arena);
            libc.call("sigaction", signal.intValue(), NULL, action.address());
            return action.toArray(JAVA_LONG)[0] == SIG_IGN;
        }
    }

    /** Takes the signal's default action. For a stop signal, returns when this process is continued. */
    void raise(Signal signal) {
        with(signal, SIG_DFL, () -> libc.call("raise", signal.intValue()));
    }

    /** Signals the other processes of this process's group: a calling script, or the rest of a pipeline. */
    void signalCallers(Signal signal) {
        ignoring(signal, () -> signalGroup(0, signal));
    }

    void ignoring(Signal signal, Runnable task) {
        with(signal, SIG_IGN, task);
    }

    private void with(Signal signal, long disposition, Runnable task) {
        try (Arena arena = Arena.ofConfined()) {
            long previous = struct(arena).address();
            libc.call("sigaction", signal.intValue(), NULL, previous);
            libc.call("signal", signal.intValue(), disposition);
            try {
                task.run();
            } finally {
                libc.call("sigaction", signal.intValue(), previous, NULL);
            }
        }
    }
}
