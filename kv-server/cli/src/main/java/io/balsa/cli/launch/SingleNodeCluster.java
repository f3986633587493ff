package io.balsa.cli.launch;

import io.balsa.base.logging.ShellWords;
import io.balsa.cli.plan.Values;
import io.balsa.kv.Access;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.EntryId;
import io.balsa.raft.HardState;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipCodec;
import io.balsa.raft.NodeId;
import io.balsa.storage.Store;
import io.balsa.storage.datadir.DataDirectory;
import io.vertx.core.net.HostAndPort;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Creates the new single-node cluster for {@code balsa recover} and {@code balsa restore}. It gets a new ID, so that
 * surviving servers of the old cluster cannot connect to it.
 *
 * @param raft the Raft address of the first server
 */
record SingleNodeCluster(String id, String raft) {
    private static final int SUFFIX_BYTES = 4;

    /** Chooses the new cluster ID: {@code newId}, or the old ID with a random suffix if that is null. */
    static SingleNodeCluster of(String oldId, @Nullable String newId, String raft, CommandSpec command) {
        String id = newId == null ? oldId + "-" + suffix() : newId;
        if (id.isBlank() || id.equals(oldId)) {
            throw new ParameterException(
                    command.commandLine(),
                    "--new-cluster-id must not be blank and must differ from the old id '" + oldId + "'");
        }
        return new SingleNodeCluster(id, raft);
    }

    private static String suffix() {
        byte[] random = new byte[SUFFIX_BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** Describes a failure; the JDK gives only the path when permission is denied. */
    static String describe(Exception failure) {
        return failure.getMessage() + (failure instanceof AccessDeniedException ? ": permission denied" : "");
    }

    static NodeId parseId(String id, CommandSpec command) {
        try {
            return NodeId.parse(id);
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(command.commandLine(), "--id: " + wrong.getMessage(), wrong);
        }
    }

    static boolean isAddress(@Nullable String raft) {
        HostAndPort address = raft == null ? null : HostAndPort.parseAuthority(raft, -1);
        return address != null && address.port() > 0;
    }

    /**
     * Converts the store into the first member of this cluster. It updates the state and then discards the log, so
     * joining servers receive a snapshot and never replay the old cluster's entries.
     *
     * <p>The conversion is not atomic, but can be repeated after a crash. The caller must prevent any server from using
     * the store until this method returns.
     *
     * @param machine a state machine that has applied the store's entire log
     */
    void convert(Store store, KvStateMachine machine, RevisionOptions revisions, long firstRevision, long term) {
        machine.resetForNewCluster(firstRevision, !revisions.isAheadOfClock(firstRevision), store::checkpoint);
        long index = machine.lastApplied();
        LogEntry membership = membership(store.directory(), index + 1, term);
        var _ = machine.applyMembership(membership.index(), membership.command(), CommandVersions.FLOOR);
        store.checkpoint();
        store.leaveCluster();
        store.log().write(new HardState(term, null), List.of());
        store.log().reset(new EntryId(index, term));
        store.log().write(null, List.of(membership));
        store.directory().resetForNewCluster(id);
    }

    /** Creates a membership entry with the directory's server as the only voter. */
    private LogEntry membership(DataDirectory directory, long index, long term) {
        Member self = new Member(directory.node(), Member.Role.VOTER, directory.id(), raft);
        Membership alone = new Membership(0, id, CommandVersions.FLOOR, List.of(self))
                .withClusterUuid(UUID.randomUUID().toString());
        return new LogEntry(index, term, LogEntry.Kind.MEMBERSHIP, MembershipCodec.encode(alone));
    }

    /** Describes the effect of a conversion on leases. {@code verb} is the subject with a form of "remove". */
    static String describeRemoval(String verb, long keys) {
        return verb + " all locks and renewed leases, including etcd's, and with them " + Values.count(keys, "key")
                + ". Keys with their own TTL are kept.";
    }

    /**
     * Warns that tokens and permissions that were revoked after {@code since} are valid again. Prints nothing if there
     * are no users.
     */
    static void warnOfRevocations(PrintWriter err, Access access, String since) {
        if (!access.users().isEmpty()) {
            err.println(
                    "Warning: any tokens, users and permissions that were revoked after " + since + " are valid again."
                            + " Review them with 'balsa token list', 'balsa user list' and 'balsa role list'.");
        }
    }

    void printStartInstructions(PrintWriter out, NodeId node, Path dataDirectory) {
        out.println("To add a server, start it with --join on an empty directory, then run 'balsa member add'.");
        out.println("On every server, replace peers with join, and remove cluster-id or set it to the new id.");
        out.println("Created the single-server cluster " + id
                + ". Start the server with its usual --config, or add its HTTP, etcd and TLS options to this command:");
        out.println("  "
                + ShellWords.command(
                        "balsa",
                        "server",
                        "--id",
                        node.toString(),
                        "--data-dir",
                        dataDirectory.toString(),
                        "--raft",
                        raft,
                        "--join",
                        "--cluster-id",
                        id));
    }
}
