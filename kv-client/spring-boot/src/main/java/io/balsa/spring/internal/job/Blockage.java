package io.balsa.spring.internal.job;

import java.util.Locale;

/**
 * The reason why a job does not run on this instance.
 *
 * @param explanation the cause and the remedy, for the log and the health details
 */
public record Blockage(Reason reason, String explanation) {
    public enum Reason {
        UNSCHEDULED,
        NO_THREAD,
        OVERRUN,
        TIMEOUT,
        ABANDONED,
        CLOCK,
        RECORD_FAILED,
        CANNOT_JOIN,
        UNHEALTHY;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns whether the health is DOWN. A long run or a disabled schedule, for example, can be intended. */
        public boolean failsHealth() {
            return this == TIMEOUT || this == CLOCK || this == RECORD_FAILED;
        }

        /** Returns whether the client logs the cause, once for all jobs of the election. */
        boolean isLoggedByClient() {
            return this == CANNOT_JOIN || this == UNHEALTHY;
        }
    }
}
