package io.balsa.port.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class RaftSlotsTest {
    private final RaftSlots slots = new RaftSlots();
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());

    @Test
    void aConnectionThatWasResetDuringTheStallKeepsNoOtherOpen() throws Exception {
        Semaphore stalled = new Semaphore(0);
        Semaphore resume = new Semaphore(0);
        try (ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                Socket waiting = connect(listener)) {
            try (Socket reset = connect(listener)) {
                reset.setSoLinger(true, 0);
                loop.execute(() -> {
                    stalled.release();
                    resume.acquireUninterruptibly();
                });
                stalled.acquire();
            }
            slots.disconnectAll();
            waiting.setSoTimeout(60_000);
            assertThat(waiting.getInputStream().read()).isEqualTo(-1);
        } finally {
            resume.release();
            var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }

    /** Gives a new connection a slot, and returns its other end. */
    private Socket connect(ServerSocket listener) throws Exception {
        Channel channel = new Bootstrap()
                .group(loop)
                .channel(EpollSocketChannel.class)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(listener.getLocalSocketAddress())
                .sync()
                .channel();
        assertThat(slots.tryReserve(channel)).isTrue();
        return listener.accept();
    }
}
