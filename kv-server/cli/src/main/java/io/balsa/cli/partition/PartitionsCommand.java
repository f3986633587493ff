package io.balsa.cli.partition;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.client.BalsaClient;
import io.balsa.client.internal.partition.Group;
import io.balsa.client.internal.partition.GroupKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa partitions}. */
@Command(
        name = "partitions",
        mixinStandardHelpOptions = true,
        description = {
            "Show the workers of a partitioned service, or list all groups.",
            "A partition is unowned without a holder, and moving if its holder is not the assigned worker.",
            "Exits with 1 if the named group does not exist. With --output json, prints one JSON object per group."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa partitions",
            "  balsa partitions orders",
            "  balsa drain orders worker-a",
            "  balsa locks --prefix partitions/orders/ --history"
        })
public final class PartitionsCommand extends ClientCommand {
    @Parameters(paramLabel = "GROUP", arity = "0..1", description = "Group to show.")
    private @Nullable String name;

    @Override
    protected int call(BalsaClient client) throws IOException {
        List<GroupStatus> groups = new ArrayList<>();
        for (GroupKeys keys : name == null ? Groups.candidates(client) : List.of(new GroupKeys(name))) {
            Group group = Groups.read(client, keys);
            if (Groups.exists(group)) {
                groups.add(GroupStatus.read(client, keys, group));
            }
        }
        if (name != null && groups.isEmpty()) {
            report("no such group: " + name);
            return ExitCodes.NOT_FOUND;
        }
        if (options.json()) {
            for (GroupStatus group : groups) {
                GroupOutput.json(out(), group);
            }
        } else if (name == null) {
            GroupOutput.summary(out(), groups);
        } else {
            GroupOutput.details(out(), groups.getFirst());
        }
        return ExitCodes.OK;
    }
}
