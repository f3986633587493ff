package io.balsa.base.platform;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;

/**
 * Calls C functions that take and return integers and addresses. Variadic arguments work only on Linux. Thread-safe.
 *
 * <p>The JVM generates code for each distinct signature, which delays the start. All functions therefore share one
 * signature. On 64-bit systems, integers and pointers are passed in the same registers, and a function ignores the
 * registers that it does not need.
 */
@SuppressWarnings("restricted") // The jar's manifest enables native access.
public final class NativeCalls {
    private static final int ARGUMENTS_MAX = 6;

    private static final MethodHandle DOWNCALL = Linker.nativeLinker()
            .downcallHandle(
                    FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                    Linker.Option.captureCallState("errno"));

    /** The functions of the C library. */
    public static final SymbolLookup LIBC = Linker.nativeLinker().defaultLookup();

    /** The whole address space, in which an offset is an address. */
    public static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    private static final MemorySegment IGNORED_STATE = newCallState();

    private NativeCalls() {}

    /** Returns memory for {@link #callCapturing}. */
    public static MemorySegment newCallState() {
        return Arena.ofAuto().allocate(Linker.Option.captureStateLayout());
    }

    /** Calls a function. If it returns an {@code int}, only the lower half of the result is defined. */
    public static long call(MemorySegment function, long... arguments) {
        return callCapturing(IGNORED_STATE, function, arguments);
    }

    /** Like {@link #call}, and stores {@code errno} in {@code state}. */
    public static long callCapturing(MemorySegment state, MemorySegment function, long... arguments) {
        long[] all = Arrays.copyOf(arguments, ARGUMENTS_MAX);
        try {
            return (long) DOWNCALL.invokeExact(function, state, all[0], all[1], all[2], all[3], all[4], all[5]);
        } catch (RuntimeException | Error unchecked) {
            throw unchecked;
        } catch (Throwable impossible) {
            throw new AssertionError(impossible);
        }
    }
}
