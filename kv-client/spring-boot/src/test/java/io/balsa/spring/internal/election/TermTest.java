package io.balsa.spring.internal.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.Held;
import io.balsa.spring.LeaderContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class TermTest {
    private static final class FakeHeld implements Held {
        boolean alive = true;

        @Override
        public String name() {
            return "jobs";
        }

        @Override
        public long id() {
            return 7;
        }

        @Override
        public boolean isAlive() {
            return alive;
        }

        @Override
        public Duration remaining() {
            return Duration.ZERO;
        }

        @Override
        public CompletableFuture<String> lost() {
            return new CompletableFuture<>();
        }

        @Override
        public void close() {
            alive = false;
        }
    }

    private final FakeHeld held = new FakeHeld();
    private final Term term = new Term(held);

    private static <X extends Throwable> void run(Term term, Term.Task<X> task) throws X {
        term.tryEnter().orElseThrow().execute(task);
    }

    /** As after a long pause, before any thread has noticed the loss. */
    @Test
    void expiredLeaseAdmitsNoNewRun() {
        held.close();
        assertThat(term.tryEnter()).isEmpty();
    }

    @Test
    void theInterruptDoesNotReachTheNextTaskOfTheThread() {
        run(term, () -> {
            term.end();
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
            assertThat(term.awaitIdle(Duration.ofMillis(1))).isFalse();
            Thread.currentThread().interrupt();
        });
        assertThat(Thread.interrupted()).isFalse();
        assertThat(term.awaitIdle(Duration.ZERO)).isTrue();
        assertThat(term.tryEnter()).isEmpty();
    }

    @Test
    void anEnclosingRunIsStillInterruptedAfterANestedOne() throws Exception {
        run(term, () -> {
            run(term, () -> {
                term.end();
                new CountDownLatch(1).await();
            });
            assertThat(Thread.interrupted()).isTrue();
        });
    }

    @Test
    void leadershipLossDoesNotInterruptAnEnclosingRunOfAnotherElection() {
        Term inner = new Term(new FakeHeld());
        run(term, () -> {
            run(inner, () -> {
                assertThat(LeaderContext.held()).isSameAs(inner.held());
                inner.end();
            });
            assertThat(Thread.interrupted()).isFalse();
            assertThat(LeaderContext.held()).isSameAs(held);
        });
    }

    @Test
    void drainingAdmitsOnlyNestedRuns() {
        run(term, () -> {
            term.drain();
            run(term, () -> assertThat(LeaderContext.fence()).isEqualTo(7));
        });
        assertThat(term.tryEnter()).isEmpty();
    }

    @Test
    void eachJobProlongsTheDrainOnlyOnce() {
        Object slow = new Object();
        Object quick = new Object();
        Term.Run first = term.tryReserve(slow).orElseThrow();
        term.drain();
        Term.Run second = term.tryReserve(quick).orElseThrow();
        term.leave(first);
        Term.Run repeated = term.tryReserve(slow).orElseThrow();
        term.leave(second);
        assertThat(term.tryReserve(quick)).isEmpty();
        term.leave(repeated);
        assertThat(term.awaitIdle(Duration.ZERO)).isTrue();
    }

    @Test
    void anUnrelatedInterruptIsNotSwallowed() {
        assertThatThrownBy(() -> run(term, () -> {
                    throw new InterruptedException();
                }))
                .isInstanceOf(InterruptedException.class);
    }
}
