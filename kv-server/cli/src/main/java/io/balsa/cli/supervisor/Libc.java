package io.balsa.cli.supervisor;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;

/**
 * The C functions for which Java has no equivalent. Not thread-safe.
 *
 * <p>The JVM generates code for each distinct signature, which delays a command's start. All functions therefore share
 * one signature. On 64-bit systems, integers and pointers are passed in the same registers, and a function ignores the
 * registers that it does not need.
 */
@SuppressWarnings("restricted") // The jar's manifest enables native access.
final class Libc {
    private static final int ARGUMENTS_MAX = 6;

    private final SymbolLookup functions;
    private final MethodHandle downcall;
    private final MemorySegment errno;

    /** @throws IOException if this JVM cannot call C functions */
    Libc() throws IOException {
        if (ADDRESS.byteSize() != Long.BYTES) {
            throw new IOException("this is not a 64-bit JVM; set JAVA_HOME to one");
        }
        try {
            Linker linker = Linker.nativeLinker();
            functions = linker.defaultLookup();
            downcall = linker.downcallHandle(
                    FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                    Linker.Option.captureCallState("errno"));
        } catch (UnsupportedOperationException | IllegalCallerException | LinkageError failed) {
            throw new IOException("this JVM does not allow native calls; use a standard 64-bit JVM that does", failed);
        }
        errno = Arena.global().allocate(Linker.Option.captureStateLayout());
    }

    /**
     * Calls a function that takes integers and addresses, and returns an {@code int}. Variadic arguments work only on
     * Linux.
     */
    int call(String function, long... arguments) {
        return (int) invoke(function, arguments);
    }

    private long invoke(String function, long... arguments) {
        long[] all = Arrays.copyOf(arguments, ARGUMENTS_MAX);
        MemorySegment address = functions.findOrThrow(function);
        try {
            return (long) downcall.invokeExact(address, errno, all[0], all[1], all[2], all[3], all[4], all[5]);
        } catch (RuntimeException | Error unchecked) {
            throw unchecked;
        } catch (Throwable impossible) {
            throw new AssertionError(impossible);
        }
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
        return MemorySegment.ofAddress(invoke("strerror", error))
                .reinterpret(Integer.MAX_VALUE)
                .getString(0);
    }
}
