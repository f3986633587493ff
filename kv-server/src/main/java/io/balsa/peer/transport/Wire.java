package io.balsa.peer.transport;

import io.balsa.base.platform.VertxInternals;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.util.function.Consumer;

/** Writes and reads a socket through pooled direct buffers, which saves a copy of each command. */
final class Wire {
    private Wire() {}

    /** Writes a pooled buffer of {@code bytesMax} bytes that {@code encoder} fills, and releases it afterwards. */
    static Future<Void> write(NetSocket socket, int bytesMax, Consumer<ByteBuf> encoder) {
        ByteBuf out = ByteBufAllocator.DEFAULT.directBuffer(bytesMax);
        try {
            encoder.accept(out);
            // Vert.x does not release the buffer, so it is retained here until the write completes.
            return socket.write(VertxInternals.buffer(out.retain())).onComplete(written -> out.release());
        } finally {
            out.release();
        }
    }

    /** Passes each read to {@code reader} without Vert.x's copy to the heap. A buffer is valid only during that call. */
    static void onRead(NetSocket socket, Consumer<Buffer> reader) {
        VertxInternals.onMessage(socket, message -> {
            try {
                reader.accept(VertxInternals.buffer((ByteBuf) message));
            } finally {
                ((ByteBuf) message).release();
            }
        });
    }

    /**
     * Closes a socket immediately. {@link NetSocket#close} would wait for pending writes, forever if the peer does not
     * read. Closing from the first handler of the pipeline bypasses the TLS handler, which would also wait.
     */
    static void abort(NetSocket socket) {
        ChannelHandlerContext first = VertxInternals.channel(socket).pipeline().firstContext();
        if (first != null) { // Null if the channel is already closed.
            var _ = first.close();
        }
    }
}
