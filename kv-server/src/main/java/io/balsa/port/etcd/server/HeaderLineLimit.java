package io.balsa.port.etcd.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Bounds the number of HTTP/1.1 header lines while they arrive. Netty limits only their total size, and turns each line
 * of three bytes into several objects. Owned by the connection's event loop.
 */
final class HeaderLineLimit extends ChannelInboundHandlerAdapter {
    private static final int LINES_MAX = 100;

    private final ClientConnection connection;
    private int lines;

    HeaderLineLimit(ClientConnection connection) {
        this.connection = connection;
    }

    /**
     * Restarts the line count once a request's headers are complete. From then on, the {@link CallLimit} accounts for
     * the memory of those headers.
     */
    void reset() {
        lines = 0;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes && connection.awaitsHttp1Headers()) {
            int end = bytes.writerIndex();
            for (int at = bytes.readerIndex(); at < end && lines <= LINES_MAX; lines++) {
                at = bytes.indexOf(at, end, (byte) '\n') + 1;
                if (at == 0) {
                    break;
                }
            }
        }
        context.fireChannelRead(message);
        if (lines > LINES_MAX && connection.awaitsHttp1Headers()) {
            connection.abort();
        }
    }
}
