package io.balsa.storage.datadir;

import io.balsa.base.platform.AtomicFile;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import io.balsa.raft.EntryId;
import io.balsa.raft.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides what counts as damage to a data directory, and what is done about it. No row deletes anything. A file is
 * <em>lost</em> if it is missing, empty or fails its checks.
 *
 * <pre>
 *     finding                                         a server           balsa recover uses
 *  1  no identity, and no trace of a store            creates a store    nothing
 *  2  identity lost, or that of another server        halts              the store; needs --id if lost
 *  3  files missing, and no members in the identity   creates the files  what the other rows allow
 *  4  log/data.mdb lost                               quarantines        the state
 *  5  log/tail lost, or newer than log/data.mdb       quarantines        the state and log/data.mdb
 *  6  state/data.mdb lost                             quarantines        the log, if it was never compacted
 *  7  the log ends before the state                   quarantines        the state
 *  8  the log starts after the state                  quarantines        the state
 *  9  the leader reports lost entries or divergence   quarantines        the state and the log; as in 6 if diverged
 * 10  4 to 9, and the other voters are no majority    halts              as in 4 to 9
 * 11  4 to 9, and three stores are in quarantine      halts              as in 4 to 9
 * 12  any other file is lost                          recreates it       the state and the log
 * 13  reading a file of 2 or 4 to 6 fails             halts              as if that file were lost
 * 14  4 to 9, and log/ or state/ is a mount point     halts              nothing, until it is a symbolic link
 * 15  log/ or state/ belongs to another cluster       halts              as if that part were lost
 * </pre>
 *
 * <p>A damaged store must not vote, so a quarantine costs the cluster no more than a halt. It leaves the same ways back:
 * recovery also reads quarantined stores, and their server takes part in no new cluster.
 */
public final class DamageRules {
    /** The parts of a store from which its data can be rebuilt. */
    public enum Usable {
        STATE_AND_LOG,
        STATE,
        LOG,
        NOTHING
    }

    /** The last compacted entry and the last entry of a readable log. */
    public record LogRange(EntryId compacted, EntryId last) {}

    private static final List<String> TRACES =
            List.of("log/data.mdb", "log/tail", "state/data.mdb", "journal/data.mdb");

    private static final String DIVERGED = "has diverged from the majority";

    private DamageRules() {}

    /** Rows 1 and 2: returns a file that shows that a server has used the directory, or null. */
    static @Nullable Path traceOfStore(Path directory) {
        return TRACES.stream()
                .map(directory::resolve)
                .filter(Files::exists)
                .findFirst()
                .orElse(null);
    }

    /** Rows 3, 4 and 6. Members are recorded only after the files exist, so an interrupted first start passes. */
    public static void checkFiles(DataDirectory directory) {
        if (directory.knowsMembers()) {
            checkPresent(directory.log());
            checkPresent(directory.state());
        }
    }

    /** Rows 4 and 6: throws if LMDB would take the environment for a new one. */
    public static void checkPresent(Path environment) {
        Path file = environment.resolve("data.mdb");
        try {
            if (Files.notExists(file) || Files.size(file) == 0) {
                throw new CorruptStoreException(file + " is missing or empty.");
            }
        } catch (IOException failure) {
            throw UnreadableFileException.of(file, failure);
        }
    }

    /**
     * Row 5. A term is stored before its entries are appended, and only a later term can remove them.
     *
     * @param appended the last entry that was appended to the write-ahead log, even if it has left that file since
     */
    public static void checkTail(EntryId appended, long currentTerm, EntryId last) {
        if (appended.term() > currentTerm || (appended.term() == currentTerm && appended.index() > last.index())) {
            throw new CorruptStoreException("this server has lost the end of its log: log/tail has entry "
                    + appended.index() + " of term " + appended.term() + ", but does not continue log/data.mdb.");
        }
    }

    /** Rows 7 and 8: describes the gap between a log and a state, or returns null if there is none. */
    public static @Nullable String gap(LogRange log, long applied) {
        if (applied > log.last().index()) {
            return "this server has lost the end of its log: it applied entry " + applied + ", but the log ends at "
                    + log.last().index() + ".";
        }
        if (applied < log.compacted().index()) {
            return "this server's state is older than its log: it ends at entry " + applied
                    + ", but the log starts after " + log.compacted().index() + ".";
        }
        return null;
    }

    /** Row 9: records divergence in the store, where it stays if the server halts. The state passes every other check. */
    static void recordIfDiverged(Path store, String reason) {
        try {
            if (reason.contains(DIVERGED) && !hasDiverged(store)) {
                new AtomicFile(
                                store.resolve(Quarantine.REASON),
                                ".new",
                                AtomicFile.DEFAULT_MODE,
                                AtomicFile.Flush.CONTENT_AND_NAME)
                        .write((reason + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException failure) {
            throw new StorageException(
                    reason + " That cannot be recorded, so do not recover this server: " + failure, failure);
        }
    }

    static boolean hasDiverged(Path store) throws IOException {
        Path file = store.resolve(Quarantine.REASON);
        return Files.exists(file) && Files.readString(file).contains(DIVERGED);
    }

    /** Row 9: throws if the store was quarantined, or its server has halted, for divergence. */
    public static void checkNotDiverged(Path store) {
        Path file = store.resolve(Quarantine.REASON);
        try {
            if (hasDiverged(store)) {
                throw new CorruptStoreException(store.resolve("state") + " differed from the majority's. If you have"
                        + " replaced it, or want to use it nevertheless, delete " + file + ".");
            }
        } catch (IOException failure) {
            throw UnreadableFileException.of(file, failure);
        }
    }

    /**
     * The last column.
     *
     * @param log null if the log is lost
     * @param applied the state's last entry, or null if the state is lost
     */
    public static Usable usable(@Nullable LogRange log, @Nullable Long applied) {
        if (applied == null) {
            return log != null && gap(log, 0) == null ? Usable.LOG : Usable.NOTHING;
        }
        return log != null && gap(log, applied) == null ? Usable.STATE_AND_LOG : Usable.STATE;
    }

    /** Rows 10 and 11: throws {@link StorageException} if the server must halt and leave its store in place. */
    static void checkMayQuarantine(Path directory, Identity identity, int quarantined, String reason) {
        List<NodeId> voters = identity.known().voters();
        long others =
                voters.stream().filter(voter -> !voter.equals(identity.node())).count();
        boolean isResyncing = identity.replaces() != null && voters.isEmpty();
        if (!isResyncing && others <= voters.size() / 2) {
            throw new StorageException(reason
                    + " The store was not quarantined because it may be the only copy: the voters " + voters
                    + " have no majority without " + identity.node() + ". " + advice(directory));
        }
        if (quarantined >= Quarantine.STORES_MAX) {
            throw new StorageException(
                    reason + " The store was not quarantined because " + directory + " already contains " + quarantined
                            + " quarantined stores. Repeated corruption suggests a failing disk. Replace the disk"
                            + " and restart with --join, and without --peers,"
                            + " or move those stores elsewhere and restart. Keep them until this server has caught up.");
        }
    }

    /** Returns the instructions for the operator of a server that has halted. */
    public static String advice(Path directory) {
        return "Delete nothing. If files were only moved, put them back. If other servers have a leader, move the"
                + " directory's contents elsewhere and restart with --join, and without --peers. Otherwise stop all"
                + " servers, and find the newest copy with this dry run on each: 'balsa recover --data-dir " + directory
                + " --raft HOST:PORT'.";
    }
}
