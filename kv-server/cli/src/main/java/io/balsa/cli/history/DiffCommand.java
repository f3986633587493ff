package io.balsa.cli.history;

import io.balsa.cli.plan.Difference;
import io.balsa.cli.plan.DifferencePrinter;
import io.balsa.cli.plan.Differences;
import io.balsa.cli.plan.ValueOptions;
import io.balsa.cli.plan.Values;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Revision;
import io.balsa.cli.support.StandardStreams;
import io.balsa.cli.support.Times;
import io.balsa.client.BalsaClient;
import io.balsa.client.NotAppliedException;
import io.balsa.client.RevisionView;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code balsa diff}. */
@Command(
        name = "diff",
        mixinStandardHelpOptions = true,
        description = {
            "Show how keys differ between two revisions. Requires 'balsa history on'.",
            "With --output json, prints one JSON object per key, with the fields 'type', 'key', 'before' and 'after'."
        },
        footerHeading = "%nExample:%n",
        footer = {"  balsa diff --prefix config/ --from 57", "  balsa diff config/db --from 57 --to 60 --values"})
public final class DiffCommand extends ClientCommand {
    @Mixin
    private final KeySelection keys = new KeySelection();

    @Option(
            names = "--from",
            required = true,
            paramLabel = "N",
            converter = Revision.Converter.class,
            description = "Revision to compare from." + Revision.TIME_HELP)
    private Revision from = Revision.NOW;

    @Option(
            names = "--to",
            paramLabel = "N",
            converter = Revision.Converter.class,
            description = "Revision or time to compare to. Default: the current revision")
    private Revision to = Revision.NOW;

    @Mixin
    private final ValueOptions values = new ValueOptions();

    @ParentCommand
    private @Nullable StandardStreams streams;

    @Option(names = "--times", description = "Show the time of both revisions. This is the default on a terminal.")
    private boolean times;

    @Override
    protected int call(BalsaClient client) throws IOException {
        keys.validate();
        RevisionView first = from.view(client, err());
        RevisionView second = to.view(client, err());
        Differences differences = keys.compare(client, first, second);
        DifferencePrinter printer = values.printer(
                out(), options.json(), Objects.requireNonNull(streams).isTerminal());
        long count = 0;
        for (Difference next = differences.next(); next != null && !out().checkError(); next = differences.next()) {
            printer.print(next);
            count++;
        }
        if (count > 0) {
            values.explain(printer, this::report);
        }
        if (!options.json()) {
            out().println(Values.count(count, "key") + " changed from revision " + describe(client, first) + " to "
                    + describe(client, second));
        }
        return ExitCodes.OK;
    }

    private String describe(BalsaClient client, RevisionView view) {
        String number = Long.toString(view.revision());
        if (!times && !Objects.requireNonNull(streams).isTerminal()) {
            return number;
        }
        try {
            return client.history()
                    .timeOf(view.revision())
                    .map(time -> number + " (" + Times.format(time) + ")")
                    .orElse(number);
        } catch (NotAppliedException unavailable) {
            return number; // The revision has left the history, or the server runs a release without times.
        }
    }
}
