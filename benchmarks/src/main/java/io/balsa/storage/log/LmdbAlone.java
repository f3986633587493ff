package io.balsa.storage.log;

import java.nio.file.Path;

/** Opens a log whose write-ahead file has no capacity, so that every append is an LMDB commit. */
public final class LmdbAlone {
    private LmdbAlone() {}

    /** Opens or creates the log. Its other settings are the defaults. */
    public static LmdbLog open(Path directory, long mapBytes) {
        LmdbLog.Options usual = LmdbLog.Options.DEFAULT;
        LmdbLog.Options options = new LmdbLog.Options(
                usual.blockBytes(), usual.preallocatedBytes(), usual.verifiedBytes(), 0, usual.flushMode());
        return LmdbLog.open(directory, mapBytes, options, CommitObserver.NONE);
    }
}
