package io.balsa.sim;

import java.util.PriorityQueue;

/**
 * A discrete-event scheduler with a virtual clock. Events with equal times run in the order in which they were
 * scheduled.
 */
final class Scheduler {
    private record Event(long atMicros, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atMicros != other.atMicros
                    ? Long.compare(atMicros, other.atMicros)
                    : Long.compare(sequence, other.sequence);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long nowMicros;
    private long sequence;

    long nowMicros() {
        return nowMicros;
    }

    /** Returns the total number of events ever scheduled. */
    long scheduled() {
        return sequence;
    }

    int pending() {
        return events.size();
    }

    void at(long micros, Runnable action) {
        events.add(new Event(Math.max(micros, nowMicros), sequence++, action));
    }

    void in(long delayMicros, Runnable action) {
        at(nowMicros + delayMicros, action);
    }

    /** Runs all events that are due by {@code untilMicros}, and advances the clock to that time. */
    void runUntil(long untilMicros) {
        while (!events.isEmpty() && events.peek().atMicros() <= untilMicros) {
            Event event = events.remove();
            nowMicros = event.atMicros();
            event.action().run();
        }
        nowMicros = untilMicros;
    }
}
