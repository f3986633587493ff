package io.balsa.server.check;

import io.balsa.raft.NodeId;
import io.balsa.server.config.ServerConfig;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.DirectorySummary;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Compares {@code --peers} and {@code --join} with the cluster that the data directory already belongs to. */
final class MembershipCheck {
    private static final String STANDALONE = "standalone-directory";

    private final ServerConfig config;
    private final DirectorySummary directory;
    private final StartupReport report;
    private final NodeId self;
    private final List<NodeId> members;
    private final List<NodeId> otherPeers;
    private final boolean soleVoter;

    MembershipCheck(ServerConfig config, DirectorySummary directory, StartupReport report) {
        this.config = config;
        this.directory = directory;
        this.report = report;
        self = config.id();
        members = directory.members().current();
        otherPeers = config.cluster().peers().keySet().stream()
                .filter(peer -> !peer.equals(self))
                .toList();
        soleVoter = directory.members().voters().equals(List.of(self));
    }

    void run() {
        if (!members.contains(self)) { // The server is new, still joining, or removed.
            if (directory.knows(self)) {
                report.warning(
                        "removed-member",
                        "--data-dir",
                        "according to " + config.dataDirectory() + ", " + self
                                + " was removed from its cluster, so --peers, --join, --auth and --operator-token have no effect",
                        "To add it again, " + joinSteps());
            } else if (members.isEmpty() && !config.cluster().join()) {
                checkNestedStore();
            }
        } else if (config.cluster().join()) {
            checkJoin();
        } else if (!otherPeers.isEmpty()) {
            checkPeers();
        } else if (members.size() > 1) {
            checkGrownFounder();
        }
    }

    /** A server that lists only itself may add voters, so it must be able to restart afterwards. */
    private void checkGrownFounder() {
        String problem = "is not set, and --peers lists no other server, although the members are " + members
                + ". If it lost its data directory, " + self + " would form a second cluster";
        if (config.cluster().isImplicit()) {
            report.error("join-missing", "--join", problem, "Set --join.");
        } else {
            report.warning("join-missing", "--join", problem, "Replace --peers with --join.");
        }
    }

    /** Moving a directory onto one that exists puts it inside. A new cluster would then hide its data. */
    private void checkNestedStore() {
        Path nested = DataDirectory.nestedStore(config.dataDirectory());
        if (nested != null) {
            report.error(
                    "wrong-directory",
                    "--data-dir",
                    config.dataDirectory() + " belongs to no cluster, but there is a store one level down, in "
                            + nested,
                    "To use that store, set --data-dir to it, or move it into the place of the outer directory."
                            + " To form a new cluster, move it elsewhere. To join a running one, use --join without --peers.");
        }
    }

    private void checkJoin() {
        // A restored or recovered cluster has no founders, and its first server is meant to have --join.
        boolean isRestored =
                directory.founders().isEmpty() && directory.members().all().size() == 1;
        if (members.size() > 1 || isRestored) {
            report.note(
                    "--join",
                    "has no effect, because the data directory already belongs to a cluster",
                    "Keep it: it prevents this server from forming a second cluster if the directory is lost.");
            return;
        }
        String problem = standalone() + ", which cannot join another cluster";
        String advice = " To join without the data, " + joinSteps();
        // Fail only if the cluster never had other members. Otherwise, --join may be left over from before the cluster
        // shrank.
        if (directory.founders().equals(List.of(self))
                && directory.members().all().size() == 1) {
            report.error(
                    STANDALONE,
                    "--join",
                    problem,
                    "To keep its data, remove --join. To grow this cluster, set it after you have added a learner."
                            + advice);
        } else {
            report.ignored("--join", problem, "Keep --join if you will add members to this cluster." + advice);
        }
    }

    private void checkPeers() {
        List<NodeId> unknownPeers =
                otherPeers.stream().filter(peer -> !directory.knows(peer)).toList();
        if (soleVoter && unknownPeers.equals(otherPeers)) {
            report.error(
                    STANDALONE,
                    "--peers",
                    standalone() + ", and " + unknownPeers
                            + " were never its members. It would accept writes and grant locks without them",
                    growSteps());
            return;
        }
        List<NodeId> peers = List.copyOf(config.cluster().peers().keySet());
        if (peers.equals(members)) {
            return;
        }
        String problem = "lists " + peers + ", but the members are " + members
                + ". The setting does not change the members of an existing cluster";
        String advice =
                "Update it, or replace it with --join. To change the members, use 'balsa member add ID=HOST:PORT' and 'balsa member remove ID'.";
        if (soleVoter || !unknownPeers.isEmpty()) {
            report.ignored("--peers", problem, advice);
        } else {
            report.note("--peers", problem, advice);
        }
    }

    private String standalone() {
        return config.dataDirectory() + " holds a cluster with " + self + " as its only voter";
    }

    private String joinSteps() {
        return "start it with an empty data directory and --join, then run: balsa member add " + self + "="
                + config.addresses().advertisedRaft();
    }

    private String growSteps() {
        ServerConfig.Addresses addresses = config.addresses();
        // The advice is to restart without --peers. A server that listens on all interfaces takes its advertised
        // address from that option, so it then needs --advertise-raft.
        String advertise = addresses.advertisedRaft().equals(addresses.raft())
                ? ""
                : " Give each server its address from --peers, here: --advertise-raft " + addresses.advertisedRaft()
                        + ".";
        String additions = otherPeers.stream()
                .map(peer -> "balsa member add " + peer + "="
                        + config.cluster().peers().get(peer) + " --learner")
                .collect(Collectors.joining(" && "));
        String promotions =
                otherPeers.stream().map(peer -> "balsa member promote " + peer).collect(Collectors.joining(" && "));
        return "To discard all data and form a new cluster, stop all servers, empty their data directories and keep --peers."
                + " To keep the data of " + self + ": (1) Start " + self
                + " without --peers. (2) Start "
                + otherPeers
                + " with empty data directories and --join instead of --peers." + advertise
                + " (3) With BALSA_ENDPOINTS set to the URL of " + self + ", run '" + additions
                + "'. (4) Restart " + self + " with --join, and run '" + promotions + "' once they have caught up.";
    }
}
