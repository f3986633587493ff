package io.balsa;

import static io.balsa.ServerLog.LOG;

import io.balsa.api.Tokens;
import io.balsa.cli.TextFile;
import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.CommandCodec;
import io.balsa.kv.Credential;
import io.balsa.kv.Outcome;
import io.balsa.kv.Role;
import io.balsa.node.Node;
import io.balsa.node.WriteResult;
import io.balsa.tls.PrivateFile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Sees to it that there is an operator. Access to a new cluster is limited once, if that is asked for. Each server that leads it meanwhile
 * has a token of its own for him, and the state takes the first; only that one is printed, once the state has it. A token that was given to
 * a server is the operator's whenever that server leads.
 */
final class OperatorToken {
    /** Between two looks. */
    static final int INTERVAL_MILLIS = 200;

    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int FILE_BYTES_MAX = 4_096;
    /** Shorter ones can be guessed. */
    private static final int CHARS_MIN = 32;

    private final Node node;
    private final PrintStream console;
    private final String token;
    private final boolean isGiven;
    private final boolean limits;
    private boolean asks;
    private boolean over;

    /**
     * Has nothing done yet.
     *
     * @param access names a file with the token, or else one is drawn
     * @throws IOException when the file cannot be used; the message says why
     */
    OperatorToken(Node node, PrintStream console, ServerConfig.Access access) throws IOException {
        Path file = access.operatorToken();
        this.node = node;
        this.console = console;
        this.isGiven = file != null;
        this.token = file == null ? Tokens.draw() : read(file);
        this.limits = access.limited();
    }

    static String read(Path file) throws IOException {
        PrivateFile.check(file, "token");
        byte[] bytes;
        try (var in = Files.newInputStream(file)) {
            bytes = in.readNBytes(FILE_BYTES_MAX + 1);
        }
        String token;
        try {
            token = TextFile.decode(bytes, file.toString()).strip();
        } catch (IllegalArgumentException noText) {
            throw new IOException(noText.getMessage(), noText);
        }
        if (!token.matches("[\\x21-\\x7e]{" + CHARS_MIN + "," + FILE_BYTES_MAX + "}")) {
            throw new IOException(
                    file + " holds no token: that is one word of ASCII with at least " + CHARS_MIN + " characters");
        }
        return token;
    }

    /** Does what is to be done next, if anything. */
    synchronized void proceed() {
        if (over) {
            return;
        }
        Access access = node.access();
        Credential credential = Tokens.credential(token);
        boolean isNew =
                access.users().isEmpty(); // Else it was limited before; it may have been opened since, and stays so.
        if (access.userOf(credential) != null) {
            if (!isGiven) {
                over = true;
                console.println("Access is limited. This is the operator's token; it is shown once:");
                console.println(token);
            }
        } else if (isNew && limits) {
            ask(new AccessCommand.Switch(true, credential));
        } else if (!isNew && isGiven) {
            ask(new AccessCommand.PutToken(credential, Role.OPERATOR));
        } else {
            over = !isGiven;
        }
    }

    private void ask(AccessCommand command) {
        if (!asks && node.status().isLeader()) {
            asks = true;
            Command own = new Command.By(Credential.SERVER, command);
            node.write(CommandCodec.encode(own), TIMEOUT_MILLIS, this::answered);
        }
    }

    private synchronized void answered(WriteResult result) {
        asks = false;
        if (result instanceof WriteResult.Applied applied
                && applied.outcome() instanceof Outcome.AccessChanged changed
                && changed.result() == Outcome.AccessChanged.Result.FULL) {
            over = true;
            LOG.warn("the operator has too many tokens for one more, that of --operator-token; delete some first");
        }
    }
}
