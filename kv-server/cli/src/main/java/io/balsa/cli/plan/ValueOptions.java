package io.balsa.cli.plan;

import java.io.PrintWriter;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** Decides whether a diff shows values, which may be secrets that a log must not get. Filled by picocli. */
public final class ValueOptions {
    @Option(
            names = "--values",
            description = "Print the values of the changed keys. This is the default on a terminal, except with --yes.")
    private boolean values;

    @Option(names = "--keys-only", description = "Print the changed keys without their values, even with --values.")
    private boolean keysOnly;

    /** Returns a printer, which shows values by default only if {@code isAttended}: a person reads the output. */
    public DifferencePrinter printer(PrintWriter out, boolean json, boolean isAttended) {
        return new DifferencePrinter(out, json, keysOnly || !(values || isAttended));
    }

    /** Names the option for values, if the printer omits them although the user has not asked for that. */
    public void explain(DifferencePrinter printer, Consumer<String> report) {
        if (printer.keysOnly() && !keysOnly) {
            report.accept("the values are omitted, because they may be secrets; use --values to print them");
        }
    }
}
