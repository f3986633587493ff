package io.balsa.port.etcd.auth;

import io.balsa.base.platform.Daemons;
import io.balsa.kv.Credential;
import io.balsa.kv.Password;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.RpcException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Derives the secrets of {@link Password}s with PBKDF2 on dedicated threads, and limits the rate of guesses. It remembers the
 * results, so that many clients of one user cost one derivation, and a repeated wrong password counts as one guess. Thread-safe.
 */
public final class Passwords {
    static final int CHARS_MAX = 1_024;

    /** One address may try this many passwords for one user at once, and then one per interval. */
    static final int ATTEMPTS_MAX = 5;

    static final long ATTEMPT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The different passwords of one address and user that may wait for the limit on guesses. */
    static final int DELAYED_MAX = 16;

    /** Once this many attempts are waiting, the only ones that may join them are those that {@link FairQueue} bounds. */
    static final int WAITING_MAX = 2_048;

    /** OWASP's recommendation for PBKDF2 with HMAC-SHA-512. */
    private static final int ITERATIONS = 220_000;

    private static final int SECRET_BITS = 256;
    private static final int REMEMBERED_MAX = 10_000;

    private record Guess(String address, String text, Password.Salt salt) {}

    private final SecureRandom random = new SecureRandom();
    private final Executor threads;
    private final Executor afterInterval;
    private final FairQueue queue = new FairQueue();
    private final int iterations;
    private final LongSupplier nanoClock;

    /** The derivations that are in flight or recent, by a fast hash of the salt and password. It never leaves this process. */
    private final Map<Credential, CompletableFuture<byte[]>> derivations = new LinkedHashMap<>(16, 0.75f, true);

    /** When an address will have all its attempts for a user again. */
    private final Map<String, Long> recoveredAtNanos = new LinkedHashMap<>(16, 0.75f, true);

    /** The guesses of an address and user that wait for the limit, in order. */
    private final Map<String, Map<Guess, CompletableFuture<byte[]>>> delayed = new HashMap<>();

    private final AtomicInteger waiting = new AtomicInteger();

    public Passwords() {
        this(
                ITERATIONS,
                System::nanoTime,
                newThreads(),
                CompletableFuture.delayedExecutor(ATTEMPT_INTERVAL_NANOS, TimeUnit.NANOSECONDS, Runnable::run));
    }

    Passwords(int iterations, LongSupplier nanoClock, Executor threads, Executor afterInterval) {
        this.iterations = iterations;
        this.nanoClock = nanoClock;
        this.threads = threads;
        this.afterInterval = afterInterval;
    }

    /** Leaves half of the processors to the rest of the server. */
    private static Executor newThreads() {
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                count, count, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Daemons.named("passwords"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Hashes a new password, or returns {@code current} if it is the same, so that its sessions continue.
     * Cancelling the result skips the work if it has not started.
     *
     * @throws RpcException if too many are waiting
     */
    CompletableFuture<Password> create(String address, String text, @Nullable Password current) {
        Password.Salt salt = new Password.Salt(random.nextLong(), random.nextLong(), iterations);
        // A separate turn, so that new passwords do not delay the logins from the same address.
        return submit(
                "new " + address,
                () -> current != null && hash(text, current.salt()).equals(current) ? current : hash(text, salt));
    }

    private static Password hash(String text, Password.Salt salt) {
        return new Password(Tokens.credentialOfSecret(derive(text, salt)), salt);
    }

    /**
     * Returns the secret that {@code text} yields, which is {@code stored}'s only if the password is correct. The result
     * is delayed if this address has made too many guesses for this user, and fails if too many attempts are waiting.
     */
    synchronized CompletableFuture<byte[]> attempt(String address, String user, String text, Password stored) {
        String client = address + " " + user;
        Guess guess = new Guess(address, text, stored.salt());
        // Even a remembered password is delayed, because a prompt response would confirm a guess at no cost.
        CompletableFuture<byte[]> secret =
                delayed.containsKey(client) || isLimited(client) ? delay(client, guess) : check(client, guess);
        waiting.incrementAndGet();
        var _ = secret.whenComplete((result, failure) -> waiting.decrementAndGet());
        return secret;
    }

    private long debtNanos(String client) {
        long now = nanoClock.getAsLong();
        return Math.max(0, recoveredAtNanos.getOrDefault(client, now) - now);
    }

    private boolean isLimited(String client) {
        return debtNanos(client) > (ATTEMPTS_MAX - 1) * ATTEMPT_INTERVAL_NANOS;
    }

    private CompletableFuture<byte[]> check(String client, Guess guess) {
        Credential key = Tokens.credential(guess.salt() + guess.text());
        CompletableFuture<byte[]> known = derivations.get(key);
        if (known != null) {
            return known.isDone() || waiting.get() < WAITING_MAX ? known : overloaded();
        }
        remember(recoveredAtNanos, client, nanoClock.getAsLong() + debtNanos(client) + ATTEMPT_INTERVAL_NANOS);
        try {
            CompletableFuture<byte[]> secret = submit(guess.address(), () -> derive(guess.text(), guess.salt()));
            remember(derivations, key, secret);
            return secret;
        } catch (RpcException queueFull) {
            return CompletableFuture.failedFuture(queueFull);
        }
    }

    private CompletableFuture<byte[]> delay(String client, Guess guess) {
        if (waiting.get() >= WAITING_MAX) {
            return overloaded();
        }
        Map<Guess, CompletableFuture<byte[]>> guesses = delayed.computeIfAbsent(client, first -> new LinkedHashMap<>());
        if (guesses.isEmpty()) {
            afterInterval.execute(() -> checkDelayed(client, guesses));
        }
        return guesses.size() < DELAYED_MAX || guesses.containsKey(guess)
                ? guesses.computeIfAbsent(guess, first -> new CompletableFuture<>())
                : overloaded();
    }

    private synchronized void checkDelayed(String client, Map<Guess, CompletableFuture<byte[]>> guesses) {
        while (!guesses.isEmpty() && !isLimited(client)) {
            Guess guess = guesses.keySet().iterator().next();
            CompletableFuture<byte[]> result = Objects.requireNonNull(guesses.remove(guess));
            var _ = check(client, guess).thenApply(result::complete).exceptionally(result::completeExceptionally);
        }
        if (guesses.isEmpty()) {
            delayed.remove(client);
        } else {
            afterInterval.execute(() -> checkDelayed(client, guesses));
        }
    }

    private static CompletableFuture<byte[]> overloaded() {
        return CompletableFuture.failedFuture(new RpcException(Errors.TOO_MANY_REQUESTS));
    }

    private <T> CompletableFuture<T> submit(String client, Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> {
            if (!queue.offer(client, task)) {
                throw new RpcException(Errors.TOO_MANY_REQUESTS);
            }
            threads.execute(() -> queue.take().run());
        });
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
