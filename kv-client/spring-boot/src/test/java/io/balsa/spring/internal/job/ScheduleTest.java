package io.balsa.spring.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spring.internal.job.JobRecord.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

class ScheduleTest {
    private static final ZoneId UTC = ZoneId.of("UTC");
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Schedule HOURLY = new Schedule.Cron(new CronTrigger("0 0 * * * *"));
    private static final JobRecord NEVER_RAN = JobRecord.empty(at("00:30"));

    private static Instant at(String time) {
        return Instant.parse("2027-01-01T" + time + ":00Z");
    }

    private static JobRecord ran(String scheduled, String finished, Outcome outcome) {
        return NEVER_RAN.start(at(scheduled), at(scheduled)).finish(outcome, at(finished), null);
    }

    private static Schedule.Times times(String start, String leaderSince, String now) {
        return new Schedule.Times(at(start), at(leaderSince), at(now), UTC);
    }

    @Test
    void cronSkipsTimesThatWereClaimedOrPassedWithoutThisLeader() {
        JobRecord last = ran("02:00", "02:01", Outcome.SUCCESS);
        assertThat(HOURLY.next(last, times("01:00", "01:59", "02:00"))).isEqualTo(at("03:00"));
        assertThat(HOURLY.next(last, times("01:00", "04:30", "04:30"))).isEqualTo(at("05:00"));
        assertThat(HOURLY.next(last, times("01:00", "01:00", "04:30"))).isEqualTo(at("03:00"));
        assertThat(HOURLY.next(ran("02:00", "03:30", Outcome.SUCCESS), times("01:00", "01:00", "03:30")))
                .isEqualTo(at("04:00"));
    }

    @Test
    void cronCatchesUpOnlyTheLatestMissedOrUnfinishedRun() {
        Schedule.Times soon = times("02:30", "02:30", "02:30");
        Schedule.Times later = times("05:30", "05:30", "05:30");
        JobRecord running = NEVER_RAN.start(at("02:00"), at("02:00"));
        assertThat(HOURLY.nextWithCatchUp(running, soon)).isEqualTo(at("02:00"));
        assertThat(HOURLY.nextWithCatchUp(running, later)).isEqualTo(at("05:00"));
        assertThat(HOURLY.nextWithCatchUp(ran("02:00", "02:01", Outcome.INTERRUPTED), soon))
                .isEqualTo(at("02:00"));
        assertThat(HOURLY.nextWithCatchUp(ran("02:00", "02:01", Outcome.FAILURE), soon))
                .isEqualTo(at("03:00"));
        assertThat(HOURLY.nextWithCatchUp(NEVER_RAN, soon)).isEqualTo(at("02:00"));
        assertThat(HOURLY.nextWithCatchUp(NEVER_RAN, times("00:45", "00:45", "00:45")))
                .isEqualTo(at("01:00"));

        JobRecord ancient = JobRecord.empty(Instant.EPOCH);
        assertThat(new Schedule.Cron(new CronTrigger("* * * * * *")).nextWithCatchUp(ancient, later))
                .isEqualTo(at("05:30"));
    }

    @ParameterizedTest
    @CsvSource({
        "0 0 3 * * * Z, 0 0 4 * * *, UTC, 2027-01-02T04:00:00Z",
        "0 0 3 * * * Z, 0 0 3-4 * * *, UTC, 2027-01-02T03:00:00Z",
        "0 0 3 * * * Z, 0 0 3 * * *, -02:00, 2027-01-02T05:00:00Z",
        "0 0 3-4 * * * Z, 0 0 3-4 * * *, Etc/UTC, 2027-01-01T04:00:00Z",
        ", 0 0 4 * * *, UTC, 2027-01-02T04:00:00Z",
        ", 0 0 3-4 * * *, UTC, 2027-01-01T04:00:00Z"
    })
    void onlyAnUnchangedCronCatchesUp(@Nullable String recorded, String deployed, ZoneId zone, Instant expected) {
        Schedule schedule = new Schedule.Cron(new CronTrigger(deployed));
        Schedule.Times noon = new Schedule.Times(at("01:00"), at("12:00"), at("12:00"), zone);
        JobRecord last = ran("03:00", "03:01", Outcome.SUCCESS).withCron(recorded, at("00:30"));
        JobRecord saved = JobRecord.parse(schedule.takeOver(last, noon).format(1, "a"));
        assertThat(schedule.nextWithCatchUp(saved, noon)).isEqualTo(expected);
        assertThat(schedule.takeOver(saved, new Schedule.Times(at("13:00"), at("13:00"), at("13:00"), zone)))
                .isEqualTo(saved);
    }

