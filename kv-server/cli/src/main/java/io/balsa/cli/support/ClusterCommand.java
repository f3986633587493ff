package io.balsa.cli.support;

import io.balsa.base.json.JsonLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The base class of commands that connect to a cluster. It provides their shared options and their output. */
public abstract class ClusterCommand implements Callable<Integer> {
    @Mixin
    protected final ClientOptions options = new ClientOptions();

    @Spec
    private @Nullable CommandSpec spec;

    protected final CommandLine line() {
        return Objects.requireNonNull(spec).commandLine();
    }

    protected final PrintWriter out() {
        return line().getOut();
    }

    protected final PrintWriter err() {
        return line().getErr();
    }

    /** Prints a result in the selected output format. */
    protected final void print(String text, JsonLine.Members members) throws IOException {
        if (options.json()) {
            Json.line(out(), members);
        } else {
            out().println(text);
        }
    }

    /** Prints an error or a note as one line on standard error. */
    protected final void report(String message) {
        err().println("balsa: " + ExitCodes.oneLine(message));
    }
}
