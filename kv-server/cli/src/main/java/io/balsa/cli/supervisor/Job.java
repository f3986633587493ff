package io.balsa.cli.supervisor;

import static jnr.constants.platform.Signal.SIGCHLD;
import static jnr.constants.platform.Signal.SIGCONT;
import static jnr.constants.platform.Signal.SIGHUP;
import static jnr.constants.platform.Signal.SIGINT;
import static jnr.constants.platform.Signal.SIGKILL;
import static jnr.constants.platform.Signal.SIGTERM;
import static jnr.constants.platform.Signal.SIGTSTP;
import static jnr.constants.platform.Signal.SIGTTIN;
import static jnr.constants.platform.Signal.SIGTTOU;
import static jnr.constants.platform.Signal.SIGWINCH;

import io.balsa.cli.support.ExitCodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import jnr.constants.platform.Signal;
import org.jspecify.annotations.Nullable;

/**
 * One run of a command, with the processes that it starts, in its own process group and guarded by a {@link Watchdog}. It reaps all
 * children of this process, as an init process must. Times are those of {@link System#nanoTime}. Not thread-safe.
 */
final class Job implements AutoCloseable {
    private static final int WNOHANG_AND_WUNTRACED = 1 | 2;
    private static final int STOPPED = 0x7f;
    private static final long SCAN_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SCAN_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final Posix posix;
    private final Spawner spawner;
    private final ProcessGroups groups;
    private final Watchdog watchdog;
    private final JobControl control;
    private final List<Runnable> restoreHandlers = new ArrayList<>();

    /** The signals that were forwarded to the command's own process, but not to the other processes of the job. */
    private final Set<Signal> sentToCommand = new HashSet<>();

    /**
     * The pid of an idle shell that creates the process group, so that the watchdog and the terminal can be set up
     * before the command starts. 0 once it is reaped.
     */
    private int groupLeader;

    private @Nullable String watchdogFailure;

    private int pid;
    private OptionalInt exitCode = OptionalInt.empty();
    private boolean wasKilled;
    private boolean withDaemons;
    private boolean isInterruptForwarded;
    private boolean isInterrupted;
    private boolean isInterruptedByTerminal;
    private long scannedAt = System.nanoTime();
    private long scanNanos = SCAN_NANOS_MIN;

    /** Creates the job. Until it is closed, job control signals to this process are passed to {@code signals}. */
    Job(Posix posix, Spawner spawner, Duration grace, Consumer<Signal> signals) {
        this.posix = posix;
        this.spawner = spawner;
        this.groups = new ProcessGroups(posix);
        this.watchdog = new Watchdog(posix, spawner, grace);
        this.control = new JobControl(posix, groups);
        for (Signal signal : List.of(SIGCHLD, SIGTSTP, SIGTTIN, SIGTTOU, SIGCONT, SIGWINCH)) {
            if (signal != SIGTSTP || !posix.isIgnored(signal)) {
                restoreHandlers.add(SignalQueue.handle(signal, signals));
            }
        }
    }

    /** Starts the command under a lease that is lost at {@code expiry} unless it is renewed. */
    void start(List<String> command, Environment environment, long expiry) throws StartException {
        groupLeader = spawner.script("lock-group", "trap '' HUP INT QUIT TERM TSTP; read -r line", List.of());
        groups.add(groupLeader);
        watchdog.arm(Set.of(groupLeader), expiry, false);
        control.starting(groupLeader);
        pid = spawner.command(command, environment, groupLeader);
    }

    /** Collects exited and stopped processes, and returns whether any process is left. */
    boolean poll() throws InterruptedException {
        reap();
        if (exitCode.isEmpty() && posix.libc.getpgid(pid) == pid) {
            groups.add(pid);
            control.moved(groupLeader, pid);
        }
        // The known process groups may be empty only because a process has moved to a new group. So scan for new groups
        // before concluding that the job has ended.
        boolean seemsEnded = groups.alive(withDaemons).isEmpty();
        if (seemsEnded || System.nanoTime() - scannedAt > scanNanos) {
            groups.scan(watchdog.pid());
            scannedAt = System.nanoTime();
            scanNanos = Math.min(2 * scanNanos, SCAN_NANOS_MAX);
        }
        return exitCode.isEmpty() || !seemsEnded || !groups.alive(withDaemons).isEmpty();
    }

