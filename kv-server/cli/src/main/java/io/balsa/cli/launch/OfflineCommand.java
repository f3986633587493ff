package io.balsa.cli.launch;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The base class of commands that work on a data directory without a running server. */
abstract class OfflineCommand implements Callable<Integer> {
    private static final int EXIT_UNUSABLE = 4;

    @Spec
    @SuppressWarnings("NullAway.Init") // Set by picocli.
    CommandSpec spec;

    final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Prints a failure after {@code prefix}, and returns the exit code. */
    final int unusable(String prefix, Exception failure) {
        err().println("balsa: " + prefix + SingleNodeCluster.describe(failure));
        return EXIT_UNUSABLE;
    }
}
