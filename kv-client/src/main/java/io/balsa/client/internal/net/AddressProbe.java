package io.balsa.client.internal.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Checks that the server at an address responds. The kernel accepts connections even for a paused process, and a write
 * that was sent there would have an unknown outcome. Confined to the event loop.
 */
final class AddressProbe extends ChannelInboundHandlerAdapter {
    /** Needs no permission, so it carries no token. */
    private static final HttpTransport.Request REQUEST =
            new HttpTransport.Request("GET", "/v1/limits", Map.of(), HttpTransport.Request.NO_BODY);

    private final Promise<HttpHeaders> responded;
    private final String hostHeader;

    private AddressProbe(Promise<HttpHeaders> responded, String hostHeader) {
        this.responded = responded;
        this.hostHeader = hostHeader;
    }

    /** Sends a request on a new connection, and returns the headers of a response that begins in time. */
    static Future<HttpHeaders> start(EventLoop loop, InetSocketAddress server, String hostHeader, int millisMax) {
        Promise<HttpHeaders> responded = loop.newPromise();
        NioSocketChannel channel = new NioSocketChannel();
        channel.pipeline().addLast(Connection.codec(), new AddressProbe(responded, hostHeader));
        var _ = loop.register(channel);
        channel.connect(server).addListener(connected -> {
            if (!connected.isSuccess()) {
                responded.tryFailure(connected.cause());
            }
        });
        Future<?> timeout = loop.schedule(
                () -> responded.tryFailure(new ConnectTimeoutException()), millisMax, TimeUnit.MILLISECONDS);
        return responded.addListener(ended -> {
            timeout.cancel(false);
            var unusedToo = channel.close();
        });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        var _ = context.writeAndFlush(
                Connection.request(REQUEST, hostHeader, REQUEST.body().get()));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpResponse head) {
            responded.trySuccess(head.headers());
        }
        ReferenceCountUtil.release(message);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        responded.tryFailure(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        responded.tryFailure(new IOException("the connection was closed"));
    }
}