    private void reap() throws InterruptedException {
        int[] status = new int[1];
        int child;
        while ((child = posix.libc.waitpid(-1, status, WNOHANG_AND_WUNTRACED)) > 0) {
            int signal = status[0] & 0x7f;
            int value = (status[0] >> 8) & 0xff;
            if (signal == STOPPED) {
                int group = posix.libc.getpgid(child);
                if (groups.alive(false).contains(group)) {
                    control.stopped(group, Signal.valueOf(value));
                    // This process may have been suspended along with the job. Return, so that signals received in the
                    // meantime are forwarded first.
                    return;
                }
            } else if (child == pid && exitCode.isEmpty()) {
                exitCode = OptionalInt.of(signal == 0 ? value : ExitCodes.SIGNAL + signal);
                wasKilled = signal != 0;
                commandExited(signal);
            } else if (child == groupLeader) {
                groupLeader = 0;
            } else if (child == watchdog.pid()) {
                watchdog.close(); // The next call of extend() starts a new watchdog.
            }
        }
    }

    private void commandExited(int signal) {
        isInterrupted = signal == SIGINT.intValue();
        isInterruptedByTerminal = isInterrupted && !isInterruptForwarded && control.isJobInForeground();
        endGroupLeader();
        sentToCommand.stream().filter(sent -> sent.intValue() == signal).forEach(this::signalAll);
    }

    private void endGroupLeader() {
        if (groupLeader != 0) {
            posix.killAndReap(groupLeader);
            groupLeader = 0;
        }
    }

    /** Returns the exit code of the command itself once it has exited; 128 + N for signal N. */
    OptionalInt exitCode() {
        return exitCode;
    }

    /** Returns whether a signal has ended the command. */
    boolean wasKilled() {
        return wasKilled;
    }

    /**
     * Lets the job run until the renewed lease's {@code expiry}. Returns false if the job may already have been stopped
     * at the previous expiry.
     */
    boolean extend(long expiry) {
        if (watchdog.mayHaveFired()) {
            return false;
        }
        rearm(expiry, false);
        return true;
    }

    /** Returns why {@link #extend} has failed although the lease is alive. */
    String extensionFailure() {
        return watchdogFailure == null ? "the lock was not renewed in time" : watchdogFailure;
    }

    private void rearm(long expiry, boolean isTerminated) {
        try {
            Set<Integer> alive = groups.alive(true);
            if (!alive.isEmpty()) {
                watchdog.arm(alive, expiry, isTerminated);
                watchdogFailure = null;
            }
        } catch (StartException outOfProcesses) {
            // The previous watchdog keeps its deadline, and the next call of extend() tries again.
            watchdogFailure = "the watchdog could not be restarted: " + outOfProcesses.getMessage();
        }
    }

    /** Passes on a signal that this process received. */
    void forward(Signal signal) {
        isInterruptForwarded |= signal == SIGINT;
        if (signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU) {
            control.stopRequested(signal);
        } else if (signal == SIGCONT || signal == SIGWINCH) {
            groups.signal(signal, false);
        } else if (signal == SIGTERM
                || signal == SIGINT
                || (signal == SIGHUP && control.hasTerminal())
                || exitCode.isPresent()) {
            signalAll(signal);
        } else {
            // Send other signals only to the command's main process. They typically ask it to reload or to reopen logs,
            // and would kill child processes that do not handle them.
            sentToCommand.add(signal);
            posix.libc.kill(pid, signal.intValue());
        }
    }

    private void signalAll(Signal signal) {
        groups.scan(watchdog.pid());
        if (exitCode.isEmpty()) {
            groups.add(posix.libc.getpgid(pid));
        }
        groups.signal(signal, withDaemons);
        groups.signal(SIGCONT, withDaemons); // A stopped process handles no signal.
    }

    /**
     * Sends SIGTERM to all of the job's processes after the lease is lost. This signal and all later ones also go to
     * any daemons that the job has started.
     */
    void terminate(long graceStart) {
        withDaemons = true;
        signalAll(SIGTERM);
        rearm(graceStart, true);
    }

    /** Sends SIGKILL to all processes. */
    void kill() {
        signalAll(SIGKILL);
    }

    /** Prints a message without this process being suspended (SIGTTOU) while the job owns the terminal. */
    void print(Runnable message) {
        posix.ignoring(SIGTTOU, message);
    }

    /**
     * If SIGINT killed the command, kills this process with SIGINT too, because only then does a calling shell abort
     * its script or loop.
     */
    void propagateInterrupt() {
        if (isInterruptedByTerminal) {
            posix.signalCallers(SIGINT);
        }
        if (isInterrupted) {
            posix.raise(SIGINT);
        }
    }

    /** Kills the processes that are left, if any. */
    @Override
    public void close() {
        groups.signal(SIGKILL, withDaemons);
        endGroupLeader();
        watchdog.close();
        control.close();
        restoreHandlers.forEach(Runnable::run);
    }
}
