package io.balsa.etcd.auth;

import io.balsa.admission.node.Tokens;
import io.balsa.etcd.rpc.Errors;
import io.balsa.etcd.rpc.RpcException;
import io.balsa.kv.Credential;
import io.balsa.kv.Password;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Derives the secrets of {@link Password}s with PBKDF2 on a dedicated thread, and limits the rate of guesses. It remembers correct
 * passwords, so that many clients of one user cost one derivation. Thread-safe.
 */
public final class Passwords {
    static final int CHARS_MAX = 1_024;

    /** One address may try this many passwords for one user at once, and then one per interval. */
    static final int ATTEMPTS_MAX = 5;

    static final long ATTEMPT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** OWASP's recommendation for PBKDF2 with HMAC-SHA-512. */
    private static final int ITERATIONS = 220_000;

    private static final int SECRET_BITS = 256;
    private static final int REMEMBERED_MAX = 10_000;

    private final SecureRandom random = new SecureRandom();
    private final Executor thread;
    private final FairQueue queue = new FairQueue();
    private final int iterations;
    private final LongSupplier nanoClock;

    /** The derivations that are in flight or were correct, by a fast hash of the salt and password. It never leaves this process. */
    private final Map<Credential, CompletableFuture<byte[]>> derivations = new LinkedHashMap<>(16, 0.75f, true);

    /** When an address will have all its attempts for a user again. */
    private final Map<String, Long> recoveredAtNanos = new LinkedHashMap<>(16, 0.75f, true);

    public Passwords() {
        this(
                ITERATIONS,
                System::nanoTime,
                new ThreadPoolExecutor(0, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread hashing = new Thread(task, "passwords");
                    hashing.setDaemon(true);
                    return hashing;
                }));
    }

    Passwords(int iterations, LongSupplier nanoClock, Executor thread) {
        this.iterations = iterations;
        this.nanoClock = nanoClock;
        this.thread = thread;
    }

    /** Hashes a new password. Throws {@link RpcException} if too many are waiting. */
    CompletableFuture<Password> create(String address, String text) {
        Password.Salt salt = new Password.Salt(random.nextLong(), random.nextLong(), iterations);
        // A separate turn, so that new passwords do not delay the logins from the same address.
        return submit("new " + address, () -> new Password(Tokens.credentialOfSecret(derive(text, salt)), salt));
    }

    /**
     * Returns the secret that {@code text} yields, which is {@code stored}'s only if the password is correct.
     *
     * @throws RpcException if this address has made too many attempts for this user, or too many derivations are waiting
     */
    synchronized CompletableFuture<byte[]> attempt(String address, String user, String text, Password stored) {
        String client = address + " " + user;
        long now = nanoClock.getAsLong();
        long debtNanos = Math.max(0, recoveredAtNanos.getOrDefault(client, now) - now);
        // Before the lookup, which would otherwise confirm a guess at no cost.
        if (debtNanos > (ATTEMPTS_MAX - 1) * ATTEMPT_INTERVAL_NANOS) {
            throw new RpcException(Errors.TOO_MANY_REQUESTS);
        }
        Credential key = Tokens.credential(stored.salt() + text);
        CompletableFuture<byte[]> known = derivations.get(key);
        if (known != null) {
            return known;
        }
        remember(recoveredAtNanos, client, now + debtNanos + ATTEMPT_INTERVAL_NANOS);
        CompletableFuture<byte[]> checked = submit(address, () -> {
            byte[] secret = derive(text, stored.salt());
            if (!Tokens.credentialOfSecret(secret).equals(stored.token())) {
                forget(key);
            }
            return secret;
        });
        remember(derivations, key, checked);
        return checked;
    }

    private <T> CompletableFuture<T> submit(String client, Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> {
            if (!queue.offer(client, task)) {
                throw new RpcException(Errors.TOO_MANY_REQUESTS);
            }
            thread.execute(() -> queue.take().run());
        });
    }

    private synchronized void forget(Credential key) {
        derivations.remove(key);
    }

    private static <K, V> void remember(Map<K, V> recent, K key, V value) {
        recent.put(key, value);
        if (recent.size() > REMEMBERED_MAX) {
            recent.remove(recent.keySet().iterator().next());
        }
    }

    static byte[] derive(String text, Password.Salt salt) {
        byte[] bytes = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(salt.high())
                .putLong(salt.low())
                .array();
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                    .generateSecret(new PBEKeySpec(text.toCharArray(), bytes, salt.iterations(), SECRET_BITS))
                    .getEncoded();
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
