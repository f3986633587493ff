package io.balsa.client.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.ManualClock;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The failed jobs of a client take turns, and one success ends the backoff for all. */
final class RetryPacerTest {
    private final ManualClock clock = new ManualClock();
    private final RetryPacer pacer = new RetryPacer(clock);

    /** A job whose attempts fail for as long as {@link #fails} is set. */
    private final class Work {
        final RetryPacer.Job job = pacer.new Job();
        final List<Long> attemptMillis = new ArrayList<>();
        boolean fails = true;

        Work failed() {
            job.retry(TimeLimit.FOREVER, this::attempt);
            return this;
        }

        private void attempt() {
            attemptMillis.add(clock.nanoTime() / 1_000_000);
            if (fails) {
                failed();
            } else {
                job.reset();
                pacer.succeeded();
            }
        }

        List<Long> pauseMillis() {
            return IntStream.range(1, attemptMillis.size())
                    .mapToObj(i -> attemptMillis.get(i) - attemptMillis.get(i - 1))
                    .toList();
        }
    }

    private void advanceMillis(long millis) {
        for (long passed = 0; passed < millis; passed += 5) {
            clock.advance(Duration.ofMillis(5));
        }
    }

    private List<Work> failing(int jobs) {
        return IntStream.range(0, jobs).mapToObj(i -> new Work().failed()).toList();
    }

    private static int attempts(List<Work> all) {
        return all.stream().mapToInt(work -> work.attemptMillis.size()).sum();
    }

    @Test
    void pausesGrowToALimitAndVary() {
        Work work = new Work().failed();
        advanceMillis(120_000);

        assertThat(work.attemptMillis.get(0)).isEqualTo(5);
        assertThat(work.pauseMillis().get(0)).isBetween(75L, 105L);
        List<Long> late = work.pauseMillis().subList(10, 30);
        assertThat(late).allMatch(millis -> millis >= 2_625 && millis <= 3_505);
        assertThat(late.stream().distinct()).hasSizeGreaterThan(5);
    }

    @Test
    void aThousandJobsMakeNoMoreAttemptsThanOneAndAllRetryAfterOneSuccess() {
        List<Work> all = failing(1_000);
        advanceMillis(60_000);
        assertThat(attempts(all)).isBetween(20, 32);
        assertThat(all).allMatch(work -> work.attemptMillis.size() <= 1);

        all.forEach(work -> work.attemptMillis.clear());
        all.forEach(work -> work.fails = false);
        advanceMillis(3_510);

        assertThat(all).allMatch(work -> work.attemptMillis.size() == 1);
        assertThat(pacer.new Job().isBackingOff()).isFalse();
    }

    @Test
    void aJobThatLimitsItsPausesComesFirstAndInTime() {
        List<Work> others = failing(10);
        advanceMillis(20_000);
        int before = attempts(others);

        Work renewal = new Work();
        renewal.job.pauseAtMost(Duration.ofMillis(200).toNanos());
        renewal.failed();
        advanceMillis(5_000);

        assertThat(renewal.attemptMillis.get(0)).isLessThanOrEqualTo(20_205);
        assertThat(renewal.pauseMillis()).hasSizeGreaterThan(20).allMatch(millis -> millis <= 205);
        assertThat(attempts(others)).isEqualTo(before);
    }

    @Test
    void aJobThatFailsWhileOthersSucceedNeitherSpinsNorDelaysThem() {
        Work rejected = new Work().failed();
        for (int i = 0; i < 4_000; i++) {
            pacer.succeeded();
            advanceMillis(5);
        }
        assertThat(rejected.attemptMillis).hasSizeBetween(10, 18);
        assertThat(pacer.new Job().isBackingOff()).isFalse();

        Work other = new Work().failed();
        advanceMillis(5);
        assertThat(other.attemptMillis).hasSize(1);
    }

    @Test
    void aBusyServerSlowsOnlyTheJobThatItRejects() {
        Work work = new Work();
        work.job.slowDown(Duration.ofSeconds(1));
        work.failed();
        pacer.succeeded();
        advanceMillis(1_000);

        assertThat(work.attemptMillis).singleElement().matches(millis -> millis >= 750);
        assertThat(pacer.new Job().isBackingOff()).isFalse();
    }

    @Test
    void aRetryRunsOnceAtItsLimitAndACancelledOneTakesNoTurn() {
        Work probe = new Work().failed();
        advanceMillis(20_000);
        List<Work> cancelled = failing(10);
        cancelled.forEach(work -> work.job.reset());
        List<Long> ranAtNanos = new ArrayList<>();
        pacer.new Job().retry(Duration.ofMillis(5), () -> ranAtNanos.add(clock.nanoTime()));

        advanceMillis(20_000);

        assertThat(ranAtNanos).containsExactly(Duration.ofMillis(20_005).toNanos());
        assertThat(attempts(cancelled)).isZero();
        assertThat(probe.pauseMillis()).allMatch(millis -> millis <= 3_505);
    }
}
