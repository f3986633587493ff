package io.balsa.cli.verify;

import io.balsa.client.BalsaException;
import io.balsa.client.UnknownOutcomeException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts completed and failed operations. Thread-safe. */
final class Progress {
    /** The number of completed operations of each kind below which a run is inconclusive. */
    private static final int ENOUGH = 10;

    enum Kind {
        READ("reads"),
        WRITE("writes"),
        COMPARE_AND_SET("compare-and-sets"),
        LOCK("locks held");

        final String plural;

        Kind(String plural) {
            this.plural = plural;
        }
    }

    private final Map<Kind, LongAdder> done = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> failures = new ConcurrentSkipListMap<>();

    void completed(Kind kind) {
        done.computeIfAbsent(kind, _ -> new LongAdder()).increment();
    }

    void failed(BalsaException failure) {
        String outcome = failure instanceof UnknownOutcomeException ? "unknown " : "not_applied ";
        failures.computeIfAbsent(outcome + failure.code(), _ -> new LongAdder()).increment();
    }

    long done(Kind kind) {
        LongAdder count = done.get(kind);
        return count == null ? 0 : count.sum();
    }

    boolean isEnough(Kind kind) {
        return done(kind) >= ENOUGH;
    }

    boolean isEnough() {
        return Arrays.stream(Kind.values()).allMatch(this::isEnough);
    }

    Map<String, LongAdder> failures() {
        return failures;
    }

    boolean hasUnknown() {
        return failures.keySet().stream().anyMatch(outcome -> outcome.startsWith("unknown"));
    }
}
