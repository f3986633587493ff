package io.balsa.cli.admin;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.client.BalsaClient;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa leader}. */
@Command(
        name = "leader",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Move leadership to another server.",
        subcommands = LeaderCommand.Transfer.class)
public final class LeaderCommand {
    private LeaderCommand() {}

    @Command(
            name = "transfer",
            mixinStandardHelpOptions = true,
            description = "Transfer leadership to another voter.",
            footerHeading = "%nExample:%n",
            footer = {"  balsa leader transfer", "  balsa leader transfer n2"})
    static final class Transfer extends ClientCommand {

        @Parameters(
                paramLabel = "nN",
                arity = "0..1",
                description = "Id of the new leader. Default: the most up-to-date voter")
        private @Nullable String target;

        @Override
        protected int call(BalsaClient client) throws IOException {
            String leader = client.transferLeadership(target);
            print(leader + " is the leader", json -> json.writeStringProperty("leader", leader));
            return ExitCodes.OK;
        }
    }
}
