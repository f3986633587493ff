package io.balsa.cli.auth;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.client.AccessStatus;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.NewToken;
import io.balsa.report.health.Finding;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import tools.jackson.core.JsonGenerator;

/** {@code balsa access}: shows, enables or disables authentication. */
@Command(
        name = "access",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Enable or disable authentication. While it is disabled, a server gives full access to clients on"
                + " loopback, and rejects others unless it has --allow-unauthenticated.",
        subcommands = {AccessCommand.On.class, AccessCommand.Off.class, AccessCommand.Status.class},
        footerHeading = "%nExample: give the user app access to keys with the prefix app/%n",
        footer = {
            "  balsa role set app --grant read,write,watch:app/",
            "  balsa user set app --role app",
            "  balsa token new app --write app.token",
            "  balsa access on --write operator.token",
            "  balsa get app/greeting --token-file app.token"
        })
public final class AccessCommand {
    private AccessCommand() {}

    @Command(
            name = "on",
            mixinStandardHelpOptions = true,
            description = {
                "Enable authentication and print a token for the user 'operator', which has all permissions.",
                "The token is shown only once. No token is created if authentication is already enabled."
            },
            footerHeading = "%nExample:%n",
            footer = {
                "  balsa access on --write operator.token",
                "  export BALSA_TOKEN_FILE=$PWD/operator.token",
                "  balsa access status"
            })
    static final class On extends TokenIssuingCommand {
        @Override
        @Nullable
        NewToken create(BalsaClient client) throws IOException {
            NewToken token = client.access().enable().orElse(null);
            if (token == null && options.json()) {
                Json.line(out(), json -> json.writeBooleanProperty("enabled", true));
            } else if (token == null) {
                report("authentication is already on; to create an operator token, run 'balsa token new operator'");
            }
            return token;
        }

        /**
         * Disables authentication again because the new operator token could not be printed or saved. Without that
         * token, no client could disable it later.
         */
        @Override
        void undoCreation(BalsaClient client, NewToken lost) {
            try (BalsaClient operator = options.builder().token(lost.secret()).build()) {
                operator.access().disable();
            }
        }

        @Override
        void delivered(NewToken token) {
            try (BalsaClient operator = options.builder().token(token.secret()).build()) {
                operator.cluster().findings().stream()
                        .filter(found -> found.name().equals(Finding.RAFT_OPEN))
                        .forEach(found -> report(ExitCodes.oneLine(
                                "warning: " + found.location() + ": " + found.problem() + ". " + found.remedy())));
            } catch (BalsaException failure) {
                report("authentication is on, but the Raft ports were not checked: "
                        + ExitCodes.oneLine(failure.getMessage()));
            }
        }

        @Override
        void describe(JsonGenerator json, NewToken token) {
            json.writeBooleanProperty("enabled", true);
            json.writeStringProperty("user", token.user());
        }
    }

    @Command(
            name = "off",
            mixinStandardHelpOptions = true,
            description =
                    "Disable authentication, even on servers started with --auth. Roles, users and tokens are kept."
                            + " Servers without --allow-unauthenticated then reject clients on other machines.",
            footerHeading = "%nExample:%n",
            footer = "  balsa access off --token-file operator.token")
    static final class Off extends ClientCommand {
        @Override
        protected int call(BalsaClient client) throws IOException {
            client.access().disable();
            print("authentication is off", json -> json.writeBooleanProperty("enabled", false));
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description = "Show whether authentication is enabled, and your user and roles.",
            footerHeading = "%nExample:%n",
            footer = "  balsa access status --token-file app.token")
    static final class Status extends ClientCommand {
        @Override
        protected int call(BalsaClient client) throws IOException {
            AccessStatus status = client.access().whoAmI();
            print(text(status), json -> {
                json.writeBooleanProperty("enabled", status.enabled());
                json.writeStringProperty("user", status.user());
                Json.strings(json, "roles", status.roles());
            });
            return ExitCodes.OK;
        }

        private static String text(AccessStatus status) {
            String who = status.user() == null
                    ? "you are not authenticated"
                    : "you are " + status.user() + ", with "
                            + (status.roles().isEmpty()
                                    ? "no role"
                                    : (status.roles().size() == 1 ? "the role " : "the roles ")
                                            + String.join(", ", status.roles()));
            return Table.cell("authentication is " + (status.enabled() ? "on" : "off") + "; " + who, Integer.MAX_VALUE);
        }
    }
}
