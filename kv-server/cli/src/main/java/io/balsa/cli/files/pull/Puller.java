package io.balsa.cli.files.pull;

import io.balsa.cli.support.ExitCodes;
import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Brings a directory to the latest files. Each step starts from the current state, so it can follow any failure. */
final class Puller implements AutoCloseable {
    /** The files that are now in use, and whether that took a switch or a reload. */
    record Result(FileSet files, boolean changed) {}

    private final PrefixSource source;
    private final TargetDirectory directory;
    private final Hooks hooks;
    private final @Nullable RolloutLock lock;
    private final PendingReload pending;
    private final Checker checker;
    private final Reporter reporter;

    private volatile boolean isStopping;

    /** The files that have passed the check, and are not yet installed. */
    private @Nullable FileSet approved;
    /** The files whose reload has failed. It is not retried, because it may restart a service. */
    private @Nullable FileSet failed;
    /** The files whose pending reload has succeeded, so that only its trial remains to be released. */
    private @Nullable FileSet reloaded;
    /** Whether a change has been applied since the last result. */
    private boolean hasChanged;
    /** The files that another host's trial holds back. */
    private @Nullable FileSet heldBack;
    /** The acquisition of the lock after which the source has caught up. */
    private @Nullable Held caughtUp;

    Puller(PrefixSource source, TargetDirectory directory, Hooks hooks, @Nullable RolloutLock lock, Reporter reporter) {
        this.source = source;
        this.directory = directory;
        this.hooks = hooks;
        this.lock = lock;
        this.pending = new PendingReload(directory.state());
        this.checker = new Checker(hooks, directory, reporter);
        this.reporter = reporter;
    }

    /** Prevents further trials, because a kill may follow and leave them without a result. Thread-safe. */
    void stop() {
        isStopping = true;
    }

    /** Does what is possible now. Returns null if it has to wait for the lock or for other files. */
    @Nullable
    Result step() throws IOException, InterruptedException {
        try {
            Result result = advance();
            if (result != null) {
                releaseLock();
                hasChanged = false;
            }
            return result;
        } catch (IOException | BalsaException failure) {
            if (lock != null && !needsReload()) {
                lock.close();
            }
            try {
                approved = heldBack == null ? null : approved;
                directory.settle();
            } catch (IOException alsoFailed) {
                failure.addSuppressed(alsoFailed);
            }
            throw failure;
        }
    }

    private @Nullable Result advance() throws IOException, InterruptedException {
        confirmReload();
        FileSet wanted = source.latest();
        if (!wanted.isSameAs(heldBack)) {
            heldBack = null;
        }
        if (wanted.isSameAs(failed)) {
            if (lock != null) {
                // Keeps or regains the lock, so that this host tries the next change first.
                var _ = lock.poll(wanted);
            }
            return null;
        }
        if (!wanted.isSameAs(approved)) {
            approved = null;
            if (!directory.has(wanted)) {
                directory.requireNoConflict(wanted);
                checker.approve(wanted, needsReload());
                approved = wanted;
            }
        }
        if (approved == null && !needsReload()) {
            return new Result(wanted, hasChanged);
        }
        return lock != null && directory.hasFiles() ? applyUnder(lock, wanted) : apply(wanted, pending.exists(), null);
    }

    private @Nullable Result applyUnder(RolloutLock rollout, FileSet wanted) throws IOException, InterruptedException {
        if (heldBack != null) {
            // The last attempt stopped because another host had not reloaded these files successfully. Check that
            // first, so that retries do not acquire the rollout lock while the files are still held back.
            requireNoOtherTrial(rollout, wanted);
        }
        Held held = rollout.poll(wanted);
        if (held == null) {
            return null;
        }
        if (!held.equals(caughtUp)) {
            // The previous holder may have released the lock because a fix replaced the files that this host knows.
            source.catchUp();
            caughtUp = held;
            return advance();
        }
        requireNoOtherTrial(rollout, wanted);
        if (isStopping) {
            return null;
        }
        boolean wasPending = pending.exists();
        Held trial = hooks.hasReload() ? rollout.beginTrial(wanted, pending.begin()) : null;
        if (!held.isAlive()) {
            cancel(wasPending, trial);
            return null;
        }
        return apply(wanted, wasPending, trial);
    }

    private void requireNoOtherTrial(RolloutLock rollout, FileSet wanted) throws IOException {
        heldBack = wanted;
        rollout.requireNoOtherTrial(wanted, pending.token());
        heldBack = null;
    }

    private Result apply(FileSet wanted, boolean wasPending, @Nullable Held trial)
            throws IOException, InterruptedException {
        if (hooks.hasReload()) {
            var _ = pending.begin();
        }
        failed = null;
        if (approved != null) {
            install(wanted, wasPending, trial);
        }
        if (!hooks.isEmpty() || lock != null) {
            directory.settle(); // A service that restarts must not find the old version.
        }
        String failure = hooks.reload(directory.root(), wanted.revision());
        if (failure != null) {
            failed = wanted;
            throw new PullException(
                    ExitCodes.RELOAD_FAILED,
                    "the reload of revision " + wanted.revision() + " failed: " + failure
                            + "; its files stay; repair the service and restart this pull, "
                            + reporter.remedies(wanted));
        }
        hasChanged = true;
        reloaded = hooks.hasReload() ? wanted : null;
        confirmReload();
        return new Result(wanted, true);
    }

    private void install(FileSet wanted, boolean wasPending, @Nullable Held trial) throws IOException {
        StoredVersion before = directory.current();
        try {
            directory.switchTo(wanted);
        } catch (IOException failure) {
            if (Objects.equals(directory.current(), before)) {
                cancel(wasPending, trial); // A full disk here says nothing about the change.
            }
            throw failure;
        }
        approved = null;
    }

    /** Undoes the preparations for a switch that has not happened. */
    private void cancel(boolean wasPending, @Nullable Held trial) throws IOException {
        if (lock != null && trial != null && !lock.abandon(trial)) {
            return; // The token must stay, so that this host recognizes its trial.
        }
        if (!wasPending) {
            pending.end();
        }
    }

    private boolean needsReload() {
        return hooks.hasReload() && pending.exists();
    }

    private void confirmReload() throws IOException {
        if (reloaded == null) {
            return;
        }
        try {
            if (lock != null) {
                lock.endTrials(pending.token());
            }
        } catch (BalsaException failure) {
            throw new IOException(
                    "revision " + reloaded.revision() + " is in use, and its reload has succeeded, but other hosts may"
                            + " hold it back until a pull on this host has recorded that: " + failure.getMessage(),
                    failure);
        }
        pending.end();
        reloaded = null;
    }

    private void releaseLock() {
        if (lock != null) {
            lock.close();
        }
    }

    /** Releases the lock, and leaves only the current version. */
    @Override
    public void close() throws IOException {
        releaseLock();
        directory.settle();
    }
}
