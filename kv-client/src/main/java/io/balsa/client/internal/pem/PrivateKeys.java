package io.balsa.client.internal.pem;

import static io.balsa.client.internal.pem.Der.INTEGER;
import static io.balsa.client.internal.pem.Der.OCTET_STRING;
import static io.balsa.client.internal.pem.Der.SEQUENCE;
import static io.balsa.client.internal.pem.Der.concat;
import static io.balsa.client.internal.pem.Der.element;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;

/**
 * Parses PEM private keys. The JDK reads only PKCS#8, so RSA (PKCS#1) and elliptic curve (SEC 1) keys are first wrapped
 * in a PKCS#8 envelope:
 *
 * <pre>
 *   SEQUENCE { INTEGER 0, SEQUENCE { algorithm OID, parameters }, OCTET STRING { original key } }
 * </pre>
 */
final class PrivateKeys {
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS", "DSA");

    private static final int FIRST_OPTION = 0xa0;

    /** rsaEncryption, 1.2.840.113549.1.1.1, and NULL for its parameters. */
    private static final byte[] RSA = {6, 9, 42, (byte) 0x86, 72, (byte) 0x86, (byte) 0xf7, 13, 1, 1, 1, 5, 0};

    /** id-ecPublicKey, 1.2.840.10045.2.1; the parameters name the curve. */
    private static final byte[] ELLIPTIC = {6, 7, 42, (byte) 0x86, 72, (byte) 0xce, 61, 2, 1};

    private PrivateKeys() {}

    static PrivateKey read(PemFile file) throws IOException {
        for (PemFile.Block block : file.blocks()) {
            if (!block.label().endsWith("PRIVATE KEY")) {
                continue;
            }
            if (block.label().startsWith("ENCRYPTED") || block.content().contains("ENCRYPTED")) {
                throw new IOException(file.path() + " is encrypted, which is not supported: save the key"
                        + " without a password (openssl pkey -in " + file.path() + " -out NEW)");
            }
            try {
                return decode(file, pkcs8(block));
            } catch (IllegalArgumentException | BufferUnderflowException damaged) {
                throw new IOException(file.path() + " has a corrupt private key", damaged);
            }
        }
        throw new IOException(file.path() + " has no private key, only "
                + file.blocks().getFirst().label());
    }

    private static PrivateKey decode(PemFile file, byte[] pkcs8) throws IOException {
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (InvalidKeySpecException | NoSuchAlgorithmException other) {
                // The key has another algorithm; try the next one.
            }
        }
        throw new IOException(
                file.path() + " has a private key that is corrupt or of an unsupported type; the supported types are "
                        + String.join(", ", ALGORITHMS));
    }

    private static byte[] pkcs8(PemFile.Block block) {
        byte[] key = block.bytes();
        return switch (block.label()) {
            case "RSA PRIVATE KEY" -> envelope(RSA, key);
            case "EC PRIVATE KEY" -> envelope(concat(ELLIPTIC, curve(key)), key);
            default -> key;
        };
    }

    private static byte[] envelope(byte[] algorithm, byte[] key) {
        return element(
                SEQUENCE, element(INTEGER, new byte[1]), element(SEQUENCE, algorithm), element(OCTET_STRING, key));
    }

    /** Extracts the curve from a SEC 1 key: {@code SEQUENCE { INTEGER 1, OCTET STRING, [0] { curve }, … }}. */
    private static byte[] curve(byte[] key) {
        ByteBuffer fields = ByteBuffer.wrap(key);
        fields.get();
        length(fields);
        while (true) {
            int tag = Byte.toUnsignedInt(fields.get());
            byte[] content = new byte[length(fields)];
            fields.get(content);
            if (tag == FIRST_OPTION) {
                return content;
            }
        }
    }

    private static int length(ByteBuffer in) {
        int first = Byte.toUnsignedInt(in.get());
        int length = first;
        if (first > 0x7f) {
            length = 0;
            for (int i = 0; i < first - 0x80; i++) {
                length = length << 8 | Byte.toUnsignedInt(in.get());
            }
        }
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return length;
    }
}
