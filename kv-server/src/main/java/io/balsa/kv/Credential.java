package io.balsa.kv;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * What a caller has shown of itself, as the log may have it: of a token its hash alone. Who that is, the state says ({@link Access}).
 * Immutable.
 */
public final class Credential implements Comparable<Credential> {
    /** A caller that has shown nothing. */
    public static final Credential NOBODY = new Credential(Kind.NOTHING, new byte[0]);

    /** The server itself. No request is given this one. */
    public static final Credential SERVER = new Credential(Kind.SERVER, new byte[0]);

    public static final int HASH_BYTES = 32;

    public enum Kind {
        NOTHING(0),
        TOKEN(1),
        CERTIFICATE(2),
        SERVER(3);

        /** On the wire. */
        final byte number;

        Kind(int number) {
            this.number = (byte) number;
        }
    }

    public final Kind kind;
    private final byte[] bytes;

    private Credential(Kind kind, byte[] bytes) {
        this.kind = kind;
        this.bytes = bytes;
    }

    /**
     * A token that somebody has.
     *
     * @param hash SHA-256 of the whole token, or IllegalArgumentException
     */
    public static Credential ofToken(byte[] hash) {
        if (hash.length != HASH_BYTES) {
            throw new IllegalArgumentException("a token hash must be " + HASH_BYTES + " bytes, got " + hash.length);
        }
        return new Credential(Kind.TOKEN, hash.clone());
    }

    /** The name in a certificate that was checked; {@link #NOBODY} if no user can be called so. */
    public static Credential ofCertificate(String name) {
        return Role.isName(name) ? new Credential(Kind.CERTIFICATE, name.getBytes(StandardCharsets.UTF_8)) : NOBODY;
    }

    /** By which a token can be named and not used: the first bytes of its hash. */
    public long id() {
        return kind == Kind.TOKEN ? ByteBuffer.wrap(bytes).getLong() : 0;
    }

    /** To be read only. */
    public byte[] shared() {
        return bytes;
    }

    /** Of a certificate. */
    String name() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    public int encodedBytes() {
        return 2 + bytes.length;
    }

    public void writeTo(ByteBuffer out) {
        out.put(kind.number).put((byte) bytes.length).put(bytes);
    }

    public static Credential read(ByteBuffer in) throws MalformedCommandException {
        byte kind = in.get();
        byte[] bytes = new byte[Byte.toUnsignedInt(in.get())];
        in.get(bytes);
        Credential read = kind == Kind.TOKEN.number
                ? ofToken(bytes)
                : kind == Kind.CERTIFICATE.number
                        ? ofCertificate(new String(bytes, StandardCharsets.UTF_8))
                        : kind == Kind.SERVER.number ? SERVER : NOBODY;
        if (read.kind.number != kind || read.bytes.length != bytes.length) {
            throw new MalformedCommandException("invalid credential of type " + kind);
        }
        return read;
    }

    /** Takes as long wherever the two differ. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Credential credential
                && kind == credential.kind
                && MessageDigest.isEqual(bytes, credential.bytes);
    }

    /** Some order. It looks at hashes, which tell nobody how a token that he does not have begins. */
    @Override
    public int compareTo(Credential other) {
        int byKind = kind.compareTo(other.kind);
        return byKind == 0 ? Arrays.compareUnsigned(bytes, other.bytes) : byKind;
    }

    @Override
    public int hashCode() {
        return bytes.length < Integer.BYTES
                ? kind.number
                : ByteBuffer.wrap(bytes).getInt();
    }

    /** Names nobody and nothing that could be used. */
    @Override
    public String toString() {
        return kind.name();
    }
}
