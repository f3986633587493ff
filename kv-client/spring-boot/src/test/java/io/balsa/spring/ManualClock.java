package io.balsa.spring;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** A clock that changes only when a test sets it. Each application instance has its own, so they can disagree. */
public final class ManualClock extends Clock {
    private volatile Instant now;

    public ManualClock(String time) {
        now = time(time);
    }

    /** Parses a day of January 2027 and a time, such as {@code 02T00:00}. */
    public static Instant time(String text) {
        return Instant.parse("2027-01-" + text + ":00Z");
    }

    public void set(String time) {
        now = time(time);
    }

    public ThreadPoolTaskScheduler scheduler() {
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        scheduler.setClock(this);
        return scheduler;
    }

    @Override
    public Instant instant() {
        return now;
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        throw new UnsupportedOperationException();
    }
}
