package io.balsa.port.etcd.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.KeyValue;
import io.balsa.port.etcd.lock.Interleaving.Setup;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every order in which a Lock or Campaign call, its retries, their cancellations and their cleanups can reach the state machine. */
final class CandidacyTest {
    /** Checks all reachable states that are {@code relevant}, of which there must be some. */
    private static void inEachState(Setup setup, Predicate<Interleaving> relevant, Consumer<Interleaving> check) {
        int[] checked = {0};
        Interleaving.explore(setup, run -> {
            if (relevant.test(run)) {
                checked[0]++;
                try {
                    check.accept(run);
                } catch (AssertionError failure) {
                    throw new AssertionError("after " + run.trace + ": " + failure.getMessage(), failure);
                }
            }
        });
        assertThat(checked[0]).isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void grantedLockIsNeverReleasedByARetryOrCancellation(boolean hasHolder) {
        inEachState(new Setup(3, hasHolder, false), run -> !run.granted.isEmpty(), run -> {
            KeyValue key = run.key();
            assertThat(run.granted).isEqualTo(key == null ? Set.of() : Set.of(key.createRevision()));
            assertThat(run.isHeldByAnother()).isFalse();
        });
    }

    @Test
    void waitingCallKeepsItsQueuePositionAndAcquiresTheLock() {
        inEachState(new Setup(3, true, true), Interleaving::isSettled, run -> {
            assertThat(run.deleted).as("calls that lost their place").isZero();
            assertThat(run.waiting).as("calls that still wait").isZero();
            assertThat(run.openCleanups).as("cleanups that have not ended").isZero();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void lockKeyIsDeletedOnceAllWaitingCallsAreCanceled(int calls) {
        inEachState(
                new Setup(calls, true, false),
                run -> run.isSettled() && run.abandonedWhileWaiting,
                run -> assertThat(run.key()).isNull());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void singleLockCallLeavesNoKeyUnlessItAcquiredTheLock(boolean hasHolder) {
        inEachState(
                new Setup(1, hasHolder, false),
                run -> run.isSettled() && run.granted.isEmpty(),
                run -> assertThat(run.key()).isNull());
    }
}
