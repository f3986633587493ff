package io.balsa.server;

import io.balsa.logging.ServerLog;
import io.balsa.storage.datadir.DataDirectory;
import java.nio.file.Path;

/** Notices that the store's files were deleted or moved. Writes to the open files would keep succeeding. */
final class MissingFilesCheck implements Runnable {
    private final DataDirectory directory;
    private final Runnable onMissing;
    private boolean isReported;

    MissingFilesCheck(DataDirectory directory, Runnable onMissing) {
        this.directory = directory;
        this.onMissing = onMissing;
    }

    @Override
    public void run() {
        Path missing = isReported ? null : directory.missingFile();
        if (missing != null) {
            isReported = true;
            onMissing.run();
            ServerLog.LOG.error(
                    "{} accepts no more writes, because {} was deleted or moved. Unless the other servers have a leader,"
                            + " run 'balsa backup FILE' before you stop it",
                    directory.node(),
                    missing);
        }
    }
}
