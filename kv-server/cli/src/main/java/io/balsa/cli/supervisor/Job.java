package io.balsa.cli.supervisor;

import java.util.List;
import java.util.OptionalInt;
import jnr.constants.platform.Signal;

/** One run of a command, with the processes that it starts. Times are those of {@link System#nanoTime}. Not thread-safe. */
interface Job extends AutoCloseable {
    /** Starts the command under a lease that is lost at {@code expiry} unless it is renewed. */
    void start(List<String> command, Environment environment, long expiry) throws StartException;

    /** Collects exited and stopped processes, and returns whether any process is left. */
    boolean poll() throws InterruptedException;

    /** Returns the exit code of the command itself once it has exited; 128 + N for signal N. */
    OptionalInt exitCode();

    /** Returns whether a signal is known to have ended the command. */
    default boolean wasKilled() {
        return false;
    }

    /**
     * Lets the job run until the renewed lease's {@code expiry}. Returns false if the job may already have been stopped
     * at the previous expiry.
     */
    boolean extend(long expiry);

    /** Returns why {@link #extend} has failed although the lease is alive. */
    default String extensionFailure() {
        return "the lock was not renewed in time";
    }

    /** Passes on a signal that this process received. */
    void forward(Signal signal);

    /**
     * Sends SIGTERM to all of the job's processes after the lease is lost. This signal and all later ones also go to
     * any daemons that the job has started.
     */
    void terminate(long graceStart);

    /** Sends SIGKILL to all processes. */
    void kill();

    /** Prints a message without this process being suspended (SIGTTOU) while the job owns the terminal. */
    default void print(Runnable message) {
        message.run();
    }

    /**
     * If SIGINT killed the command, kills this process with SIGINT too, because only then does a calling shell abort
     * its script or loop.
     */
    default void propagateInterrupt() {}

    /** Kills the processes that are left, if any. */
    @Override
    void close();
}
