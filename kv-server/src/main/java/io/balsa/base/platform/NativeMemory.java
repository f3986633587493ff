package io.balsa.base.platform;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Allocates direct buffers that can be freed immediately, because the garbage collector might not do so for hours. A
 * shared {@link Arena} could too, but closing one waits for every running thread. Like Netty's buffers, these are
 * counted separately against {@code -XX:MaxDirectMemorySize}. Thread-safe.
 */
@SuppressWarnings("restricted") // The jar's manifest enables native access.
public final class NativeMemory {
    private static final long BYTES_MAX = directMemoryLimit();
    private static final int RETRIES_MAX = 50;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final MemorySegment CALLOC = NativeCalls.LIBC.findOrThrow("calloc");
    private static final MemorySegment FREE = NativeCalls.LIBC.findOrThrow("free");

    private static final Map<Long, Block> BLOCKS = new ConcurrentHashMap<>();
    private static final AtomicLong USED_BYTES = new AtomicLong();

    /** Refers to the scope of its buffer, which distinguishes it from other blocks that have had its address. */
    private static final class Block extends WeakReference<MemorySegment.Scope> {
        final long address;
        final int bytes;

        Block(MemorySegment.Scope scope, long address, int bytes) {
            super(scope);
            this.address = address;
            this.bytes = bytes;
        }

        void free() {
            if (BLOCKS.remove(address, this)) {
                NativeCalls.call(FREE, address);
                USED_BYTES.addAndGet(-bytes);
            }
        }
    }

    private NativeMemory() {}

    private static long directMemoryLimit() {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            long bytes = jvm == null
                    ? 0
                    : Long.parseLong(jvm.getVMOption("MaxDirectMemorySize").getValue());
            return bytes > 0 ? bytes : Runtime.getRuntime().maxMemory();
        } catch (IllegalArgumentException notHotSpot) {
            return Long.MAX_VALUE;
        }
    }

    /** Returns a buffer of zeros. Unless it is {@linkplain #free freed}, the garbage collector does that. */
    public static ByteBuffer allocate(int bytes) {
        awaitRoomFor(bytes);
        Arena arena = Arena.ofAuto();
        Block block = new Block(arena.scope(), NativeCalls.call(CALLOC, 1, Math.max(1, bytes)), bytes);
        if (block.address == 0) {
            throw new OutOfMemoryError("cannot allocate " + bytes + " bytes of direct buffer memory");
        }
        BLOCKS.put(block.address, block);
        USED_BYTES.addAndGet(bytes);
        return MemorySegment.ofAddress(block.address)
                .reinterpret(bytes, arena, _ -> block.free())
                .asByteBuffer();
    }

    /** At the limit, lets the garbage collector free the unreachable buffers, as {@link ByteBuffer#allocateDirect} does. */
    private static void awaitRoomFor(int bytes) {
        for (int retries = 0; usedBytes() + bytes > BYTES_MAX; retries++) {
            if (retries == 0) {
                System.gc();
            } else if (retries == RETRIES_MAX) {
                throw new OutOfMemoryError("cannot reserve " + bytes + " bytes of direct buffer memory (allocated: "
                        + usedBytes() + ", limit: " + BYTES_MAX + ")");
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    /** Frees a buffer from {@link #allocate}, unless it is already free. Any later access may crash the process. */
    public static void free(ByteBuffer buffer) {
        MemorySegment segment = MemorySegment.ofBuffer(buffer);
        Block block = BLOCKS.get(segment.address() - buffer.position());
        if (block != null && block.refersTo(segment.scope())) {
            block.free();
        }
    }

    /** Returns a new buffer of the given size, and {@linkplain #free frees} the old one. */
    public static ByteBuffer replace(ByteBuffer old, int bytes) {
        ByteBuffer replacement = allocate(bytes);
        free(old);
        return replacement;
    }

    /** Returns the total size of the buffers that have not been freed. */
    public static long usedBytes() {
        return USED_BYTES.get();
    }
}
