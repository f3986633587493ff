package io.balsa.cli.files.pull;

import io.balsa.client.BalsaException;
import io.balsa.client.Held;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Brings a directory to the latest files. Each step starts from the current state, so it can follow any failure. */
final class Puller implements AutoCloseable {
    /** The files that are now in use, and whether that took a switch or a reload. */
    record Result(FileSet files, boolean changed) {}

    /** Files that have passed the check. */
    private record Staged(FileSet files, StoredVersion version) {}

    private final PrefixSource source;
    private final TargetDirectory directory;
    private final Hooks hooks;
    private final @Nullable RolloutLock lock;
    private final PendingReload pending;

    private @Nullable Staged staged;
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

    Puller(PrefixSource source, TargetDirectory directory, Hooks hooks, @Nullable RolloutLock lock) {
        this.source = source;
        this.directory = directory;
        this.hooks = hooks;
        this.lock = lock;
        this.pending = new PendingReload(directory.state());
    }

    /** Does what is possible now. Returns null if it has to wait for the lock or for other files. */
    @Nullable
    Result step() throws IOException, InterruptedException {
        try {
            Result result = advance();
            if (result != null) {
                close();
                hasChanged = false;
            }
            return result;
        } catch (IOException | BalsaException failure) {
            if (lock != null && !needsReload()) {
                lock.close();
            }
            try {
                if (heldBack == null) {
                    discardStaged();
                }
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
                var unused = lock.poll(); // Keeps or regains the lock, so that this host tries the next change first.
            }
            return null;
        }
        if (staged != null && !wanted.isSameAs(staged.files())) {
            discardStaged();
        }
        if (staged == null && !directory.has(wanted)) {
            StoredVersion version = directory.stage(wanted);
            hooks.check(version.files(), wanted.revision());
            staged = new Staged(wanted, version);
        }
        if (staged == null && !needsReload()) {
            return new Result(wanted, hasChanged);
        }
        return lock != null && directory.hasFiles() ? applyUnder(lock, wanted) : apply(wanted);
    }

    private @Nullable Result applyUnder(RolloutLock rollout, FileSet wanted) throws IOException, InterruptedException {
        if (heldBack != null) {
            requireNoOtherTrial(rollout, wanted); // Avoids acquiring the lock for each retry.
        }
        Held held = rollout.poll();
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
        if (hooks.hasReload()) {
            rollout.beginTrial(wanted, pending.begin());
        }
        return held.isAlive() ? apply(wanted) : null;
    }

    private void requireNoOtherTrial(RolloutLock rollout, FileSet wanted) throws IOException {
        heldBack = wanted;
        rollout.requireNoOtherTrial(wanted, pending.token());
        heldBack = null;
    }

    private Result apply(FileSet wanted) throws IOException, InterruptedException {
        if (hooks.hasReload()) {
            var unused = pending.begin();
        }
        failed = null;
        if (staged != null) {
            directory.switchTo(staged.version());
        }
        try {
            hooks.reload(directory.root(), wanted.revision());
        } catch (PullException failure) {
            failed = wanted;
            throw failure;
        }
        hasChanged = true;
        reloaded = hooks.hasReload() ? wanted : null;
        confirmReload();
        return new Result(wanted, true);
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

    private void discardStaged() throws IOException {
        staged = null;
        directory.cleanUp();
    }

    /** Releases the lock, and deletes the versions that are no longer needed. Further steps may follow. */
    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        }
        discardStaged();
    }
}
