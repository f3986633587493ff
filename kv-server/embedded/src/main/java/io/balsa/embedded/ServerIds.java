package io.balsa.embedded;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Maps node names to server IDs. Data directories store the result, so this mapping must never change. */
final class ServerIds {
    private ServerIds() {}

    static String of(String name) {
        if (name.matches("n[1-9][0-9]{0,8}")) {
            return name;
        }
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,252}")) {
            throw new IllegalArgumentException(
                    "'" + name + "' is not a node id; expected letters, digits, '.', '_' and '-', such as orders-0");
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
            return "n"
                    + (100_000_000
                            + Integer.toUnsignedLong(ByteBuffer.wrap(hash).getInt()) % 900_000_000);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
