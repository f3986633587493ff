package io.balsa.cli.doctor;

import io.balsa.base.json.JsonObject;

/** Reports a server whose files are worth shrinking. */
final class ShrinkCheck {
    /** Every server soon uses this much again, for its log and its checkpoints. */
    private static final long OVERHEAD_BYTES = 64L << 20;

    /** Heavy writes alone can enlarge the files by almost this much. */
    private static final long LARGE_BYTES = 4L << 30;

    private ShrinkCheck() {}

    static void run(JsonObject status, Diagnosis diagnosis) {
        long files = status.number("fileBytes", 0);
        long live = status.number("liveBytes", 0);
        long free = status.number("diskFreeBytes", 0);
        long unused = files - live;
        boolean doublesFreeSpace = unused > Math.max(free, OVERHEAD_BYTES + live / 8);
        if (doublesFreeSpace || unused > live + LARGE_BYTES) {
            diagnosis.finding(
                    "reclaimable-space",
                    status.text("id"),
                    "its files take " + (files >> 20) + " MiB for " + (live >> 20)
                            + " MiB of live data, and its disk has " + (free >> 20) + " MiB free",
                    "While all other servers are up, stop this one, run 'balsa shrink --data-dir DIR', and start it again.");
        }
    }
}
