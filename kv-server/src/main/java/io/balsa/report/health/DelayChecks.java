package io.balsa.report.health;

import io.balsa.base.json.JsonObject;
import java.util.List;
import java.util.Optional;

/** Finds the servers that run, but are slow or stuck. */
final class DelayChecks {
    /** A lasting delay of this length is reported even if all servers have it. */
    private static final long SLOW_MILLIS = 100;

    /** With the default timeouts, a leader that depends on a voter with this delay keeps losing its quorum. */
    private static final long USELESS_MILLIS = 500;

    private DelayChecks() {}

    static Finding stuck(String server, long stalledMillis) {
        return new Finding(
                "member-stuck",
                server,
                "the server is running, but its Raft thread has been stuck for " + stalledMillis / 1_000
                        + " s, probably on the disk",
                "Check its disk and the kernel log. It resumes automatically when the disk responds. Otherwise restart it, or replace the disk.");
    }

    static Optional<Finding> slow(JsonObject status, List<JsonObject> voters) {
        Speed speed = Speed.read(status);
        if (speed == null) {
            return Optional.empty();
        }
        Optional<String> faster = voters.stream()
                .filter(voter -> {
                    Speed other = Speed.read(voter);
                    return voter.has("leader") && other != null && speed.isClearlySlowerThan(other);
                })
                .map(voter -> voter.text("id"))
                .findFirst();
        if (faster.isEmpty() && speed.sustainedMillis() < SLOW_MILLIS) {
            return Optional.empty();
        }
        String remedy = speed.isDueToPauses()
                ? "Check its CPU limit, its garbage collection, and other load on its host."
                : "Check its disk for errors, throttling and other load.";
        return Optional.of(new Finding(
                "member-slow",
                status.text("id"),
                speed.isDueToPauses()
                        ? "its process keeps pausing for " + speed.pauseMillis() + " ms"
                        : "its disk takes " + speed.flushMillis() + " ms per log flush",
                faster.isPresent() && status.text("role").equals("leader")
                        ? remedy + " If it remains the leader, run: balsa leader transfer " + faster.get()
                        : remedy));
    }

    static boolean canHelpCommit(JsonObject status) {
        Speed speed = Speed.read(status);
        return speed == null || speed.sustainedMillis() < USELESS_MILLIS;
    }
}
