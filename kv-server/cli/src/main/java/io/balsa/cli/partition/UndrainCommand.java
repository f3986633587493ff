package io.balsa.cli.partition;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.internal.partition.GroupKeys;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code balsa undrain}. */
@Command(
        name = "undrain",
        mixinStandardHelpOptions = true,
        description = {
            "End the drain of a worker, so that it gets partitions again.",
            "The worker need not be running. Exits with 1 if it is not drained."
        },
        footerHeading = "%nExample:%n",
        footer = "  balsa undrain orders worker-a")
public final class UndrainCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the group.")
    private String groupName = "";

    @Parameters(index = "1", paramLabel = "WORKER", description = "Name of the worker.")
    private String name = "";

    @Mixin
    private final FenceOptions fence = new FenceOptions();

    @Override
    protected int call(BalsaClient client) throws IOException {
        if (!client.delete(
                new GroupKeys(groupName).drained(name), fence.options().toArray(CallOption[]::new))) {
            report("no such drained worker in the group " + groupName + ": " + name);
            return ExitCodes.NOT_FOUND;
        }
        print(ExitCodes.oneLine(name + " is no longer drained"), json -> {
            json.writeStringProperty("name", name);
            json.writeBooleanProperty("drained", false);
        });
        return ExitCodes.OK;
    }
}
