package io.balsa.cli.launch;

import io.balsa.base.arguments.Arguments;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Storage;
import io.balsa.node.StorageException;
import io.balsa.raft.LogEntry;
import io.balsa.raft.NodeId;
import io.balsa.storage.Store;
import io.balsa.storage.StoreCopy;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.IncompleteMarker;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * {@code balsa recover}: turns a surviving data directory into a new single-node cluster after a permanent loss of
 * quorum.
 */
@Command(
        name = "recover",
        mixinStandardHelpOptions = true,
        description = {
            "Create a new single-server cluster from a surviving data"
                    + " directory, after the permanent loss of a majority.",
            "Stop the server first. Writes that are missing from this directory are lost, and"
                    + " uncommitted writes in its log become committed. Choose the directory whose last"
                    + " log entry has the highest term, then the highest index. That need not be the last leader's."
                    + " The new cluster gets a"
                    + " new id, so servers of the old cluster cannot connect to it.",
            "The command uses the newest copy in the directory, even if that is damaged or quarantined."
                    + " It then works on a duplicate, and keeps the original.",
            "Locks, renewed leases and their keys are removed, but keys with their own TTL are kept. The revision is"
                    + " advanced so that no revision or fencing token is issued twice."
        },
        footer = {
            "",
            "Example:",
            "  balsa recover --data-dir data/n2 --raft 127.0.0.1:9082 --yes",
            "  balsa server --id n2 --data-dir data/n2 --raft 127.0.0.1:9082 --join",
            "Then start the other servers with --join and empty data"
                    + " directories, and add them with 'balsa member add'.",
            "",
            "Exit codes: 0 success, 2 usage error, 4 the directory cannot be used."
        })
public final class RecoverCommand extends OfflineCommand {
    private static final long READ_BYTES = 1 << 20;

    @Option(
            names = "--data-dir",
            required = true,
            paramLabel = "DIR",
            converter = Arguments.Directory.class,
            description = "Data directory of the surviving server.")
    private Path dataDirectory = Path.of("");

    @Option(
            names = "--raft",
            required = true,
            paramLabel = "HOST:PORT",
            description = "Address at which other servers will connect to this server.")
    private String raft = "";

    @Option(
            names = "--id",
            paramLabel = "nN",
            description = "Id of this server. Needed only if its identity file is lost.")
    private @Nullable String id;

    @Option(
            names = "--new-cluster-id",
            paramLabel = "NAME",
            description = "Id of the new cluster. Default: the old id with a random suffix")
    private @Nullable String newClusterId;

    @Option(names = "--yes", description = "Perform the recovery. Without this option, the command is a dry run.")
    private boolean yes;

    @Mixin
    private RevisionOptions revisions = new RevisionOptions();

    @Override
    public Integer call() {
        if (!SingleNodeCluster.isAddress(raft)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--raft: '" + raft + "' is not a valid address; expected HOST:PORT, such as 127.0.0.1:9082");
        }
        PrintWriter out = spec.commandLine().getOut();
        NodeId node = id == null ? null : SingleNodeCluster.parseId(id, spec);
        try {
            IncompleteMarker.RESTORE.checkAbsent(dataDirectory);
            try (DataDirectory directory = DataDirectory.openExisting(dataDirectory, node)) {
                recover(directory, SingleNodeCluster.of(directory.clusterId(), newClusterId, raft, spec), out);
            }
            return 0;
        } catch (IOException | StorageException failure) {
            return unusable("", failure);
        }
    }

    private void recover(DataDirectory directory, SingleNodeCluster cluster, PrintWriter out) throws IOException {
        out.println(directory.node() + " of cluster " + directory.clusterId() + " in " + directory.path());
        StoreCopy newest = findNewest(directory, out);
        boolean isIntact = newest.isIntactStoreOf(directory);
        if (!isIntact) {
            directory.checkMovable("recovery must replace the current store.");
        }
        if (yes && !isIntact) {
            IncompleteMarker.RECOVER.set(directory.path());
            Path quarantined = newest.salvageInto(directory, Instant.now());
            out.println("  the previous store is now quarantined in " + quarantined);
        }
        if (yes || isIntact) {
            try (Store store = Store.openOffline(directory)) {
                KvStateMachine machine = new KvStateMachine(store.state());
                out.println("  the stored data is at revision " + machine.revision() + ", as of log entry "
                        + machine.lastApplied());
                // Validate first, so that a dry run also reports a wrong clock or --min-revision.
                var _ = revisions.firstRevision(machine.revision(), Instant.EPOCH, Instant.now());
                if (yes) {
                    revisions.requireChoice(appliedInMemory(store));
                    convert(store, machine, cluster, out);
                    return;
                }
                preview(store, out);
            }
        } else {
            out.println("A recovery removes all locks and renewed leases, including etcd's, and with them their keys."
                    + " A dry run cannot count those in a damaged or quarantined copy.");
        }
        out.println("Recover the server whose newest copy has the highest term, then the highest entry."
                + " If a term is unknown, compare only the entries.");
        out.println("Compare all surviving servers: even the last leader may lack acknowledged writes.");
        out.println("Nothing was changed. Run again with --yes to create a new single-server cluster,"
                + " with a raised revision.");
    }

