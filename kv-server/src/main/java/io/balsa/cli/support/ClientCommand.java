package io.balsa.cli.support;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The base class of commands that open a client, send a request and print the result. */
public abstract class ClientCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    /** Runs the command and returns its exit code. */
    protected abstract int call(BalsaClient client) throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        try (BalsaClient client = options.open()) {
            return call(client);
        }
    }

    protected final CommandLine line() {
        return Objects.requireNonNull(spec).commandLine();
    }

    protected final ClientOptions clientOptions() {
        return options;
    }

    protected final boolean json() {
        return options.json();
    }

    /** Returns a builder with the command's connection options, for creating an additional client. */
    protected final ClientBuilder client() {
        return options.builder();
    }

    protected final void print(String text, Json.Members members) throws IOException {
        PrintWriter out = line().getOut();
        if (options.json()) {
            Json.line(out, members);
        } else {
            out.println(text);
        }
    }

    /** Prints the result of deleting one named object, and returns the exit code. */
    protected final int deleted(boolean existed, String what, String name) throws IOException {
        if (json()) {
            Json.line(line().getOut(), json -> json.writeNumberField("deleted", existed ? 1 : 0));
        } else if (existed) {
            line().getOut().println("deleted");
        } else {
            line().getErr().println("balsa: no such " + what + ": " + ExitCodes.oneLine(name));
        }
        return existed ? ExitCodes.OK : ExitCodes.NOT_FOUND;
    }
}