    @Test
    void onlyAttemptsWithoutAnOutcomeCount() {
        JobRecord second = NEVER_RAN.start(at("02:00"), at("02:00")).start(at("02:00"), at("02:01"));
        assertThat(JobRecord.parse(second.format(1, "a")).attempt()).isEqualTo(2);
        JobRecord shutDown = second.finish(Outcome.INTERRUPTED, at("02:02"), null);
        assertThat(shutDown.start(at("02:00"), at("02:03")).attempt()).isEqualTo(2);
        assertThat(second.start(at("03:00"), at("03:00")).attempt()).isOne();
    }

    /** Berlin's clocks skip 02:00 to 03:00 on 28 March 2027, and repeat that hour on 31 October. */
    @ParameterizedTest
    @CsvSource({
        "0 30 2 * * *, 2027-03-26T12:00:00Z",
        "0 30 2 * * *, 2027-10-29T12:00:00Z",
        "0 0 * * * *, 2027-03-27T22:30:00Z",
        "0 0 * * * *, 2027-10-30T22:30:00Z"
    })
    void cronFollowsSpringsTriggerAcrossDaylightSaving(String expression, Instant start) {
        ZoneId berlin = ZoneId.of("Europe/Berlin");
        CronTrigger spring = new CronTrigger(expression, berlin);
        Schedule withZone = new Schedule.Cron(spring);
        Schedule withoutZone = new Schedule.Cron(new CronTrigger(expression));
        JobRecord last = JobRecord.empty(start);
        Instant previous = start;
        for (int i = 0; i < 6; i++) {
            Instant expected = Objects.requireNonNull(
                    spring.nextExecution(new SimpleTriggerContext(previous, previous, previous)));
            assertThat(withZone.next(last, new Schedule.Times(start, start, previous, UTC)))
                    .isEqualTo(expected);
            assertThat(withoutZone.next(last, new Schedule.Times(start, start, previous, berlin)))
                    .isEqualTo(expected);
            Instant late = expected.plusSeconds(600);
            assertThat(withZone.nextWithCatchUp(JobRecord.empty(start), new Schedule.Times(late, late, late, UTC)))
                    .isEqualTo(expected);
            last = last.start(expected, expected).finish(Outcome.SUCCESS, expected, null);
            previous = expected;
        }
    }

    @Test
    void intervalsContinueFromTheRecord() {
        Schedule delay = new Schedule.FixedDelay(HOUR, Duration.ofMinutes(5));
        Schedule rate = new Schedule.FixedRate(HOUR, Duration.ZERO);
        JobRecord last = ran("02:00", "02:10", Outcome.SUCCESS);
        JobRecord running = NEVER_RAN.start(at("02:00"), at("02:00"));
        Schedule.Times restarted = times("02:20", "02:20", "02:30");
        assertThat(delay.next(last, restarted)).isEqualTo(at("03:10"));
        assertThat(delay.next(running, restarted)).isEqualTo(at("03:00"));
        assertThat(delay.next(NEVER_RAN, restarted)).isEqualTo(at("02:25"));
        assertThat(delay.nextWithCatchUp(running, restarted)).isEqualTo(at("02:00"));
        assertThat(delay.nextWithCatchUp(running, times("02:20", "02:20", "02:21")))
                .isEqualTo(at("03:00"));
        assertThat(rate.next(last, restarted)).isEqualTo(at("03:00"));
        assertThat(rate.next(last, times("01:00", "03:50", "03:50"))).isEqualTo(at("03:50"));
        assertThat(rate.next(last, times("01:00", "01:00", "07:20"))).isEqualTo(at("07:20"));
    }

    @Test
    void aOneTimeJobRunsUnlessItHasRunSinceTheInstanceStarted() {
        Schedule once = new Schedule.Once(Duration.ZERO);
        JobRecord last = ran("02:00", "02:10", Outcome.SUCCESS);
        assertThat(once.next(last, times("01:00", "03:00", "03:00"))).isNull();
        assertThat(once.next(last, times("02:30", "03:00", "03:00"))).isEqualTo(at("03:00"));
    }

    @Test
    void recordsSurviveFormattingAndUnknownFields() {
        JobRecord record = ran("02:00", "02:10", Outcome.FAILURE).finish(Outcome.SUCCESS, at("02:11"), at("02:11"));
        String text = record.format(7, "a\nfence=8") + "newer=field\n";
        assertThat(JobRecord.parse(text)).isEqualTo(record);
        assertThat(JobRecord.isWrittenBy(text, 7)).isTrue();
        assertThat(JobRecord.isWrittenBy(text, 8)).isFalse();
        assertThatThrownBy(() -> JobRecord.parse("since=yesterday")).isInstanceOf(IllegalArgumentException.class);
    }
}
