package io.balsa.storage.lmdb;

import static java.lang.invoke.MethodType.methodType;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import jnr.ffi.Pointer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.BufferProxy;

/**
 * Passes direct buffers to and from LMDB without copying. The proxy that comes with lmdbjava does the same, but needs
 * {@code --add-opens}, which an application that embeds a server should not have to set. {@code sun.misc.Unsafe} is
 * called through constant method handles, because the compiler's warning about it cannot be suppressed.
 */
public final class DirectBuffers extends BufferProxy<ByteBuffer> {
    private static final Object UNSAFE = unsafe();
    private static final MethodHandle GET_LONG = method("getLong", methodType(long.class, Object.class, long.class));
    private static final MethodHandle PUT_LONG =
            method("putLong", methodType(void.class, Object.class, long.class, long.class));
    private static final MethodHandle PUT_INT =
            method("putInt", methodType(void.class, Object.class, long.class, int.class));
    private static final MethodHandle INVOKE_CLEANER =
            method("invokeCleaner", methodType(void.class, ByteBuffer.class));
    private static final long ADDRESS = offset("address");
    private static final long CAPACITY = offset("capacity");

    /** The template for new buffers. A duplicate owns no memory, so it can be pointed at any address. */
    private static final ByteBuffer EMPTY = ByteBuffer.allocateDirect(0);

    static final DirectBuffers PROXY = new DirectBuffers();

    private DirectBuffers() {}

    private static Object unsafe() {
        try {
            Field instance = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            return instance.get(null);
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException("LMDB needs the JVM option --add-modules=jdk.unsupported", missing);
        }
    }

    private static MethodHandle method(String name, MethodType type) {
        try {
            return MethodHandles.lookup().bind(UNSAFE, name, type);
        } catch (ReflectiveOperationException removed) {
            throw new IllegalStateException("LMDB needs sun.misc.Unsafe." + name + ", which this JDK lacks", removed);
        }
    }

    private static long offset(String field) {
        MethodHandle offset = method("objectFieldOffset", methodType(long.class, Field.class));
        try {
            return (long) offset.invokeExact(Buffer.class.getDeclaredField(field));
        } catch (Throwable denied) {
            throw new IllegalStateException("LMDB needs the JVM option --sun-misc-unsafe-memory-access=allow", denied);
        }
    }

    /** Frees a buffer from {@link ByteBuffer#allocateDirect} immediately. Any later access may crash the process. */
    public static void free(ByteBuffer buffer) {
        try {
            INVOKE_CLEANER.invokeExact(buffer);
        } catch (Throwable impossible) {
            throw new LinkageError("invokeCleaner", impossible);
        }
    }

    /** Returns a new, empty buffer of the given size, and {@linkplain #free frees} the old one. */
    public static ByteBuffer replace(ByteBuffer old, int bytes) {
        ByteBuffer replacement = ByteBuffer.allocateDirect(bytes);
        free(old);
        return replacement;
    }

    @Override
    protected ByteBuffer allocate() {
        return EMPTY.duplicate();
    }

    @Override
    protected void deallocate(ByteBuffer buffer) {}

    @Override
    protected byte[] getBytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }

    @Override
    protected Comparator<ByteBuffer> getSignedComparator() {
        return ByteBuffer::compareTo;
    }

    @Override
    protected Comparator<ByteBuffer> getUnsignedComparator() {
        return (one, other) -> Arrays.compareUnsigned(getBytes(one), getBytes(other));
    }

    @Override
    protected @Nullable Pointer in(ByteBuffer buffer, Pointer value) {
        return in(buffer, buffer.remaining(), value);
    }

    /** Points an LMDB value at the buffer. Returns null, because there is no copy for the caller to keep reachable. */
    @Override
    protected @Nullable Pointer in(ByteBuffer buffer, int size, Pointer value) {
        if (!buffer.isDirect()) {
            throw new IllegalArgumentException("LMDB needs a direct buffer");
        }
        long struct = value.address();
        putLong(null, struct + STRUCT_FIELD_OFFSET_SIZE, size);
        putLong(null, struct + STRUCT_FIELD_OFFSET_DATA, getLong(buffer, ADDRESS) + buffer.position());
        return null;
    }

    @Override
    protected ByteBuffer out(ByteBuffer buffer, Pointer value) {
        long struct = value.address();
        putLong(buffer, ADDRESS, getLong(null, struct + STRUCT_FIELD_OFFSET_DATA));
        putInt(buffer, CAPACITY, (int) getLong(null, struct + STRUCT_FIELD_OFFSET_SIZE));
        return buffer.clear();
    }

    /** Reads a field of {@code object} or, if that is null, the memory at the absolute address {@code offset}. */
    private static long getLong(@Nullable Object object, long offset) {
        try {
            return (long) GET_LONG.invokeExact(object, offset);
        } catch (Throwable impossible) {
            throw new LinkageError("getLong", impossible);
        }
    }

    private static void putLong(@Nullable Object object, long offset, long value) {
        try {
            PUT_LONG.invokeExact(object, offset, value);
        } catch (Throwable impossible) {
            throw new LinkageError("putLong", impossible);
        }
    }

    private static void putInt(Object object, long offset, int value) {
        try {
            PUT_INT.invokeExact(object, offset, value);
        } catch (Throwable impossible) {
            throw new LinkageError("putInt", impossible);
        }
    }
}
