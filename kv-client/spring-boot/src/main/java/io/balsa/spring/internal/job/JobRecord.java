package io.balsa.spring.internal.job;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The latest run of one schedule. It is stored as lines of {@code name=value}; readers ignore unknown names.
 *
 * @param since when the schedule was first recorded or last changed; earlier times are never caught up
 * @param scheduled the scheduled time of the latest run, or null before the first run
 * @param outcome the outcome of the latest run, or null while it is running and before the first run
 * @param attempt the number of the latest run's attempt, from 1
 * @param cron the cron expression and its time zone; null for other schedules, and if the stored record lacks it
 */
record JobRecord(
        Instant since,
        @Nullable Instant scheduled,
        @Nullable Instant started,
        @Nullable Instant finished,
        @Nullable Outcome outcome,
        @Nullable Instant lastSuccess,
        int attempt,
        @Nullable String cron) {

    enum Outcome {
        SUCCESS,
        FAILURE,
        INTERRUPTED,
        /** The method is {@code @Async} and was passed to its executor. */
        SUBMITTED;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static JobRecord empty(Instant since) {
        return new JobRecord(since, null, null, null, null, null, 1, null);
    }

    /** Starts a run. An attempt that a shutdown interrupted does not count, or one deployment could use up all. */
    JobRecord start(Instant time, Instant now) {
        int next = 1;
        if (time.equals(unfinished())) {
            next = outcome == null ? attempt + 1 : attempt;
        }
        return new JobRecord(since, time, now, null, null, lastSuccess, next, cron);
    }

    JobRecord finish(Outcome result, Instant now, @Nullable Instant success) {
        return new JobRecord(since, scheduled, started, now, result, success, attempt, cron);
    }

    /** Marks the latest run as a failure without an end. The stored format has no separate outcome for that. */
    JobRecord abandon() {
        return new JobRecord(since, scheduled, started, null, Outcome.FAILURE, lastSuccess, attempt, cron);
    }

    boolean isAbandoned() {
        return outcome == Outcome.FAILURE && finished == null;
    }

    JobRecord withCron(@Nullable String expression, Instant validSince) {
        return new JobRecord(validSince, scheduled, started, finished, outcome, lastSuccess, attempt, expression);
    }

    /** Returns the latest time that a writer has read from its clock. */
    Instant written() {
        return Schedule.later(Schedule.later(since, started), finished);
    }

    /** Returns the scheduled time of the latest run if it was interrupted or has no outcome, or else null. */
    @Nullable
    Instant unfinished() {
        return outcome == null || outcome == Outcome.INTERRUPTED ? scheduled : null;
    }

    /** Formats the record, with the fencing token and name of the leader that writes it. */
    String format(long fence, String instance) {
        StringBuilder text = new StringBuilder();
        append(text, "scheduled", scheduled);
        append(text, "started", started);
        append(text, "finished", finished);
        append(text, "outcome", outcome == null ? null : outcome.label());
        append(text, "attempt", attempt == 1 ? null : attempt);
        append(text, "last-success", lastSuccess);
        append(text, "cron", cron);
        append(text, "since", since);
        append(text, "instance", instance.replaceAll("[\r\n]", " "));
        append(text, "fence", fence);
        return text.toString();
    }

    private static void append(StringBuilder text, String name, @Nullable Object value) {
        if (value != null) {
            text.append(name).append('=').append(value).append('\n');
        }
    }

    static boolean isWrittenBy(String text, long fence) {
        return String.valueOf(fence).equals(fields(text).get("fence"));
    }

    /**
     * Parses the result of {@link #format}.
     *
     * @throws IllegalArgumentException if the text is not a record
     */
    static JobRecord parse(String text) {
        Map<String, String> fields = fields(text);
        Instant since = time(fields.get("since"));
        if (since == null) {
            throw new IllegalArgumentException("the field 'since' is missing");
        }
        String outcome = fields.get("outcome");
        return new JobRecord(
                since,
                time(fields.get("scheduled")),
                time(fields.get("started")),
                time(fields.get("finished")),
                outcome == null ? null : Outcome.valueOf(outcome.toUpperCase(Locale.ROOT)),
                time(fields.get("last-success")),
                Integer.parseInt(fields.getOrDefault("attempt", "1")),
                fields.get("cron"));
    }

    private static Map<String, String> fields(String text) {
        Map<String, String> fields = new HashMap<>();
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> fields.put(parts[0], parts[1]));
        return fields;
    }

    private static @Nullable Instant time(@Nullable String text) {
        try {
            return text == null ? null : Instant.parse(text);
        } catch (DateTimeParseException malformed) {
            throw new IllegalArgumentException(malformed.getMessage(), malformed);
        }
    }
}
