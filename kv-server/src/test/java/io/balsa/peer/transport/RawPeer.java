package io.balsa.peer.transport;

import io.balsa.raft.Envelope;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** A peer on a raw socket, for testing protocol violations. */
final class RawPeer implements Closeable {
    private final Socket socket;
    private final DataInputStream in;

    RawPeer(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(20_000);
        in = new DataInputStream(socket.getInputStream());
    }

    static RawPeer dial(int port) throws IOException {
        return new RawPeer(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    static byte[] bytes(Consumer<ByteBuf> encoder) {
        ByteBuf out = Unpooled.buffer();
        encoder.accept(out);
        return ByteBufUtil.getBytes(out);
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void send(Hello hello) throws IOException {
        send(bytes(hello::encode));
    }

    void send(Envelope envelope) throws IOException {
        send(bytes(out -> MessageCodec.encode(envelope, out)));
    }

    /** Reads a frame, and returns it without its length and checksum. */
    ByteBuffer readFrame() throws IOException {
        int length = in.readInt();
        in.readInt();
        return ByteBuffer.wrap(in.readNBytes(length));
    }

    Hello readHello() throws IOException, MalformedFrameException, HandshakeRejectedException {
        return Hello.decode(readFrame());
    }

    /** Returns true when the other side closes the connection, or false if it sends data or the read times out. */
    boolean awaitClose() {
        try {
            return in.read() < 0;
        } catch (IOException reset) {
            return !(reset instanceof java.net.SocketTimeoutException);
        }
    }

    /** Closes with RST instead of FIN, like a process that is killed with unread data. */
    void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
