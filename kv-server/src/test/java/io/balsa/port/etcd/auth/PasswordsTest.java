package io.balsa.port.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kv.Password;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.port.etcd.rpc.RpcException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PasswordsTest {
    private long nanos;
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final Passwords passwords = new Passwords(1_000, () -> nanos, Runnable::run, timers::add);
    private final Password stored = passwords.create("a", "secret", null).join();

    private boolean isAccepted(String address, String text) {
        return isAccepted(passwords.attempt(address, "app", text, stored));
    }

    private boolean isAccepted(CompletableFuture<byte[]> attempt) {
        assertThat(attempt).isCompleted();
        return Tokens.credentialOfSecret(attempt.join()).equals(stored.token());
    }

    private void passInterval() {
        nanos += Passwords.ATTEMPT_INTERVAL_NANOS;
        timers.remove().run();
    }

    private void useUpGuesses() {
        for (int i = 0; i < Passwords.ATTEMPTS_MAX; i++) {
            assertThat(isAccepted("guesser", "wrong" + i)).isFalse();
        }
    }

    /** Stored passwords depend on this function. The expected value is from Python's hashlib. */
    @Test
    void derivationIsPbkdf2WithSha512() {
        assertThat(Tokens.credentialOfSecret(Passwords.derive("pässword", new Password.Salt(1, 2, 1_000))))
                .isEqualTo(Tokens.credential("balsa_fRzmMvBh2IuQfseWqCGxd6MyKHPkQiEJ11uu6beuSWU"));
    }

    @Test
    void equalPasswordsGetDifferentTokens() {
        assertThat(passwords.create("a", "secret", null).join().token()).isNotEqualTo(stored.token());
    }

    @Test
    void correctPasswordIsDerivedOnceAndNeverLimited() {
        CompletableFuture<byte[]> first = passwords.attempt("a", "app", "secret", stored);
        for (int i = 0; i < 100; i++) {
            assertThat(passwords.attempt("a", "app", "secret", stored)).isSameAs(first);
        }
        assertThat(isAccepted("a", "secret")).isTrue();
    }

    @Test
    void floodsOfGuessesAndNewPasswordsAreBoundedAndDelayALoginByOneHashEach() {
        Queue<Runnable> thread = new ArrayDeque<>();
        Passwords flooded = new Passwords(1_000, () -> nanos, thread::add, timers::add);
        for (int i = 0; i < FairQueue.TASKS_PER_CLIENT_MAX; i++) {
            assertThat(flooded.attempt("guesser", "user" + i, "wrong" + i, stored))
                    .isNotDone();
            assertThat(flooded.create("owner", "new", null)).isNotDone();
        }
        assertThat(flooded.attempt("guesser", "other", "wrong", stored)).isCompletedExceptionally();
        assertThatThrownBy(() -> flooded.create("owner", "new", null)).isInstanceOf(RpcException.class);

        CompletableFuture<byte[]> login = flooded.attempt("owner", "app", "secret", stored);
        for (int i = 0; i < 3; i++) {
            thread.remove().run();
        }
        assertThat(login).isCompleted();
    }

    @Test
    void numberOfWaitingAddressesIsBounded() {
        Passwords flooded = new Passwords(1_000, () -> nanos, task -> {}, timers::add);
        for (int i = 0; i < FairQueue.CLIENTS_MAX; i++) {
            assertThat(flooded.create("address" + i, "new", null)).isNotDone();
        }
        assertThatThrownBy(() -> flooded.create("another", "new", null)).isInstanceOf(RpcException.class);
    }

    @Test
    void crowdedQueueAcceptsOnlyAFewTasksOfEachAddress() {
        FairQueue queue = new FairQueue();
        for (int i = 0; i < FairQueue.CROWDED_TASKS + FairQueue.CROWDED_TASKS_PER_CLIENT_MAX; i++) {
            assertThat(queue.offer(i < FairQueue.CROWDED_TASKS ? "address" + i % 8 : "late", () -> {}))
                    .isTrue();
        }
        assertThat(queue.offer("late", () -> {})).isFalse();
    }

    @Test
    void hundredUsersOfOneAddressWaitForTheirHashes() {
        Queue<Runnable> thread = new ArrayDeque<>();
        Passwords busy = new Passwords(1, () -> nanos, thread::add, timers::add);
        List<CompletableFuture<byte[]>> logins = IntStream.range(0, 100)
                .mapToObj(i -> busy.attempt(
                        "proxy", "user" + i, "secret", new Password(stored.token(), new Password.Salt(i, i, 1))))
                .toList();
        thread.forEach(Runnable::run);
        assertThat(logins).allSatisfy(login -> assertThat(login).isCompleted());
    }

    @Test
    void onlyADifferentPasswordReplacesTheCurrentOne() {
        assertThat(passwords.create("a", "secret", stored).join()).isEqualTo(stored);
        assertThat(passwords.create("a", "other", stored).join().salt()).isNotEqualTo(stored.salt());
    }

    @Test
    void repeatedWrongPasswordCountsAsOneGuess() {
        for (int i = 0; i < 100; i++) {
            assertThat(isAccepted("a", "outdated")).isFalse();
            assertThat(isAccepted("a", "secret")).isTrue();
        }
    }

    @Test
    void guessesAreLimitedPerAddressEvenIfThePasswordIsRemembered() {
        assertThat(isAccepted("owner", "secret")).isTrue();
        useUpGuesses();
        CompletableFuture<byte[]> wrong = passwords.attempt("guesser", "app", "wrong", stored);
        CompletableFuture<byte[]> correct = passwords.attempt("guesser", "app", "secret", stored);
        assertThat(wrong).isNotDone();
        assertThat(isAccepted("owner", "secret")).isTrue();

        passInterval();
        assertThat(isAccepted(wrong)).isFalse();
        assertThat(correct).isNotDone();
        passInterval();
        assertThat(isAccepted(correct)).isTrue();
        assertThat(timers).isEmpty();
    }

    @Test
    void delayedAttemptsAreBounded() {
        useUpGuesses();
        for (int i = 0; i < Passwords.DELAYED_MAX; i++) {
            assertThat(passwords.attempt("guesser", "app", "late" + i, stored)).isNotDone();
        }
        assertThat(passwords.attempt("guesser", "app", "secret", stored)).isCompletedExceptionally();
        for (int i = Passwords.DELAYED_MAX; i < Passwords.WAITING_MAX; i++) {
            assertThat(passwords.attempt("guesser", "app", "late0", stored)).isNotDone();
        }
        assertThat(passwords.attempt("guesser", "app", "late0", stored)).isCompletedExceptionally();
        assertThat(isAccepted("owner", "secret")).isTrue();

        passInterval();
        assertThat(passwords.attempt("guesser", "app", "secret", stored)).isNotDone();
    }
}
