package io.balsa.cli.supervisor;

import static jnr.constants.platform.Signal.SIGCHLD;

import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A shell process that stops the job if this process dies, or hangs until the lease expires. Its deadline is fixed, so
 * each lease renewal replaces it with a new watchdog. Times are those of {@link System#nanoTime}.
 */
final class Watchdog implements AutoCloseable {
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM USR1 USR2 ALRM TSTP
            first=$1 delay=$2 rest=$3 grace=$4 groups=$5
            send() {
              left=
              for group in $groups; do kill "-$1" "-$group" && left="$left $group"; done
              groups=$left
              [ -n "$groups" ]
            }
            stop() {
              send "$first"
              send CONT
              # Exit once the groups are empty, because their ids can then be reused.
              (while send 0; do sleep 1; done; kill -KILL 0) &
              sleep "$1"
              send KILL
              kill -KILL 0
            }
            (sleep "$delay" && stop "$rest") &
            read -r line
            stop "$grace"
            """;

    /** Lease expiry times that differ by less than this count as equal, and do not restart the watchdog. */
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Posix posix;
    private final Spawner spawner;
    private final long graceNanos;

    private int pid;
    private long expiry;
    private Set<Integer> groups = Set.of();
    private boolean isTerminated;

    Watchdog(Posix posix, Spawner spawner, Duration grace) {
        this.posix = posix;
        this.spawner = spawner;
        this.graceNanos = grace.toNanos();
    }

    /**
     * Checks that the script can wait. Otherwise, a watchdog would never stop the job if this process hangs.
     *
     * @throws IOException if {@code sleep} is missing, or rejects fractions of a second
     */
    static void requireSleep(Posix posix, Spawner spawner) throws IOException {
        // If the caller ignores SIGCHLD, the system would discard the exit status.
        Runnable restoreHandler = SignalQueue.handle(SIGCHLD, signal -> {});
        try {
            int shell = spawner.script("lock-watchdog", "exec sleep 0.001", List.of());
            int[] status = new int[1];
            if (posix.libc.waitpid(shell, status, 0) != shell || status[0] != 0) {
                throw new IOException(
                        "'sleep 0.001' fails; install a sleep command that accepts fractions, such as that of coreutils");
            }
        } catch (StartException failed) {
            throw new IOException(failed.getMessage(), failed);
        } finally {
            restoreHandler.run();
        }
    }

    /**
     * Starts a watchdog process in place of the previous one. It kills the process groups one grace period after the
     * lease's {@code expiry}. If the new watchdog cannot be started, the previous one keeps running.
     *
     * @param isTerminated whether the groups already got SIGTERM. If so, the watchdog does not send it again, because
     *     many programs skip their cleanup on a second SIGTERM
     */
    void arm(Set<Integer> groups, long expiry, boolean isTerminated) throws StartException {
        if (pid != 0
                && groups.equals(this.groups)
                && isTerminated == this.isTerminated
                && Math.abs(expiry - this.expiry) < JITTER_NANOS) {
            return;
        }
        long left = expiry - System.nanoTime();
        long delay = Math.max(0, left + headStartNanos());
        int next = spawner.script(
                "lock-watchdog",
                SCRIPT,
                List.of(
                        isTerminated ? "0" : "TERM",
                        seconds(delay),
                        seconds(left + graceNanos - delay),
                        seconds(graceNanos),
                        groups.stream().map(String::valueOf).collect(Collectors.joining(" "))));
        close();
        this.pid = next;
        this.groups = groups;
        this.expiry = expiry;
        this.isTerminated = isTerminated;
    }

    /**
     * Returns how long the watchdog waits after the lease expires before it sends SIGTERM to the job, so that this
     * process can do so first.
     */
    private long headStartNanos() {
        return graceNanos / 4;
    }

    private static String seconds(long nanos) {
        // String.format would load the locale data, which delays the command's start.
        return BigDecimal.valueOf(Math.round(Math.max(0, nanos) / 1e6), 3).toPlainString();
    }

    boolean mayHaveFired() {
        return System.nanoTime() - expiry >= headStartNanos();
    }

    /** Returns the watchdog's pid, which is also its process group, or 0 if it is not running. */
    int pid() {
        return pid;
    }

    @Override
    public void close() {
        if (pid != 0) {
            posix.killAndReap(-pid);
            pid = 0;
        }
    }
}
