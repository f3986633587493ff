package io.balsa.forward;

import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.Refusal;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * The forwarding protocol of release 3fc103a, kept for rolling upgrades. Each write is a separate peer request, which
 * blocks a thread on the leader.
 *
 * <p>The format is {@code kind:1 = -2 | since:8 | timeoutMillis:4 | command}.
 */
public final class SingleWrites {
    /** The first byte of a request in this protocol. */
    public static final byte KIND = -2;

    private static final int CONCURRENT_MAX = 10;
    /**
     * The maximum number of forwarded writes that a follower has in flight. A request queue ({@code Lane}) with no
     * write in flight may send one even at this limit.
     */
    static final int PER_FOLLOWER_MAX = 4;

    private final Semaphore threads = new Semaphore(CONCURRENT_MAX);

    static byte[] request(Call<?> write, int timeoutMillis) {
        return ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES + write.body().remaining())
                .put(KIND)
                .putLong(write.argument())
                .putInt(timeoutMillis)
                .put(write.body().duplicate())
                .array();
    }

    /** Executes the write of an older follower, and blocks until it has a result. */
    public byte[] serve(Node node, byte[] requestBytes) {
        if (!threads.tryAcquire()) {
            NodeStatus now = node.status();
            return WriteResultCodec.encode(new WriteResult.NotApplied(Refusal.BUSY, now.leader(), now.term()));
        }
        try {
            ByteBuffer in = ByteBuffer.wrap(requestBytes, 1, requestBytes.length - 1);
            long since = in.getLong();
            int timeoutMillis = in.getInt();
            CompletableFuture<WriteResult> result = new CompletableFuture<>();
            node.write(new WriteRequest(in.slice().asReadOnlyBuffer(), since, timeoutMillis), result::complete);
            return WriteResultCodec.encode(result.join());
        } finally {
            threads.release();
        }
    }
}
