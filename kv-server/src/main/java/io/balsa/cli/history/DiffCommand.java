package io.balsa.cli.history;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Revision;
import io.balsa.client.BalsaClient;
import io.balsa.client.RevisionView;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa diff}. */
@Command(
        name = "diff",
        mixinStandardHelpOptions = true,
        description = {
            "Show how keys differ between two revisions. Requires 'balsa history on'.",
            "With --output json, prints one JSON object per key, with the fields 'type', 'key', 'before' and 'after'."
        },
        footerHeading = "%nExample:%n",
        footer = {"  balsa diff --prefix config/ --from 57", "  balsa diff config/db --from 57 --to 60"})
public final class DiffCommand extends ClientCommand {
    @Mixin
    private final KeySelection keys = new KeySelection();

    @Option(
            names = "--from",
            required = true,
            paramLabel = "N",
            converter = Revision.Converter.class,
            description = "Revision to compare from.")
    private Revision from = Revision.NOW;

    @Option(
            names = "--to",
            paramLabel = "N",
            converter = Revision.Converter.class,
            description = "Revision to compare to. Default: the current revision")
    private Revision to = Revision.NOW;

    @Option(names = "--keys-only", description = "Print the changed keys without their values.")
    private boolean keysOnly;

    @Override
    protected int call(BalsaClient client) throws IOException {
        keys.validate();
        PrintWriter out = line().getOut();
        RevisionView first = from.view(client);
        RevisionView second = to.view(client);
        Differences differences = keys.compare(client, first, second);
        DifferencePrinter printer = new DifferencePrinter(out, json(), keysOnly);
        long count = 0;
        for (Difference next = differences.next(); next != null && !out.checkError(); next = differences.next()) {
            printer.print(next);
            count++;
        }
        if (!json()) {
            out.println(Values.count(count, "key") + " changed from revision " + first.revision() + " to "
                    + second.revision());
        }
        return ExitCodes.OK;
    }
}
