package io.balsa.cli.auth;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Table;
import io.balsa.client.BalsaClient;
import io.balsa.client.NewToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.core.JsonGenerator;

/**
 * The base class of commands that create a token and print or save it, since the servers return it only once. If the
 * token cannot be printed or saved, its creation is undone.
 */
abstract class TokenIssuingCommand extends ClientCommand {
    @Option(
            names = "--write",
            paramLabel = "FILE",
            description = "Write the token to this new file, which only its owner can read, instead of printing it.")
    private @Nullable String file;

    /** Creates the token. Returns null, after informing the user, if no token is needed. */
    abstract @Nullable NewToken create(BalsaClient client) throws IOException;

    /** Undoes the creation of a token that could not be printed or saved. */
    abstract void undoCreation(BalsaClient client, NewToken lost);

    /** Called once the token has been printed or saved. */
    void delivered(NewToken token) {}

    /** Writes the JSON fields other than the token itself. */
    abstract void describe(JsonGenerator json, NewToken token);

    @Override
    protected final int call(BalsaClient client) throws IOException {
        String name = "-".equals(file) ? null : file;
        // Create the file first, so that a bad file name fails before a token exists.
        try (SecretFile written = name == null ? null : new SecretFile(name)) {
            NewToken token = create(client);
            if (token != null) {
                deliver(client, token, written);
                delivered(token);
            }
        }
        return ExitCodes.OK;
    }

    private void deliver(BalsaClient client, NewToken token, @Nullable SecretFile written) throws IOException {
        try {
            if (written == null) {
                print(token);
                return;
            }
            written.write(token.secret());
        } catch (IOException lost) {
            undoCreation(client, token);
            throw new IOException("the token could not be written, so nothing has changed: " + lost.getMessage(), lost);
        }
        print("the " + token + " was written to " + Table.cell(written.toString(), Integer.MAX_VALUE), json -> {
            describe(json, token);
            json.writeStringProperty("file", written.toString());
        });
    }

    private void print(NewToken token) throws IOException {
        print(token.secret(), json -> {
            describe(json, token);
            json.writeStringProperty("token", token.secret());
        });
        if (out().checkError()) {
            throw new IOException("cannot write to standard output");
        }
        if (!options.json() && isTerminal()) {
            out().println("Save this " + token + " now. It will not be shown again.");
        }
    }

    /** Returns whether standard output is a terminal. Scripts must get nothing but the token. */
    private static boolean isTerminal() {
        try {
            Path to = Files.readSymbolicLink(Path.of("/proc/self/fd/1"));
            return to.startsWith("/dev/pts") || to.toString().startsWith("/dev/tty");
        } catch (IOException noSuchSystem) {
            return false;
        }
    }
}