    /** Returns the state after as much of the log as fits into memory, without changing the store. */
    private static KvStateMachine appliedInMemory(Store store) {
        KvStateMachine machine = new KvStateMachine(
                new OverlayState(store.state(), Runtime.getRuntime().maxMemory() / 4));
        applyLog(store.log(), machine, () -> false);
        return machine;
    }

    /** Reports what a recovery would do. */
    private void preview(Store store, PrintWriter out) {
        KvStateMachine machine = appliedInMemory(store);
        out.println(SingleNodeCluster.describeRemoval("A recovery removes", machine.keysRemovedByReset()));
        if (machine.lastApplied() < store.log().last().index()) {
            out.println("That count is as of log entry " + machine.lastApplied()
                    + ", because the later entries do not fit into memory.");
        }
        revisions.missingChoice(machine).ifPresent(choice -> out.println("Before you recover: " + choice + "."));
    }

    /** Lists the directory's stores, and returns the newest. */
    private static StoreCopy findNewest(DataDirectory directory, PrintWriter out) throws IOException {
        List<StoreCopy> copies = StoreCopy.allIn(directory.path());
        for (StoreCopy copy : copies) {
            out.println("  " + copy.path() + " " + copy.describe());
            copy.damage().forEach(problem -> out.println("    damage: " + problem));
            copy.notes().forEach(note -> out.println("    " + note));
        }
        StoreCopy newest = StoreCopy.newest(copies);
        if (newest.isEmpty()) {
            throw new StorageException(
                    directory.path() + " has no usable data. Recover another server, or restore a backup.");
        }
        out.println("  the newest copy, " + newest.path() + ", " + newest.describe()
                + "; recovery commits all of its entries");
        if (!newest.isIntactStoreOf(directory)) {
            out.println("Warning: the damaged files may have held later writes. Check whether a backup is newer.");
        }
        return newest;
    }

    private void convert(Store store, KvStateMachine machine, SingleNodeCluster cluster, PrintWriter out)
            throws IOException {
        DataDirectory directory = store.directory();
        Storage log = store.log();
        store.finishInstall();
        IncompleteMarker.RECOVER.set(directory.path());
        applyLog(log, machine, () -> {
            store.checkpoint();
            return true;
        });
        revisions.requireChoice(machine); // An entry that did not fit into memory may have recorded etcd clients.
        long removedKeys = machine.keysRemovedByReset();
        long firstRevision = revisions.firstRevision(machine.revision(), Instant.EPOCH, Instant.now());
        long term = Math.max(log.hardState().currentTerm(), log.last().term()) + 1;
        cluster.convert(store, machine, revisions, firstRevision, term);
        IncompleteMarker.RECOVER.clear(directory.path());
        SingleNodeCluster.warnOfRevocations(err(), machine.access(), "this server's last log entry");
        revisions.report(out, firstRevision);
        out.println(SingleNodeCluster.describeRemoval("The recovery removed", removedKeys));
        out.println("Keep the other servers' data and all quarantined stores until you have checked the new cluster.");
        cluster.printStartInstructions(out, directory.node(), dataDirectory);
    }

    /** Applies the log until its end, or until the state is full and {@code makeRoom} returns false. */
    private static void applyLog(Storage log, KvStateMachine machine, BooleanSupplier makeRoom) {
        long last = log.last().index();
        while (machine.lastApplied() < last) {
            for (LogEntry entry : log.read(machine.lastApplied() + 1, last, READ_BYTES)) {
                if (!machine.storage().hasCapacity() && !makeRoom.getAsBoolean()) {
                    return;
                }
                if (entry.isNoOp()) {
                    machine.applyNoOp(entry.index());
                } else {
                    var _ = entry.kind() == LogEntry.Kind.MEMBERSHIP
                            ? machine.applyMembership(
                                    entry.index(),
                                    entry.command(),
                                    entry.membership().commandVersion())
                            : machine.apply(entry.index(), entry.command());
                }
            }
        }
    }
}
