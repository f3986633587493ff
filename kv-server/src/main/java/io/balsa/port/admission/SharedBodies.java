package io.balsa.port.admission;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The large response bodies and watch events that one event loop is sending. Equal ones are held once, off the heap,
 * and count against the {@link ResponseMemory} until the last socket has released them. Owned by that event loop.
 */
public final class SharedBodies {
    private final ResponseMemory memory;
    private final Map<Long, Body> byChecksum = new HashMap<>();
    private final CRC32C crc = new CRC32C();

    public SharedBodies(ResponseMemory memory) {
        this.memory = memory;
    }

    /**
     * Returns a shared buffer with the bytes of {@code content}, which the caller must send or release. Returns null if
     * it does not fit into the budget.
     *
     * @param mayRetry see {@link ResponseMemory#tryAddUnsent}
     */
    public @Nullable ByteBuf hold(ByteBuf content, boolean mayRetry) {
        return hold(content, bytes -> memory.tryAddUnsent(bytes, mayRetry));
    }

    /**
     * Like {@code hold}, but skips the check against the memory budget, because the content is already counted in that
     * budget. Returns null if direct memory is exhausted.
     */
    public @Nullable ByteBuf share(ByteBuf content) {
        return hold(content, bytes -> {
            memory.addUnsent(bytes);
            return true;
        });
    }

    private @Nullable ByteBuf hold(ByteBuf content, IntPredicate charge) {
        crc.reset();
        crc.update(content.nioBuffer());
        long checksum = crc.getValue();
        Body known = byChecksum.get(checksum);
        if (known != null && known.nioBuffer().equals(content.nioBuffer())) {
            return known.retainedDuplicate();
        }
        if (!charge.test(content.readableBytes())) {
            return null;
        }
        Body body;
        try {
            body = new Body(checksum, content.readableBytes());
        } catch (OutOfMemoryError noDirectMemory) {
            memory.releaseUnsent(content.readableBytes());
            return null;
        }
        body.writeBytes(content.nioBuffer());
        byChecksum.put(checksum, body);
        return body.duplicate();
    }

    /** Returns whether this buffer came from {@link #hold}, or wraps one that did. */
    public static boolean isShared(ByteBuf bytes) {
        return bytes instanceof Body || (bytes.unwrap() != null && isShared(bytes.unwrap()));
    }

    private final class Body extends UnpooledDirectByteBuf {
        private final long checksum;

        Body(long checksum, int size) {
            super(UnpooledByteBufAllocator.DEFAULT, size, size);
            this.checksum = checksum;
        }

        @Override
        protected void deallocate() {
            // After a checksum collision this removes the other body's entry, which only stops it from being shared.
            byChecksum.remove(checksum);
            memory.releaseUnsent(maxCapacity());
            super.deallocate();
        }
    }
}
