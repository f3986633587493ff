package io.balsa.cli.auth;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClusterRight;
import io.balsa.client.Right;
import io.balsa.client.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code balsa role}: manages roles and their permissions. */
@Command(
        name = "role",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "List, set or delete roles. A role is a named set of permissions.",
        subcommands = {RoleCommand.ListRoles.class, RoleCommand.SetRole.class, RoleCommand.DeleteRole.class},
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa role set app --grant read,write:app/ --grant lock:jobs/ --cluster view",
            "  balsa role list",
            "  balsa role delete app"
        })
public final class RoleCommand {
    private RoleCommand() {}

    /** The output shared by {@code list} and {@code set}. */
    abstract static class Roles extends ClientCommand {
        final void print(List<Role> roles) throws IOException {
            if (options.json()) {
                for (Role role : roles) {
                    Json.line(out(), json -> Json.role(json, role));
                }
                return;
            }
            Table table = new Table("ROLE", "CLUSTER", "RIGHTS", "PREFIX");
            for (Role role : roles) {
                String cluster = role.cluster() == ClusterRight.NONE ? "-" : Json.word(role.cluster());
                for (Role.Grant grant : role.grants()) {
                    String rights = grant.rights().stream().map(Json::word).collect(Collectors.joining(","));
                    table.row(
                            role.name(),
                            cluster,
                            rights,
                            grant.key()
                                    .map(key -> key + " (only this key)")
                                    .orElse(grant.prefix().isEmpty() ? "(all)" : grant.prefix()));
                }
                if (role.grants().isEmpty()) {
                    table.row(role.name(), cluster, "-", "-");
                }
            }
            table.print(out());
        }
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description =
                    "List all roles, with one row per prefix. With --output json, prints one JSON object per line.",
            footerHeading = "%nExample:%n",
            footer = "  balsa role list")
    static final class ListRoles extends Roles {
        @Override
        protected int call(BalsaClient client) throws IOException {
            print(client.access().roles());
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "set",
            mixinStandardHelpOptions = true,
            description = "Create a role, or replace all permissions of an existing role.",
            footerHeading = "%nExample:%n",
            footer = {
                "  balsa role set app --grant read,write:app/ --grant lock:jobs/ --cluster view",
                "  balsa role set auditor --grant read,watch:      # every key"
            })
    static final class SetRole extends Roles {
        @Parameters(
                paramLabel = "ROLE",
                description = "Role name, consisting of letters, digits, inner spaces and the characters . _ - @ :")
        private String name = "";

        @Option(
                names = "--grant",
                paramLabel = "RIGHTS:PREFIX",
                converter = GrantConverter.class,
                description = {
                    "Grant comma-separated permissions on PREFIX: read, write and"
                            + " watch apply to keys, and lock applies to lock names.",
                    "This option can be repeated."
                })
        private List<Role.Grant> grants = List.of();

        @Option(
                names = "--grant-key",
                paramLabel = "RIGHTS:KEY",
                converter = GrantConverter.class,
                description = "Like --grant, but for exactly one key or lock name.")
        private List<Role.Grant> keyGrants = List.of();

        @Option(
                names = "--cluster",
                paramLabel = "view|backup|operate",
                description = {
                    "Cluster permission. 'view' allows reading status, metrics, members"
                            + " and elections. 'backup' also allows downloading backups.",
                    "'operate' also allows changing members, leadership, roles and users."
                })
        private ClusterRight cluster = ClusterRight.NONE;

        @Override
        protected int call(BalsaClient client) throws IOException {
            List<Role.Grant> all = new ArrayList<>(grants);
            keyGrants.forEach(grant -> all.add(Role.Grant.ofKey(grant.prefix(), grant.rights())));
            if (all.isEmpty() && cluster == ClusterRight.NONE) {
                throw new IllegalArgumentException("a role needs --grant or --cluster");
            }
            print(List.of(client.access().putRole(new Role(name, all, cluster))));
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = "Delete a role. The role must not be assigned to any user.",
            footerHeading = "%nExample:%n",
            footer = "  balsa role delete app")
    static final class DeleteRole extends ClientCommand {
        @Parameters(paramLabel = "ROLE", description = "Role name.")
        private String name = "";

        @Override
        protected int call(BalsaClient client) throws IOException {
            return deleted(client.access().deleteRole(name), "role", name);
        }
    }

    /** Parses a grant such as {@code read,write:app/}. */
    static final class GrantConverter implements ITypeConverter<Role.Grant> {
        @Override
        public Role.Grant convert(String text) {
            int colon = text.indexOf(':');
            if (colon < 0) {
                throw new TypeConversionException("expected a grant such as read,write:app/, not '" + text + "'");
            }
            Set<Right> rights = EnumSet.noneOf(Right.class);
            for (String word : text.substring(0, colon).split(",", -1)) {
                rights.add(right(word));
            }
            return new Role.Grant(text.substring(colon + 1), rights);
        }

        private static Right right(String word) {
            for (Right right : Right.values()) {
                if (Json.word(right).equals(word.toLowerCase(Locale.ROOT))) {
                    return right;
                }
            }
            throw new TypeConversionException("a permission must be read, write, lock or watch, not '" + word + "'");
        }
    }
}
