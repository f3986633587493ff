package io.balsa.spring.internal.job;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.util.Assert;

/** Computes the scheduled times of one {@code @Scheduled} annotation from the record of its latest run. */
sealed interface Schedule {
    /**
     * The times that a schedule depends on.
     *
     * @param start when this instance started scheduling the job
     * @param leaderSince when this instance became responsible for the job; not before {@code start}
     * @param zone the time zone of a cron expression: its own, or else the scheduler's
     */
    record Times(Instant start, Instant leaderSince, Instant now, ZoneId zone) {}

    /** Returns the scheduled time of the next run, which may have passed, or null if there is none. */
    @Nullable
    Instant next(JobRecord last, Times times);

    /** Like {@link #next}, but includes the latest run that was missed or left unfinished. */
    default @Nullable Instant nextWithCatchUp(JobRecord last, Times times) {
        Instant next = next(last, times);
        boolean isDue = next != null && !next.isAfter(times.now());
        boolean isDelayed = times.now().isBefore(times.start().plus(initialDelay()));
        return isDue || isDelayed || last.unfinished() == null ? next : last.unfinished();
    }

    /** Returns the record with which this schedule continues. A different schedule may have written {@code last}. */
    default JobRecord takeOver(JobRecord last, Times times) {
        return last.withCron(null, last.since());
    }

    default Duration initialDelay() {
        return Duration.ZERO;
    }

    default Instant earliest(Times times) {
        return later(times.leaderSince(), times.start().plus(initialDelay()));
    }

    static Instant later(Instant time, @Nullable Instant other) {
        return other != null && other.isAfter(time) ? other : time;
    }

    /** Delegates to Spring's trigger, so time zones and daylight saving work as without {@code @LeaderOnly}. */
    record Cron(Trigger trigger) implements Schedule {
        @Override
        public @Nullable Instant next(JobRecord last, Times times) {
            Instant recorded = later(later(last.since(), last.scheduled()), last.finished());
            return after(later(times.leaderSince(), recorded), times);
        }

        @Override
        public @Nullable Instant nextWithCatchUp(JobRecord last, Times times) {
            Instant low = later(last.since(), last.scheduled());
            if (!hasPassed(after(low, times), times)) {
                return last.unfinished() != null ? last.unfinished() : after(low, times);
            }
            // A trigger only looks forward, and millions of times may have been missed, so bisect.
            Instant high = times.now();
            while (Duration.between(low, high).toMillis() > 500) {
                Instant middle = low.plus(Duration.between(low, high).dividedBy(2));
                if (hasPassed(after(middle, times), times)) {
                    low = middle;
                } else {
                    high = middle;
                }
            }
            return after(low, times);
        }

        /** Starts a changed schedule with this leadership, so that its earlier times do not count as missed. */
        @Override
        public JobRecord takeOver(JobRecord last, Times times) {
            String cron = (trigger + " " + times.zone().normalized()).replaceAll("\\s+", " ");
            boolean isSame = last.cron() == null ? couldHaveWritten(last, times) : cron.equals(last.cron());
            return last.withCron(cron, isSame ? last.since() : later(last.since(), times.leaderSince()));
        }

        private boolean couldHaveWritten(JobRecord last, Times times) {
            Instant scheduled = last.scheduled();
            return scheduled == null || scheduled.equals(after(scheduled.minusSeconds(1), times));
        }

        private static boolean hasPassed(@Nullable Instant time, Times times) {
            return time != null && !time.isAfter(times.now());
        }

        private @Nullable Instant after(Instant time, Times times) {
            SimpleTriggerContext context = new SimpleTriggerContext(Clock.system(times.zone()));
            context.update(time, time, time);
            return trigger.nextExecution(context);
        }
    }

    /** If the end of the latest run is unknown, the delay counts from its start. */
    record FixedDelay(Duration delay, Duration initialDelay) implements Schedule {
        public FixedDelay {
            Assert.isTrue(!delay.isZero(), "'fixedDelay' must be positive");
        }

        @Override
        public Instant next(JobRecord last, Times times) {
            Instant end = last.finished() != null ? last.finished() : last.started();
            return later(earliest(times), end == null ? null : end.plus(delay));
        }
    }

    /** A job that is a whole period late runs once and continues from there, instead of running in a burst. */
    record FixedRate(Duration period, Duration initialDelay) implements Schedule {
        public FixedRate {
            Assert.isTrue(!period.isZero(), "'fixedRate' must be positive");
        }

        @Override
        public Instant next(JobRecord last, Times times) {
            Instant previous = last.scheduled();
            Instant next = later(earliest(times), previous == null ? null : previous.plus(period));
            return next.plus(period).isAfter(times.now()) ? next : times.now();
        }
    }

    /** Runs once, unless any instance has started a run since this instance started. */
    record Once(Duration initialDelay) implements Schedule {
        @Override
        public @Nullable Instant next(JobRecord last, Times times) {
            Instant started = last.started();
            return started != null && !started.isBefore(times.start()) ? null : earliest(times);
        }
    }
}
