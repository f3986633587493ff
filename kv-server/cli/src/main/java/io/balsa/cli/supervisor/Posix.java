package io.balsa.cli.supervisor;

import static jnr.constants.platform.Signal.SIGKILL;

import io.balsa.base.platform.Platform;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import jnr.constants.platform.Errno;
import jnr.constants.platform.Signal;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Memory;
import jnr.ffi.Pointer;

/** Process groups and signal dispositions on Linux and macOS. The numeric constants in this package are the same on both. */
final class Posix {
    static final String SHELL = "/bin/sh";

    private static final int PR_SET_CHILD_SUBREAPER = 36;
    private static final int WNOHANG = 1;
    private static final long SIG_DFL = 0;
    private static final long SIG_IGN = 1;

    /**
     * The size to allocate for an opaque C structure. The largest one is glibc's {@code posix_spawnattr_t}, with 336
     * bytes.
     */
    private static final int STRUCT_BYTES = 1024;

    final Libc libc;
    private final jnr.ffi.Runtime runtime;

    /**
     * Loads the C library. On Linux, this process adopts its orphaned descendants from now on, so that it can find and reap them.
     *
     * @throws IOException if this system lacks something that is needed
     */
    Posix() throws IOException {
        if (!Platform.CURRENT.hasProcessGroups()) {
            throw new IOException("this system is neither Linux nor macOS");
        }
        if (!Files.isExecutable(Path.of(SHELL))) {
            throw new IOException(SHELL + " is missing");
        }
        try {
            libc = LibraryLoader.create(Libc.class)
                    .failImmediately()
                    .load(jnr.ffi.Platform.getNativePlatform().getStandardCLibraryName());
            runtime = jnr.ffi.Runtime.getRuntime(libc);
            if (Platform.CURRENT.adoptsOrphans()) {
                libc.prctl(PR_SET_CHILD_SUBREAPER, 1);
            }
        } catch (LinkageError failed) {
            throw new IOException("cannot load a native library from " + System.getProperty("java.io.tmpdir"), failed);
        }
    }

    /** Returns zeroed native memory, which is freed when the pointer becomes unreachable. */
    Pointer allocate(int bytes) {
        return Memory.allocateDirect(runtime, bytes, true);
    }

    Pointer struct() {
        return allocate(STRUCT_BYTES);
    }

    int addressSize() {
        return runtime.addressSize();
    }

    void signalGroup(int group, Signal signal) {
        libc.kill(-group, signal.intValue());
    }

    boolean groupExists(int group) {
        return libc.kill(-group, 0) == 0 || runtime.getLastError() == Errno.EPERM.intValue();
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
        Pointer action = struct();
        libc.sigaction(signal.intValue(), null, action);
        return action.getAddress(0) == SIG_IGN;
    }

    /** Takes the signal's default action. For a stop signal, returns when this process is continued. */
    void raise(Signal signal) {
        with(signal, SIG_DFL, () -> libc.raise(signal.intValue()));
    }

    /** Signals the other processes of this process's group: a calling script, or the rest of a pipeline. */
    void signalCallers(Signal signal) {
        ignoring(signal, () -> signalGroup(0, signal));
    }

    void ignoring(Signal signal, Runnable task) {
        with(signal, SIG_IGN, task);
    }

    private void with(Signal signal, long disposition, Runnable task) {
        Pointer previous = struct();
        libc.sigaction(signal.intValue(), null, previous);
        libc.signal(signal.intValue(), disposition);
        try {
            task.run();
        } finally {
            libc.sigaction(signal.intValue(), previous, null);
            Reference.reachabilityFence(previous);
        }
    }
}
