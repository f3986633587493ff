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

/** {@code balsa user}: manages users. */
@Command(
        name = "user",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "List, set or delete users.",
            "A user authenticates with a token (see 'balsa token') or"
                    + " with a client certificate issued for the user name."
        },
        subcommands = {UserCommand.ListUsers.class, UserCommand.SetUser.class, UserCommand.DeleteUser.class},
        footerHeading = "%nExample:%n",
        footer = {"  balsa user set app --role app", "  balsa user list", "  balsa user delete app"})
public final class UserCommand {
    private UserCommand() {}

    /** The output shared by {@code list} and {@code set}. */
    abstract static class Users extends ClientCommand {
        final void print(List<User> users) throws IOException {
            if (options.json()) {
                for (User user : users) {
                    Json.line(out(), json -> {
                        json.writeStringProperty("name", user.name());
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
            table.print(out());
        }

        private static String joined(List<String> words) {
            return words.isEmpty() ? "-" : String.join(",", words);
        }
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = {
                "List all users with their roles and token ids. With --output json, prints one JSON object per line."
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

    @Command(
            name = "set",
            mixinStandardHelpOptions = true,
            description = "Create a user, or replace the roles of an existing user. Existing tokens remain valid.",
            footerHeading = "%nExample:%n",
            footer = {"  balsa user set app --role app", "  balsa user set ann@example.org --role app --role auditor"})
    static final class SetUser extends Users {
        @Parameters(
                paramLabel = "USER",
                description = "User name, consisting of letters, digits, inner spaces and the characters . _ - @ :")
        private String name = "";

        @Option(
                names = "--role",
                required = true,
                paramLabel = "ROLE",
                description = "Role to assign to the user. This option can be repeated.")
        private List<String> roles = List.of();

        @Override
        protected int call(BalsaClient client) throws IOException {
            print(List.of(client.access().putUser(name, roles)));
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = "Delete a user and revoke all of its tokens.",
            footerHeading = "%nExample:%n",
            footer = "  balsa user delete app")
    static final class DeleteUser extends ClientCommand {
        @Parameters(paramLabel = "USER", description = "User name.")
        private String name = "";

        @Override
        protected int call(BalsaClient client) throws IOException {
            return deleted(client.access().deleteUser(name), "user", name);
        }
    }
}
