package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.http.server.RaftSlots;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.lang.reflect.Field;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Test;

/** A listener closes the connections that it accepted, so Raft's event loop must outlive it if any have moved there. */
class ShutdownOrderTest {
    @Test
    void serverClosesIfAListenerIsPausedWhileClosingAMovedConnection() throws Exception {
        CompletableFuture<Boolean> paused = new CompletableFuture<>();
        TestServer server = new TestServer();
        try (RawConnection wire = new RawConnection(SocketFactory.getDefault(), server.port)) {
            try (server) {
                wire.send("PUT /v1/kv/a HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\n\r\nx");
                assertThat(wire.readResponse()).startsWith("HTTP/1.1 201 ");
                Channel moved = movedChannel(server.api.raftSlots());
                pauseWhoeverCloses(moved, paused);
                // Keeps Raft's event loop from closing the channel before the listener gets to it.
                moved.eventLoop().execute(paused.completeOnTimeout(false, 10, TimeUnit.SECONDS)::join);
            }
            assertThat(paused).isCompletedWithValue(true);
            assertThat(wire.isClosedByServer()).isTrue();
        }
    }

    /** The pause lets the channel's event loop terminate, if it has been told to. */
    @SuppressWarnings("deprecation") // Only a handler with its own executor runs on the caller's thread.
    private static void pauseWhoeverCloses(Channel channel, CompletableFuture<Boolean> paused) {
        channel.pipeline().addLast(ImmediateEventExecutor.INSTANCE, new ChannelOutboundHandlerAdapter() {
            @Override
            public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
                paused.complete(true);
                channel.eventLoop().awaitTermination(500, TimeUnit.MILLISECONDS);
                super.close(context, promise);
            }
        });
    }

    private static Channel movedChannel(RaftSlots slots) throws ReflectiveOperationException {
        Field channels = RaftSlots.class.getDeclaredField("channels");
        channels.setAccessible(true);
        synchronized (slots) {
            return (Channel) ((Set<?>) channels.get(slots)).iterator().next();
        }
    }
}
