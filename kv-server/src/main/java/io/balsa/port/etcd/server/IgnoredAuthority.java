package io.balsa.port.etcd.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;

/**
 * Removes the authority from HTTP/2 requests, because Vert.x resets a stream unless it is {@code HOST:PORT}. gRPC's C core sends its
 * whole list of addresses, and version 3.5.0 of etcd's Go client a description of its endpoints. etcd ignores the header too.
 */
final class IgnoredAuthority extends Http2FrameListenerDecorator {
    private IgnoredAuthority(Http2FrameListener next) {
        super(next);
    }

    /** Installs the filter on a connection whose HTTP/2 preface has been read. */
    static void install(Channel channel) {
        Http2ConnectionDecoder decoder =
                channel.pipeline().get(Http2ConnectionHandler.class).decoder();
        decoder.frameListener(new IgnoredAuthority(decoder.frameListener()));
    }

    /** Netty's decoder calls this overload for every HEADERS frame. */
    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int streamId,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        headers.remove(Http2Headers.PseudoHeaderName.AUTHORITY.value());
        headers.remove(HttpHeaderNames.HOST);
        super.onHeadersRead(context, streamId, headers, dependency, weight, exclusive, padding, endOfStream);
    }
}
