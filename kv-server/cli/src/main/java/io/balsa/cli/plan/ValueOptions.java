package io.balsa.cli.plan;

import io.balsa.cli.support.StandardStreams;
import java.io.PrintWriter;
import picocli.CommandLine.Option;

/** Decides whether a diff shows values, which may be secrets that a log must not get. Filled by picocli. */
public final class ValueOptions {
    @Option(
            names = "--values",
            description = "Print the values of the changed keys. This is the default on a terminal.")
    private boolean values;

    @Option(names = "--keys-only", description = "Print the changed keys without their values, even with --values.")
    private boolean keysOnly;

    public DifferencePrinter printer(PrintWriter out, boolean json, StandardStreams streams) {
        return new DifferencePrinter(out, json, keysOnly || !(values || streams.isTerminal()));
    }
}
