package io.balsa.cli.admin;

import io.balsa.cli.cluster.Survey;
import io.balsa.cli.cluster.Surveyor;
import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClusterStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa member}: lists and changes the cluster's members. */
@Command(
        name = "member",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "List, add, remove or promote cluster members.",
        subcommands = {
            MemberCommand.ListMembers.class,
            MemberCommand.AddMember.class,
            MemberCommand.RemoveMember.class,
            MemberCommand.PromoteMember.class
        },
        footerHeading = "%nExample: replace n3 with n4%n",
        footer = {
            "  balsa server --id n4 --data-dir data/n4 \\",
            "    --http 127.0.0.1:8084 --raft 127.0.0.1:9084 --join",
            "  balsa member add n4=127.0.0.1:9084",
            "  balsa member list",
            "  balsa member remove n3"
        })
public final class MemberCommand {
    private MemberCommand() {}

    /** The output that all four subcommands share. */
    abstract static class Members extends ClusterCommand {

        final void print(MemberTable members) throws IOException {
            if (options.json()) {
                members.printJson(out());
            } else {
                members.print(out());
            }
        }
    }

    /** A membership change, optionally conditional on the membership revision. */
    abstract static class Change extends Members {
        @Option(
                names = "--if-revision",
                paramLabel = "N",
                description = "Apply the change only if the membership revision, shown by"
                        + " 'balsa member list', is N. Otherwise exit with 3.")
        @Nullable
        Long revision;

        abstract ClusterStatus call(BalsaClient client);

        BalsaClient open() {
            return options.open();
        }

        /** Warns about the members that the change has left. */
        void warn(ClusterStatus cluster) {}

        @Override
        public final Integer call() throws IOException {
            try (BalsaClient client = open()) {
                ClusterStatus cluster = call(client);
                print(new MemberTable(cluster, null));
                warn(cluster);
            }
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "Show the members, their health, and how many more failures the cluster can tolerate.",
            footerHeading = "%nExample:%n",
            footer = {"  balsa member list", "  balsa member list --output json"})
    static final class ListMembers extends Members {
        @Override
        public Integer call() throws IOException, InterruptedException {
            try (Surveyor surveyor = Surveyor.ofEndpoints(options)) {
                Survey survey = surveyor.surveyUntil(Survey::hasCluster);
                if (!survey.hasCluster()) {
                    throw new IOException("could not check the cluster at " + String.join(", ", options.endpoints())
                            + ": " + survey.failures());
                }
                print(MemberTable.of(survey, surveyor.lags(survey)));
                return survey.hasConflicts() ? ExitCodes.NOT_APPLIED : ExitCodes.OK;
            }
        }
    }

    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description = {
                "Add a server that was started with --join. It becomes a voter once it has caught up.",
                "For a host name, --timeout defaults to 30s, because the lookup can be slow."
            },
            footerHeading = "%nExample:%n",
            footer = {"  balsa member add n4=127.0.0.1:9084", "  balsa member add n5=10.0.0.5:9081 --learner"})
    static final class AddMember extends Change {
        private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(30);
        private static final Pattern HAS_HOST_NAME = Pattern.compile("=[\\d.-]*\\p{Alpha}");

        @Parameters(paramLabel = "nN=HOST:PORT", description = "Id and Raft address of the new server.")
        private String server = "";

        @Option(
                names = "--learner",
                description = "Keep the server as a non-voting learner until you run 'balsa member promote'.")
        private boolean learner;

        @Override
        BalsaClient open() {
            return !line().getParseResult().hasMatchedOption("--timeout")
                            && HAS_HOST_NAME.matcher(server).find()
                    ? options.builder().deadline(LOOKUP_TIMEOUT).build()
                    : options.open();
        }

        @Override
        ClusterStatus call(BalsaClient client) {
            int equals = server.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException(
                        "'" + server + "' is not a valid member; expected ID=HOST:PORT, such as n4=127.0.0.1:9084");
            }
            return client.addMember(server.substring(0, equals), server.substring(equals + 1), !learner, revision);
        }
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = "Remove a server from the cluster. You must then stop the server yourself. The removal is"
                    + " rejected if it would leave the cluster without a majority of reachable voters.",
            footerHeading = "%nExample:%n",
            footer = {"  balsa member remove n3", "  balsa member remove n3 --if-revision 57"})
    static final class RemoveMember extends Change {
        @Parameters(paramLabel = "nN", description = "Id of the server to remove.")
        private String id = "";

        @Override
        ClusterStatus call(BalsaClient client) {
            return client.removeMember(id, revision);
        }

        @Override
        void warn(ClusterStatus cluster) {
            long voters = cluster.members().stream()
                    .filter(member -> member.role().equals("voter"))
                    .count();
            if (voters == 2 && !options.json()) {
                report("with two voters, the cluster tolerates no failure; it needs a third");
            }
        }
    }

    @Command(
            name = "promote",
            mixinStandardHelpOptions = true,
            description = "Promote a learner to a voter. The learner must have caught up with the leader.",
            footerHeading = "%nExample:%n",
            footer = "  balsa member promote n5")
    static final class PromoteMember extends Change {
        @Parameters(paramLabel = "nN", description = "Id of the learner to promote.")
        private String id = "";

        @Override
        ClusterStatus call(BalsaClient client) {
            return client.promoteMember(id, revision);
        }
    }
}
