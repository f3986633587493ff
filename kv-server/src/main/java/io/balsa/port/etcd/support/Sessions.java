package io.balsa.port.etcd.support;

import io.balsa.kv.Access;
import io.balsa.kv.Credential;
import io.balsa.kv.Password;
import io.balsa.port.admission.auth.Tokens;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Issues and verifies the tokens that {@code Authenticate} returns for a password. A token expires when this server has not seen it for
 * some time, counted from its creation, and when the {@link Access#sessionEpoch} changes. Thread-safe.
 *
 * <p>Every server can verify a token without a write. Like a client proof in SCRAM (RFC 5802), it holds the password's secret, masked
 * with an HMAC whose key is the stored hash of that secret. Neither a token nor a copy of the state suffices to create another token.
 *
 * <pre>
 *   token   "balsa." | base64url( stamp | secret XOR HMAC-SHA256(stored hash, stamp):32 | user )
 *   stamp   sessionEpoch:3 | issuedSeconds:5
 * </pre>
 */
public final class Sessions {
    private static final String PREFIX = "balsa.";
    private static final int SECRET_BYTES = 32;
    private static final int SECONDS_BITS = 40;

    /** Further tokens are still accepted, but using them does not extend their lifetime. */
    private static final int REMEMBERED_MAX = 50_000;

    private record Session(Credential credential, int epoch, long usedSeconds) {}

    private final Supplier<Access> access;
    private final LongSupplier epochMillis;
    private final long idleSecondsMax;
    private final Map<String, Session> used = new ConcurrentHashMap<>();
    private volatile long sweptSeconds;

    public Sessions(Supplier<Access> access, LongSupplier epochMillis, long idleSecondsMax) {
        this.access = access;
        this.epochMillis = epochMillis;
        this.idleSecondsMax = idleSecondsMax;
    }

    /** Returns a new token, or null if {@code secret} was not derived from the user's current password. */
    public @Nullable String issue(String user, byte[] secret) {
        Password stored = access.get().passwordOf(user);
        if (stored == null || !matches(secret, stored)) {
            return null;
        }
        long stamp = ((long) access.get().sessionEpoch() << SECONDS_BITS) | nowSeconds();
        byte[] name = user.getBytes(StandardCharsets.US_ASCII);
        return PREFIX
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(ByteBuffer.allocate(Long.BYTES + SECRET_BYTES + name.length)
                                .putLong(stamp)
                                .put(mask(secret, stored, stamp))
                                .put(name)
                                .array());
    }

    /**
     * Returns the credential of the password for which this token was issued, and extends the token's lifetime.
     *
     * @param acceptsExpired whether to accept an expired token, which nevertheless stays expired
     * @return null if the text is not such a token, or if it is rejected as expired
     */
    public @Nullable Credential use(String token, boolean acceptsExpired) {
        if (!token.startsWith(PREFIX)) {
            return null;
        }
        long now = nowSeconds();
        Session known = used.get(token);
        Session session = known != null ? known : verify(token);
        if (session == null) {
            return null;
        }
        if (hasExpired(session, now)) {
            return acceptsExpired ? session.credential : null;
        }
        if (known == null ? hasSpace(now) : known.usedSeconds < now) {
            used.put(token, new Session(session.credential, session.epoch, Math.max(now, session.usedSeconds)));
        }
        return session.credential;
    }

    private @Nullable Session verify(String token) {
        ByteBuffer in;
        try {
            in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(token.substring(PREFIX.length())));
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
        if (in.remaining() < Long.BYTES + SECRET_BYTES) {
            return null;
        }
        long stamp = in.getLong();
        byte[] masked = new byte[SECRET_BYTES];
        in.get(masked);
        Password stored =
                access.get().passwordOf(StandardCharsets.US_ASCII.decode(in).toString());
        return stored != null && matches(mask(masked, stored, stamp), stored)
                ? new Session(stored.token(), (int) (stamp >>> SECONDS_BITS), stamp & ((1L << SECONDS_BITS) - 1))
                : null;
    }

    private boolean hasExpired(Session session, long now) {
        Access current = access.get();
        return session.usedSeconds < now - idleSecondsMax
                || (current.isAuthEnabled() && session.epoch != current.sessionEpoch());
    }

    private boolean hasSpace(long now) {
        if (Math.abs(now - sweptSeconds) >= idleSecondsMax) {
            sweptSeconds = now;
            used.values().removeIf(session -> hasExpired(session, now));
        }
        return used.size() < REMEMBERED_MAX;
    }

    private long nowSeconds() {
        return TimeUnit.MILLISECONDS.toSeconds(epochMillis.getAsLong());
    }

    private static boolean matches(byte[] secret, Password stored) {
        return Tokens.credentialOfSecret(secret).equals(stored.token());
    }

    /** Masks a secret, or unmasks it again. */
    private static byte[] mask(byte[] secret, Password stored, long stamp) {
        try {
            Mac hmac = Mac.getInstance("HmacSHA256");
            hmac.init(new SecretKeySpec(stored.token().sharedBytes(), hmac.getAlgorithm()));
            byte[] masked =
                    hmac.doFinal(ByteBuffer.allocate(Long.BYTES).putLong(stamp).array());
            for (int i = 0; i < masked.length; i++) {
                masked[i] ^= secret[i];
            }
            return masked;
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError("every Java platform has HmacSHA256", impossible);
        }
    }
}
