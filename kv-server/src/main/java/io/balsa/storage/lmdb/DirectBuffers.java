package io.balsa.storage.lmdb;

import io.balsa.base.platform.NativeCalls;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Comparator;
import jnr.ffi.Pointer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.BufferProxy;
import org.lmdbjava.DbiFlagSet;

/**
 * Passes direct buffers to and from LMDB without copying. The proxy that comes with lmdbjava does the same, but needs
 * {@code --add-opens} and {@code sun.misc.Unsafe}. This one supports cursors, but not lmdbjava's key ranges.
 */
final class DirectBuffers extends BufferProxy<ByteBuffer> {
    static final DirectBuffers PROXY = new DirectBuffers();

    /** Stands for a key or value until LMDB has returned one. */
    private static final ByteBuffer NONE = ByteBuffer.allocateDirect(0);

    private DirectBuffers() {}

    @Override
    protected ByteBuffer allocate() {
        return NONE;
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
    protected @Nullable Pointer in(ByteBuffer buffer, Pointer value) {
        return in(buffer, buffer.remaining(), value);
    }

    /** Points an LMDB value at the buffer. Returns null, because there is no copy for the caller to keep reachable. */
    @Override
    protected @Nullable Pointer in(ByteBuffer buffer, int size, Pointer value) {
        if (!buffer.isDirect()) {
            throw new IllegalArgumentException("LMDB needs a direct buffer");
        }
        value.putLongLong(STRUCT_FIELD_OFFSET_SIZE, size);
        value.putLongLong(
                STRUCT_FIELD_OFFSET_DATA, MemorySegment.ofBuffer(buffer).address());
        return null;
    }

    @Override
    protected ByteBuffer out(ByteBuffer previous, Pointer value) {
        int size = Math.max(0, (int) field(value, STRUCT_FIELD_OFFSET_SIZE)); // A damaged page can have any size.
        return NativeCalls.MEMORY
                .asSlice(field(value, STRUCT_FIELD_OFFSET_DATA), size)
                .asByteBuffer();
    }

    /** Reading through the pointer would slow a listing by several percent. */
    private static long field(Pointer struct, int offset) {
        return NativeCalls.MEMORY.get(ValueLayout.JAVA_LONG_UNALIGNED, struct.address() + offset);
    }

    @Override
    public Comparator<ByteBuffer> getComparator(DbiFlagSet flags) {
        throw new UnsupportedOperationException("LMDB compares the keys");
    }

    @Override
    protected boolean containsPrefix(ByteBuffer buffer, ByteBuffer prefix) {
        throw new UnsupportedOperationException("use a cursor");
    }

    @Override
    protected ByteBuffer prefixSuccessor(ByteBuffer prefix) {
        throw new UnsupportedOperationException("use a cursor");
    }
}
