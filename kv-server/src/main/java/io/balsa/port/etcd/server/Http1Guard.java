package io.balsa.port.etcd.server;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;

/**
 * Keeps Vert.x from queueing pipelined HTTP/1.1 requests. They could wait behind a watch forever, and no memory limit
 * would count them. Such requests are dropped, and the connection closes after the current response, so that the client
 * retries them (RFC 9112, section 9.3.2). Owned by the connection's event loop.
 */
final class Http1Guard extends ChannelDuplexHandler {
    private boolean responseDue;
    private boolean pipelined;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest) {
            pipelined |= responseDue;
            responseDue = true;
        }
        if (pipelined) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        boolean interim =
                message instanceof HttpResponse head && head.status().codeClass() == HttpStatusClass.INFORMATIONAL;
        ChannelPromise written = promise;
        if (message instanceof LastHttpContent && !interim) {
            responseDue = false;
            if (pipelined) {
                written = promise.unvoid().addListener(ChannelFutureListener.CLOSE);
            }
        }
        var _ = context.write(message, written);
    }
}
