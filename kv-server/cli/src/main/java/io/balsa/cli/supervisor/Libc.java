package io.balsa.cli.supervisor;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.balsa.base.platform.NativeCalls;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** The C functions for which Java has no equivalent. Not thread-safe. */
final class Libc {
    private final MemorySegment errno;

    /** @throws IOException if this JVM cannot call C functions */
    Libc() throws IOException {
        if (ADDRESS.byteSize() != Long.BYTES) {
            throw new IOException("this is not a 64-bit JVM; set JAVA_HOME to one");
        }
        try {
            errno = NativeCalls.newCallState();
        } catch (LinkageError failed) {
            throw new IOException("this JVM does not allow native calls; use a standard 64-bit JVM that does", failed);
        }
    }

    /** Calls a function that returns an {@code int}; see {@link NativeCalls}. */
    int call(String function, long... arguments) {
        return (int) invoke(function, arguments);
    }

    private long invoke(String function, long... arguments) {
        return NativeCalls.callCapturing(errno, NativeCalls.LIBC.findOrThrow(function), arguments);
    }

    /** Returns the error number of the last call. */
    int errno() {
        return errno.toArray(JAVA_INT)[0];
    }

    /** Waits for a child, and stores its status in the array's first element. */
    int waitpid(int pid, int[] status, int options) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(JAVA_INT);
            int child = call("waitpid", pid, result.address(), options);
            status[0] = result.toArray(JAVA_INT)[0];
            return child;
        }
    }

    int getpgid(int pid) {
        return call("getpgid", pid);
    }

    int getsid(int pid) {
        return call("getsid", pid);
    }

    int kill(int pid, int signal) {
        return call("kill", pid, signal);
    }

    int open(String path, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            return call("open", arena.allocateFrom(path).address(), flags);
        }
    }

    int tcgetpgrp(int terminal) {
        return call("tcgetpgrp", terminal);
    }

    String strerror(int error) {
        return NativeCalls.MEMORY.getString(invoke("strerror", error));
    }
}
