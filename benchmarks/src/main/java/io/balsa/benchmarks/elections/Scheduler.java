package io.balsa.benchmarks.elections;

import java.util.PriorityQueue;

/** Runs events in virtual time, in microseconds. Events at the same time run in the order they were scheduled. */
final class Scheduler {
    private record Event(long atMicros, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atMicros, other.atMicros);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long nowMicros;
    private long scheduled;

    long nowMicros() {
        return nowMicros;
    }

    void at(long micros, Runnable action) {
        events.add(new Event(Math.max(micros, nowMicros), scheduled++, action));
    }

    void in(long delayMicros, Runnable action) {
        at(nowMicros + delayMicros, action);
    }

    /** Runs all events up to {@code untilMicros}, and advances the clock to that time. */
    void runUntil(long untilMicros) {
        while (!events.isEmpty() && events.peek().atMicros() <= untilMicros) {
            Event event = events.remove();
            nowMicros = event.atMicros();
            event.action().run();
        }
        nowMicros = untilMicros;
    }
}
