package io.balsa.storage.log;

import io.balsa.raft.EntryId;
import io.balsa.raft.LogEntry;
import java.nio.file.Path;
import java.util.List;

/** Access to a server's {@link WriteAheadLog} without opening its log, which would change the files. */
public final class TailFile {
    private static final int BYTES = LmdbLog.Options.DEFAULT.walBytes();

    private final Path path;

    public TailFile(Path logDirectory) {
        path = logDirectory.resolve("tail");
    }

    /** Returns the entries that follow an LMDB file with this head, last transaction and last entry. */
    public List<LogEntry> entriesAfter(EntryCodec.Head head, long transaction, EntryId last) {
        return WriteAheadLog.recover(path, BYTES, head.seal(transaction), last.index() + 1);
    }

    /** See {@link WriteAheadLog#lastAppended}. */
    public EntryId lastAppended() {
        return WriteAheadLog.lastAppended(path, BYTES);
    }

    public void createEmpty() {
        WriteAheadLog.create(path, BYTES).close();
    }
}
