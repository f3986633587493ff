package io.balsa.cli.auth;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.DurationConverter;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.client.BalsaClient;
import io.balsa.client.NewToken;
import io.balsa.client.TokenInfo;
import io.balsa.client.User;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JsonGenerator;

/** {@code balsa token}: manages authentication tokens. */
@Command(
        name = "token",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Create, list or revoke tokens. Pass a token to any command with --token-file.",
        subcommands = {TokenCommand.New.class, TokenCommand.ListTokens.class, TokenCommand.Delete.class},
        footerHeading = "%nExample: rotate a token without downtime%n",
        footer = {
            "  balsa token list app            # find the id of the old token",
            "  balsa token new app --write new.token",
            "  mv new.token app.token          # Java clients reload it within seconds",
            "  balsa token delete 3f2a90c1b2d4e5f6"
        })
public final class TokenCommand {
    private TokenCommand() {}

    @Command(
            name = "new",
            mixinStandardHelpOptions = true,
            description = "Create a token for a user and print it. The token is shown only once.",
            footerHeading = "%nExample:%n",
            footer = {"  balsa token new app --write app.token", "  (umask 077 && balsa token new app > app.token)"})
    static final class New extends TokenIssuingCommand {
        @Parameters(paramLabel = "USER", description = "User to create the token for.")
        private String user = "";

        @Option(names = "--label", paramLabel = "TEXT", description = "Description of the token, up to 64 bytes.")
        private String label = "";

        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                description = "Lifetime of the token, such as 12h or 90d, up to 365d. Default: no expiry")
        private @Nullable Duration ttl;

        @Override
        NewToken create(BalsaClient client) {
            return client.access().newToken(user, label, ttl);
        }

        @Override
        void undoCreation(BalsaClient client, NewToken lost) {
            client.access().deleteToken(String.valueOf(lost.id()));
        }

        @Override
        void describe(JsonGenerator json, NewToken token) {
            json.writeStringProperty("user", token.user());
            json.writeStringProperty("id", token.id());
        }
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "List tokens with their labels, creation times and expiry times."
                    + " With --output json, prints one JSON object per line.",
            footerHeading = "%nExample:%n",
            footer = "  balsa token list operator")
    static final class ListTokens extends ClientCommand {
        @Parameters(paramLabel = "USER", arity = "0..1", description = "List only the tokens of this user.")
        private @Nullable String only;

        @Override
        protected int call(BalsaClient client) throws IOException {
            List<String> users = only != null
                    ? List.of(only)
                    : client.access().users().stream()
                            .filter(user -> !user.tokens().isEmpty())
                            .map(User::name)
                            .toList();
            Table table = new Table("ID", "USER", "LABEL", "CREATED", "EXPIRES");
            for (String user : users) {
                for (TokenInfo token : client.access().tokens(user)) {
                    if (options.json()) {
                        Json.line(out(), json -> describe(json, user, token));
                    } else {
                        table.row(
                                token.id(),
                                user,
                                token.label().isEmpty() ? "-" : token.label(),
                                date(token.created(), "unknown"),
                                date(token.expires(), "never"));
                    }
                }
            }
            if (!options.json()) {
                table.print(out());
            }
            return ExitCodes.OK;
        }

        private static void describe(JsonGenerator json, String user, TokenInfo token) {
            json.writeStringProperty("id", token.id());
            json.writeStringProperty("user", user);
            json.writeStringProperty("label", token.label());
            json.writeStringProperty("created", Objects.toString(token.created(), null));
            json.writeStringProperty("expires", Objects.toString(token.expires(), null));
        }

        private static String date(@Nullable Instant time, String absent) {
            return time == null ? absent : time.truncatedTo(ChronoUnit.SECONDS).toString();
        }
    }

    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = "Revoke a token.",
            footerHeading = "%nExample:%n",
            footer = "  balsa token delete 3f2a90c1b2d4e5f6")
    static final class Delete extends ClientCommand {
        @Parameters(
                paramLabel = "ID",
                description = "Token id, as shown by 'balsa token list'. Do not pass the token itself.")
        private String id = "";

        @Override
        protected int call(BalsaClient client) throws IOException {
            return deleted(client.access().deleteToken(id), "token", id);
        }
    }
}
