package io.balsa.cli.supervisor;

import static jnr.constants.platform.Signal.SIGCONT;
import static jnr.constants.platform.Signal.SIGTSTP;
import static jnr.constants.platform.Signal.SIGTTIN;
import static jnr.constants.platform.Signal.SIGTTOU;

import java.util.concurrent.TimeUnit;
import jnr.constants.platform.Signal;

/**
 * Gives a job the use of the terminal, and suspends and resumes it together with this process. The job runs in a
 * process group of its own, so neither happens automatically.
 *
 * <p>Only one process group can be in the terminal's foreground. A job started at a prompt gets the foreground
 * immediately. In a script or pipeline, the foreground is handed over on demand: when the job's group or this process's
 * group is stopped for accessing the terminal, that group gets it.
 */
final class JobControl implements AutoCloseable {
    private static final int O_RDONLY = 0;
    private static final long RESUME_DELAY_MILLIS = 100;

    private final Posix posix;
    private final Libc libc;
    private final ProcessGroups groups;
    private final int ownGroup;

    /** The file descriptor of the controlling terminal, or -1 if there is none. */
    private final int terminal;

    private boolean isLent;

    private boolean isSuspendRequested;

    JobControl(Posix posix, ProcessGroups groups) {
        this.posix = posix;
        this.libc = posix.libc;
        this.groups = groups;
        this.ownGroup = libc.getpgid(0);
        this.terminal = libc.open("/dev/tty", O_RDONLY);
    }

    boolean hasTerminal() {
        return terminal >= 0;
    }

    void starting(int group) {
        if (ownGroup == ProcessHandle.current().pid()
                && libc.call("isatty", 0) == 1
                && libc.call("isatty", 1) == 1
                && isInForeground()) {
            lend(group);
        }
    }

    /**
     * Updates the terminal's foreground group after the command has moved to another process group, so that Ctrl-C
     * keeps working.
     */
    void moved(int from, int to) {
        if (libc.tcgetpgrp(terminal) == from) {
            if (libc.getsid(to) == libc.getsid(0)) {
                lend(to);
            } else {
                reclaim();
            }
        }
    }

    /** Handles SIGTSTP, SIGTTIN or SIGTTOU to this process. */
    void stopRequested(Signal signal) {
        if (signal != SIGTSTP && (isJobInForeground() || isInForeground())) {
            reclaim();
            posix.signalCallers(SIGCONT);
        } else {
            isSuspendRequested = true;
            groups.signal(SIGTSTP, false);
        }
    }

    /**
     * Handles the suspension of a job process in {@code group}. If that suspends this process too, returns when it is
     * continued.
     */
    void stopped(int group, Signal signal) throws InterruptedException {
        boolean needsTerminal = hasTerminal() && (signal == SIGTTIN || signal == SIGTTOU);
        boolean hadTerminal = isJobInForeground();
        if (needsTerminal && (hadTerminal || isInForeground())) {
            lend(group);
            posix.signalGroup(group, SIGCONT);
        } else if (needsTerminal || hadTerminal || isSuspendRequested) {
            Signal stop = needsTerminal ? signal : SIGTSTP;
            reclaim();
            if (!isSuspendRequested) {
                posix.signalCallers(stop);
            }
            isSuspendRequested = false;
            posix.raise(stop);
            // A shell's "kill %1" sends SIGTERM and SIGCONT to this suspended process. Give the SIGTERM time to be
            // queued before resuming the job, which could otherwise suspend this process again before the SIGTERM is
            // handled.
            TimeUnit.MILLISECONDS.sleep(RESUME_DELAY_MILLIS);
            if (hadTerminal && isInForeground()) {
                lend(group);
            }
            groups.signal(SIGCONT, false);
        }
    }

    private boolean isInForeground() {
        return libc.tcgetpgrp(terminal) == ownGroup;
    }

    boolean isJobInForeground() {
        int foreground = libc.tcgetpgrp(terminal);
        return isLent && foreground > 1 && (groups.alive(false).contains(foreground) || !posix.groupExists(foreground));
    }

    private void lend(int group) {
        isLent = true;
        posix.ignoring(SIGTTOU, () -> libc.call("tcsetpgrp", terminal, group));
    }

    /** Makes this process's group the terminal's foreground group again, if the job is in the foreground. */
    private void reclaim() {
        if (isJobInForeground()) {
            posix.ignoring(SIGTTOU, () -> libc.call("tcsetpgrp", terminal, ownGroup));
        }
        isLent = false;
    }

    @Override
    public void close() {
        if (hasTerminal()) {
            reclaim();
            libc.call("close", terminal);
        }
    }
}
