package io.balsa.cli.support;

import io.balsa.client.BalsaClient;
import java.io.IOException;

/** The base class of commands that open a client, send a request and print the result. */
public abstract class ClientCommand extends ClusterCommand {

    /** Runs the command and returns its exit code. */
    protected abstract int call(BalsaClient client) throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        try (BalsaClient client = options.open()) {
            return call(client);
        }
    }

    /** Prints the result of deleting one named object, and returns the exit code. */
    protected final int deleted(boolean existed, String what, String name) throws IOException {
        if (options.json()) {
            Json.line(out(), json -> json.writeNumberProperty("deleted", existed ? 1 : 0));
        } else if (existed) {
            out().println("deleted");
        } else {
            report("no such " + what + ": " + name);
        }
        return existed ? ExitCodes.OK : ExitCodes.NOT_FOUND;
    }
}
