package io.balsa.cli.plan;

import io.balsa.cli.support.Confirmation;
import io.balsa.cli.support.StandardStreams;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which the user reviews and confirms a plan. Filled by picocli. */
public final class PlanOptions {
    @Option(
            names = "--yes",
            description =
                    "Do not ask for confirmation, and print values only with --values. Required without a terminal.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Show the changes without applying them.")
    private boolean dryRun;

    @Mixin
    private final ValueOptions values = new ValueOptions();

    public boolean isDryRun() {
        return dryRun;
    }

    public DifferencePrinter printer(PrintWriter out, boolean json, StandardStreams streams) {
        // A CI job can have a terminal, whose output is a log.
        return values.printer(out, json, !yes && streams.isTerminal());
    }

    public ValueOptions values() {
        return values;
    }

    public boolean isConfirmedInAdvance() {
        return yes;
    }

    /** Throws {@link IllegalArgumentException} if a confirmation is needed, but cannot be requested. */
    public void validate(StandardStreams streams) {
        if (!yes && !dryRun && !streams.isTerminal()) {
            throw new IllegalArgumentException("there is no terminal to ask for confirmation; use --dry-run to show the"
                    + " changes, or --yes to apply them");
        }
    }

    /** Returns whether the user agrees, on the terminal or with {@code --yes}. */
    public boolean confirm(String question, StandardStreams streams, PrintWriter err) throws IOException {
        return yes || Confirmation.ask(question, streams, err);
    }
}
