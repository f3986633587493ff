package io.balsa.etcd.server;

import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;

/** Builds gRPC frames. */
final class Frames {
    private Frames() {}

    static Buffer of(byte[] message) {
        return Buffer.buffer().appendByte((byte) 0).appendInt(message.length).appendBytes(message);
    }

    static byte[] repeated(String hex, int times) {
        return HexFormat.of().parseHex(hex.repeat(times));
    }
}
