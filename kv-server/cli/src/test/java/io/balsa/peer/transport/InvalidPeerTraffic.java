package io.balsa.peer.transport;

import io.balsa.raft.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Random;
import java.util.function.Consumer;

/** Generates input that the Raft port must reject. It advertises no address, so the server never connects back. */
public final class InvalidPeerTraffic {
    private final NodeId server;
    private final String clusterId;
    private final Random random;

    public InvalidPeerTraffic(NodeId server, String clusterId, Random random) {
        this.server = server;
        this.clusterId = clusterId;
        this.random = random;
    }

    /** Returns the bytes to send on one connection, which the server must then close. */
    public byte[] next() {
        return switch (random.nextInt(7)) {
            case 0 -> garbage(1 + random.nextInt(100));
            case 1 -> hello(clusterId + "'s neighbour", server);
            case 2 -> hello(clusterId, new NodeId(server.value() + 1 + random.nextInt(5)));
            case 3 -> flipped(hello(clusterId, server));
            case 4 -> joined(hello(clusterId, server), frame(out -> garbage(out, 1 + random.nextInt(100))));
            case 5 -> joined(hello(clusterId, server), garbage(8 + random.nextInt(100)));
            default -> frame(out -> garbage(out, random.nextInt(100)));
        };
    }

    private byte[] hello(String cluster, NodeId to) {
        NodeId from = new NodeId(100 + random.nextInt(3));
        Hello hello = new Hello(
                from, to, cluster, "d-" + random.nextInt(3), "", "", "", random.nextInt(9), true, 3, "", "", null);
        return bytes(hello::encode);
    }

    private byte[] flipped(byte[] frame) {
        frame[Frame.PREFIX_BYTES + random.nextInt(frame.length - Frame.PREFIX_BYTES)] ^=
                (byte) (1 << random.nextInt(8));
        return frame;
    }

    /** Returns a frame with a valid length and checksum, but an unknown type. */
    private static byte[] frame(Consumer<ByteBuf> body) {
        return bytes(out -> {
            int start = Frame.begin(out, (byte) 99);
            body.accept(out);
            Frame.end(out, start);
        });
    }

    private void garbage(ByteBuf out, int length) {
        out.writeBytes(garbage(length));
    }

    /** Returns random bytes that start with an invalid frame length. */
    private byte[] garbage(int length) {
        byte[] bytes = new byte[Math.max(4, length)];
        random.nextBytes(bytes);
        bytes[0] = (byte) (1 + random.nextInt(255));
        return bytes;
    }

    private static byte[] joined(byte[] first, byte[] second) {
        return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(first, second));
    }

    private static byte[] bytes(Consumer<ByteBuf> encoder) {
        ByteBuf out = Unpooled.buffer();
        encoder.accept(out);
        return ByteBufUtil.getBytes(out);
    }
}
