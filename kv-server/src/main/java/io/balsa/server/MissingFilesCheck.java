package io.balsa.server;

import io.balsa.base.logging.ServerLog;
import io.balsa.raft.NodeId;
import io.balsa.storage.datadir.OpenFile;
import java.nio.file.Path;
import java.util.List;

/** Notices that the store's files were deleted, moved or replaced. Writes to the open files would keep succeeding. */
final class MissingFilesCheck implements Runnable {
    private final NodeId self;
    private final List<OpenFile> files;
    private final Runnable onMissing;
    private boolean isReported;

    MissingFilesCheck(NodeId self, List<OpenFile> files, Runnable onMissing) {
        this.self = self;
        this.files = files;
        this.onMissing = onMissing;
    }

    @Override
    public void run() {
        Path missing = isReported
                ? null
                : files.stream()
                        .filter(OpenFile::isLost)
                        .map(OpenFile::path)
                        .findFirst()
                        .orElse(null);
        if (missing != null) {
            isReported = true;
            onMissing.run();
            ServerLog.LOG.error(
                    "{} accepts no more writes, because {} was deleted, moved or replaced. Unless the other servers have a leader,"
                            + " run 'balsa backup FILE' before you stop it",
                    self,
                    missing);
        }
    }
}
