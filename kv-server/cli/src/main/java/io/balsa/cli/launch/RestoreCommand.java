package io.balsa.cli.launch;

import io.balsa.base.arguments.Arguments;
import io.balsa.cli.support.BackupArgument;
import io.balsa.cli.support.StandardStreams;
import io.balsa.cli.transfer.BackupContents;
import io.balsa.kv.Access;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.StorageException;
import io.balsa.raft.EntryId;
import io.balsa.raft.NodeId;
import io.balsa.server.check.ServiceUserCheck;
import io.balsa.storage.Store;
import io.balsa.storage.backup.BackupHead;
import io.balsa.storage.backup.BackupReader;
import io.balsa.storage.datadir.RestoreTarget;
import io.balsa.storage.snapshot.SnapshotDecoder;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code balsa restore}: creates the data directory of a new cluster's first server from a backup. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Restore a backup into a new data directory, creating a new single-server cluster.",
            "Users, roles and tokens are restored, including any that were revoked after"
                    + " the backup. Locks, renewed leases and their keys are not restored, but keys with their own TTL"
                    + " are. The revision"
                    + " is advanced so that no revision or fencing token is issued twice."
        },
        footer = {
            "",
            "Example:",
            "  balsa restore balsa.backup --check",
            "  gzip -dc balsa.backup.gz | balsa restore - --check",
            "  balsa restore balsa.backup --data-dir data/n1 --id n1 --raft 127.0.0.1:9081",
            "Then start the server with the printed command. Start the other servers with"
                    + " --join and empty data directories, and add them with 'balsa member add'.",
            "",
            "Exit codes: 0 success, 2 usage error, 4 the backup or the directory cannot be used."
        })
public final class RestoreCommand extends OfflineCommand {
    /** The first Raft term of the new cluster. */
    private static final long TERM = 1;

    @ParentCommand
    private @Nullable StandardStreams streams;

    @Parameters(
            paramLabel = "FILE",
            description = "Backup file created by 'balsa backup', or by 'etcdctl snapshot save' from a Balsa server."
                    + " Use - for standard input.")
    private String file = "";

    @Option(
            names = "--check",
            description = "Verify the backup without restoring it, and count the keys that a restore would remove.")
    private boolean checkOnly;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            converter = Arguments.Directory.class,
            description = "Data directory for the new server. It must be empty or not exist.")
    private @Nullable Path dataDirectory;

    @Option(names = "--id", paramLabel = "nN", description = "Id of the new server. Default: n1")
    private String id = "n1";

    @Option(
            names = "--raft",
            paramLabel = "HOST:PORT",
            description = "Address at which other servers will connect to this server.")
    private @Nullable String raft;

    @Option(
            names = "--new-cluster-id",
            paramLabel = "NAME",
            description = "Id of the new cluster, which must differ from the old one."
                    + " Default: the id in the backup with a random suffix")
    private @Nullable String newClusterId;

    @Mixin
    private RevisionOptions revisions = new RevisionOptions();

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        BackupArgument source = new BackupArgument(file);
        try {
            if (checkOnly) {
                try (BackupReader backup = source.open(streams)) {
                    BackupContents contents = BackupContents.read(backup, Arguments.file(source.name()));
                    out.println(source.name() + " is valid: " + contents.records() + " records of cluster "
                            + backup.head().cluster() + " up to log entry "
                            + backup.head().index() + ", as of "
                            + backup.head().time());
                    out.println(contents.describe());
                    out.println(SingleNodeCluster.describeRemoval("A restore removes", contents.removedKeys()));
                    backup.head().warning().ifPresent(err()::println);
                }
                return 0;
            }
            restore(source, out);
            return 0;
        } catch (IOException | SnapshotDecoder.RefusedException | StorageException failure) {
            return unusable(source.name() + ": ", failure);
        }
    }

    private void restore(BackupArgument source, PrintWriter out) throws IOException, SnapshotDecoder.RefusedException {
        if (dataDirectory == null || raft == null || !SingleNodeCluster.isAddress(raft)) {
            throw new ParameterException(
                    spec.commandLine(), "restoring requires --data-dir DIR and a valid --raft HOST:PORT");
        }
        NodeId node = SingleNodeCluster.parseId(id, spec);
        SingleNodeCluster cluster;
        long firstRevision;
        long removedKeys;
        try (BackupReader backup = source.open(streams)) {
            BackupHead head = backup.head();
            head.warning().ifPresent(err()::println);
            cluster = SingleNodeCluster.of(head.cluster(), newClusterId, raft, spec);
            Access access;
            try (RestoreTarget target = RestoreTarget.claim(dataDirectory)) {
                try (Store store = Store.openNew(dataDirectory, cluster.id(), node)) {
                    fill(store, backup);
                    KvStateMachine machine = new KvStateMachine(store.state());
                    firstRevision = revisions.firstRevision(machine.revision(), head.time(), Instant.now());
                    revisions.requireChoice(machine);
                    removedKeys = machine.keysRemovedByReset();
                    cluster.convert(store, machine, revisions, firstRevision, TERM);
                    access = machine.access();
                }
                target.commit();
            }
            SingleNodeCluster.warnOfRevocations(err(), access, "the backup (" + head.time() + ")");
        }
        revisions.report(out, firstRevision);
        out.println(SingleNodeCluster.describeRemoval("The restore removed", removedKeys));
        ServiceUserCheck.ownerWarning(dataDirectory).ifPresent(err()::println);
        cluster.printStartInstructions(out, node, dataDirectory);
    }

    private static void fill(Store store, BackupReader backup) throws IOException, SnapshotDecoder.RefusedException {
        store.restore(new EntryId(backup.head().index(), TERM), new Store.Chunks() {
            @Override
            public ByteBuffer next() throws IOException {
                ByteBuffer chunk = backup.next();
                if (chunk == null) {
                    throw new IOException("the backup is empty");
                }
                return chunk;
            }

            @Override
            public boolean isDone() {
                return backup.isLast();
            }
        });
    }
}
