package io.balsa.benchmarks.jmh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CallersTest {
    private final List<CompletableFuture<String>> calls = new ArrayList<>();

    private CompletableFuture<String> call(int unusedCaller) {
        calls.add(new CompletableFuture<>());
        return calls.get(calls.size() - 1);
    }

    @Test
    void eachCompletedCallStartsExactlyOneMore() {
        Callers.start(3, this::call);
        assertThat(calls).hasSize(3);

        calls.get(1).complete("");

        assertThat(calls).hasSize(4);
    }

    @Test
    void callsThatCompleteImmediatelyAreCountedWithoutRecursion() throws Exception {
        int[] started = {0};
        Callers callers =
                Callers.start(1, caller -> started[0]++ < 100_000 ? CompletableFuture.completedFuture("") : null);

        assertThat(callers.awaitEnd()).isEqualTo(100_000);
    }

    @Test
    void failureOfAnyCallerStopsAllAndReachesTheObserver() {
        Callers callers = Callers.start(2, this::call);
        IOException failure = new IOException("rejected");

        calls.get(1).completeExceptionally(failure);
        assertThatThrownBy(callers::awaitAny).hasCause(failure);
        calls.get(0).complete("");

        assertThat(calls).hasSize(2);
        assertThatThrownBy(callers::stop).hasCause(failure);
    }
}
