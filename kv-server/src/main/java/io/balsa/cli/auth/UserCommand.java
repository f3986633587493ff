package io.balsa.cli.auth;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.client.BalsaClient;
import io.balsa.client.User;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa user}: whom the servers know. */
@Command(
        name = "user",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Show, set or delete users.",
            "A user is known by a token, see 'balsa token', or by a client certificate for its name."
        },
        subcommands = {UserCommand.ListUsers.class, UserCommand.SetUser.class, UserCommand.DeleteUser.class},
        footerHeading = "%nExample:%n",
        footer = {"  balsa user set app --role app", "  balsa user list", "  balsa user delete app"})
public final class UserCommand {
    private UserCommand() {}

    /** What two of them have in common. */
    abstract static class Users extends ClientCommand {
        final void print(List<User> users) throws IOException {
            if (json()) {
                for (User user : users) {
                    Json.line(line().getOut(), json -> {
                        json.writeStringField("name", user.name());
                        Json.strings(json, "roles", user.roles());
                        Json.strings(json, "tokens", user.tokens());
                    });
                }
                return;
            }
            Table table = new Table("USER", "ROLES", "TOKENS");
            for (User user : users) {
                table.row(user.name(), joined(user.roles()), joined(user.tokens()));
            }
            table.print(line().getOut());
        }

        private static String joined(List<String> words) {
            return words.isEmpty() ? "-" : String.join(",", words);
        }
    }

    /** {@code balsa user list}. */
    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = {
                "Show all users, with their roles and the ids of their tokens. With --output json, one document a line."
            },
            footerHeading = "%nExample:%n",
            footer = "  balsa user list")
    static final class ListUsers extends Users {
        @Override
        protected int call(BalsaClient client) throws IOException {
            print(client.access().users());
            return ExitCodes.OK;
        }
    }

    /** {@code balsa user set}. */
    @Command(
            name = "set",
            mixinStandardHelpOptions = true,
            description = "Make a user, or replace its roles. Its tokens stay.",
            footerHeading = "%nExample:%n",
            footer = {"  balsa user set app --role app", "  balsa user set ann@example.org --role app --role auditor"})
    static final class SetUser extends Users {
        @Parameters(paramLabel = "USER", description = "Its name: letters, digits and . _ - @")
        private String name = "";

        @Option(
                names = "--role",
                required = true,
                paramLabel = "ROLE",
                description = "What it may do; may be repeated.")
        private List<String> roles = List.of();

        @Override
        protected int call(BalsaClient client) throws IOException {
            print(List.of(client.access().putUser(name, roles)));
            return ExitCodes.OK;
        }
    }

    /** {@code balsa user delete}. */
    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = "Delete a user with all its tokens.",
            footerHeading = "%nExample:%n",
            footer = "  balsa user delete app")
    static final class DeleteUser extends ClientCommand {
        @Parameters(paramLabel = "USER", description = "Its name.")
        private String name = "";

        @Override
        protected int call(BalsaClient client) throws IOException {
            return deleted(client.access().deleteUser(name), "user", name);
        }
    }
}
