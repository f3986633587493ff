package io.balsa.kv;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The identity that a caller presented, in a form that is safe to store in the log: a token is represented by its hash.
 * {@link Access} maps it to a user. Immutable.
 */
public final class Credential implements Comparable<Credential> {
    public static final Credential ANONYMOUS = new Credential(Kind.NOTHING, new byte[0]);

    /** The server's own identity. It is never assigned to a client request. */
    public static final Credential SERVER = new Credential(Kind.SERVER, new byte[0]);

    public static final int HASH_BYTES = 32;

    public enum Kind {
        NOTHING(0),
        TOKEN(1),
        CERTIFICATE(2),
        SERVER(3);

        /** The byte that represents this kind in the log. */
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
     * Returns the credential for a bearer token.
     *
     * @param hash the SHA-256 of the whole token; any other length is an IllegalArgumentException
     */
    public static Credential ofToken(byte[] hash) {
        if (hash.length != HASH_BYTES) {
            throw new IllegalArgumentException("a token hash must be " + HASH_BYTES + " bytes, got " + hash.length);
        }
        return new Credential(Kind.TOKEN, hash.clone());
    }

    /**
     * Returns the credential for the name in a verified certificate, or {@link #ANONYMOUS} if it is no valid user name.
     */
    public static Credential ofCertificate(String name) {
        return Role.isValidName(name)
                ? new Credential(Kind.CERTIFICATE, name.getBytes(StandardCharsets.UTF_8))
                : ANONYMOUS;
    }

    /** Returns a token's public ID, which is the first 8 bytes of its hash; 0 for other credentials. */
    public long id() {
        return kind == Kind.TOKEN ? ByteBuffer.wrap(bytes).getLong() : 0;
    }

    /** Returns the oldest command version that can name this caller. */
    public int version() {
        return kind == Kind.CERTIFICATE ? Role.versionOfName(name()) : CommandVersions.USERS;
    }

    /** Returns the internal array, which must not be modified. */
    public byte[] sharedBytes() {
        return bytes;
    }

    /** Returns the user name of a certificate credential. */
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
                        : kind == Kind.SERVER.number ? SERVER : ANONYMOUS;
        if (read.kind.number != kind || read.bytes.length != bytes.length) {
            throw new MalformedCommandException("invalid credential of type " + kind);
        }
        return read;
    }

    /** Compares in constant time, to prevent timing attacks. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Credential credential
                && kind == credential.kind
                && MessageDigest.isEqual(bytes, credential.bytes);
    }

    /** Orders by kind, then by bytes. Timing can reveal only a token's hash, not the token. */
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

    /** Returns only the kind, so that logs reveal no user name or token hash. */
    @Override
    public String toString() {
        return kind.name();
    }
}
