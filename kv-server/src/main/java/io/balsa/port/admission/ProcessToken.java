package io.balsa.port.admission;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The secret by which protected mode recognizes an embedded node's own client. With TLS, that client connects to the
 * advertised host, because the certificate names it, and so its address need not be on loopback. The token exists only in
 * this process's memory, and authenticates no user.
 */
public final class ProcessToken {
    public static final String VALUE = UUID.randomUUID().toString();

    private static final byte[] HEADER = ("Bearer " + VALUE).getBytes(StandardCharsets.US_ASCII);

    private ProcessToken() {}

    /** Returns whether an {@code Authorization} header carries this token. */
    public static boolean isIn(@Nullable String authorization) {
        return authorization != null
                && MessageDigest.isEqual(HEADER, authorization.getBytes(StandardCharsets.ISO_8859_1));
    }
}
