package io.balsa.storage;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.balsa.base.platform.DirectoryEntries;
import io.balsa.node.CorruptStoreException;
import io.balsa.raft.EntryId;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Membership;
import io.balsa.storage.datadir.DamageRules;
import io.balsa.storage.datadir.DamageRules.LogRange;
import io.balsa.storage.datadir.DamageRules.Usable;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.IncompleteMarker;
import io.balsa.storage.datadir.QuarantinedStore;
import io.balsa.storage.datadir.UnreadableFileException;
import io.balsa.storage.log.TailFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The recoverable data of a closed store, which may be damaged or quarantined. Inspecting it changes no file. */
public final class StoreCopy {
    private static final long UNKNOWN_TERM = 0;

    private final Path path;
    private final List<String> damage = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Usable usable;
    private final long index;
    private final long term;
    private boolean hasTail;
    private int logTag;

    private StoreCopy(Path path, boolean isBeingRecovered) {
        this.path = path;
        LogRange log = readLog(path.resolve("log"));
        Scrub.StateSummary state = readState(path.resolve("state"));
        Membership membership = state == null ? Membership.NONE : state.membership();
        // An interrupted recovery may have given the state its new cluster, but not yet the log and the identity.
        if (!isBeingRecovered || !DataDirectory.isSoleMember(path, membership)) {
            ClusterCheck check =
                    new ClusterCheck(path, DataDirectory.committedClusterUuid(path), membership.clusterUuid(), logTag);
            if (check.isIdentityOutvoted()) {
                notes.add("if " + path.resolve("identity")
                        + " is the file from another cluster, move it elsewhere, and repeat the"
                        + " dry run with the server's --id");
            }
            log = addDamage(check.logProblem()) ? null : log;
            state = addDamage(check.stateProblem()) ? null : state;
        }
        if (log != null && state != null) {
            EntryId installed = state.installed();
            if (installed.index() > log.last().index()
                    || (installed.index() > log.compacted().index()
                            && installed.term() > log.last().term())) {
                log = new LogRange(installed, installed); // Opening the store completes the snapshot's installation.
            }
            addDamage(DamageRules.gap(log, state.applied()));
        }
        usable = DamageRules.usable(log, state == null ? null : state.applied());
        if (log != null && usesLog()) {
            index = log.last().index();
            term = log.last().term();
        } else {
            index = state == null ? 0 : state.applied();
            term = UNKNOWN_TERM;
        }
        if (state != null && state.applied() > 0) {
            notes.add(path.resolve("state") + " is intact, as of entry " + state.applied());
        }
        if (log != null && log.last().index() > index) {
            notes.add("the log needs a state as of entry " + log.compacted().index() + " to "
                    + log.last().index() + ". If another member has one, move " + path.resolve("state")
                    + " away, copy that one there, and repeat the dry run");
        }
    }

    /** Notes a problem, and returns whether there is one. */
    @CanIgnoreReturnValue
    private boolean addDamage(@Nullable String problem) {
        return problem != null && damage.add(problem);
    }

    /** Verifies a data directory's current store, which comes first, and its quarantined ones, the latest first. */
    public static List<StoreCopy> allIn(Path directory) {
        boolean isBeingRecovered = IncompleteMarker.RECOVER.isSet(directory);
        List<StoreCopy> copies = new ArrayList<>(List.of(new StoreCopy(directory, isBeingRecovered)));
        for (QuarantinedStore store : DataDirectory.quarantinedStores(directory)) {
            copies.add(1, new StoreCopy(directory.resolve(store.name()), isBeingRecovered));
        }
        return copies;
    }

    /**
     * Returns the copy with the newest data among {@link #allIn}. A later store was filled by a later leader, so an
     * earlier one wins only if it has further entries that no higher term has replaced.
     */
    public static StoreCopy newest(List<StoreCopy> copies) {
        return copies.stream()
                .reduce((later, earlier) ->
                        earlier.index > later.index && (earlier.term == UNKNOWN_TERM || earlier.term >= later.term)
                                ? earlier
                                : later)
                .orElseThrow();
    }

    private @Nullable LogRange readLog(Path log) {
        LogRange readable = null;
        try {
            DamageRules.checkPresent(log);
            Scrub.LogSummary tree = Scrub.summarizeLog(log);
            readable = new LogRange(tree.head().lastCompacted(), tree.last());
            TailFile tail = new TailFile(log);
            logTag = tree.clusterTag();
            EntryId last = tree.last();
            for (LogEntry entry : tail.entriesAfter(tree.head(), tree.transaction(), tree.last())) {
                logTag = ClusterCheck.logTag(logTag, entry);
                last = entry.id();
            }
            DamageRules.checkTail(tail.lastAppended(), tree.head().hardState().currentTerm(), last);
            hasTail = true;
            return new LogRange(readable.compacted(), last);
        } catch (CorruptStoreException | UnreadableFileException lost) {
            damage.add(String.valueOf(lost.getMessage()));
            return readable;
        }
    }

    private Scrub.@Nullable StateSummary readState(Path state) {
        try {
            DamageRules.checkPresent(state);
            DamageRules.checkNotDiverged(path);
            return Scrub.summarizeState(state);
        } catch (CorruptStoreException | UnreadableFileException lost) {
            damage.add(String.valueOf(lost.getMessage()));
            return null;
        }
    }

    private boolean usesLog() {
        return usable == Usable.STATE_AND_LOG || usable == Usable.LOG;
    }

    public Path path() {
        return path;
    }

    public boolean isEmpty() {
        return index == 0;
    }

    /** Returns one sentence for each problem. */
    public List<String> damage() {
        return List.copyOf(damage);
    }

    /** Returns what an operator needs to combine one server's log with another server's state. */
    public List<String> notes() {
        return List.copyOf(notes);
    }

    /** Describes where the recoverable data ends. */
    public String describe() {
        if (isEmpty()) {
            return "has no usable data";
        }
        return "ends with entry " + index + (term == UNKNOWN_TERM ? " of an unknown term" : " of term " + term);
    }

    /** Returns whether this is the directory's current store, and can be opened as it is. */
    public boolean isIntactStoreOf(DataDirectory directory) {
        return damage.isEmpty() && path.equals(directory.path());
    }

    /**
     * Quarantines the directory's current store, and replaces it with copies of this store's usable files. The originals
     * stay unchanged, so they are still the {@link #newest} after an interruption.
     *
     * @return the new location of the directory's previous store
     */
    public Path salvageInto(DataDirectory directory, Instant now) throws IOException {
        Path quarantined = directory.quarantineForRecovery("replaced by balsa recover.", now);
        Path source = path.equals(directory.path()) ? quarantined : path;
        if (usable != Usable.LOG) {
            copy(source.resolve("state/data.mdb"), directory.state());
        }
        if (usesLog()) {
            copy(source.resolve("log/data.mdb"), directory.log());
            if (hasTail) {
                copy(source.resolve("log/tail"), directory.log());
            } else {
                new TailFile(directory.log()).createEmpty();
            }
        }
        return quarantined;
    }

    private static void copy(Path file, Path directory) throws IOException {
        try (FileChannel copy =
                FileChannel.open(Files.copy(file, directory.resolve(file.getFileName())), StandardOpenOption.WRITE)) {
            copy.force(true);
        }
        DirectoryEntries.flush(directory);
    }
}
