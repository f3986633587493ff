package io.balsa.port.admission.auth;

import io.balsa.base.platform.Sha256;
import io.balsa.kv.Credential;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;

/** Generates and hashes bearer tokens. The state keeps only their hashes. */
public final class Tokens {
    /** Lets secret scanners recognize tokens. */
    private static final String PREFIX = "balsa_";

    private static final int SECRET_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private Tokens() {}

    public static String generate() {
        byte[] secret = new byte[SECRET_BYTES];
        RANDOM.nextBytes(secret);
        return of(secret);
    }

    /** Returns the hashed form of the token that consists of these secret bytes. */
    public static Credential credentialOfSecret(byte[] secret) {
        return credential(of(secret));
    }

    private static String of(byte[] secret) {
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    }

    /** Returns the hashed form under which the state stores a token. */
    public static Credential credential(String token) {
        return Credential.ofToken(Sha256.newDigest().digest(token.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the id by which a token is listed and deleted. */
    public static String id(Credential token) {
        return HexFormat.of().toHexDigits(token.id());
    }
}
