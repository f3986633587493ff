package io.balsa.cli.lease;

import io.balsa.cli.plan.Values;
import io.balsa.cli.supervisor.Messages;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.DurationConverter;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.LeaseIdConverter;
import io.balsa.cli.support.Table;
import io.balsa.client.BalsaClient;
import io.balsa.client.Lease;
import io.balsa.client.LeaseInfo;
import io.balsa.client.LeasePage;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JsonGenerator;

/** {@code balsa lease}: manages leases. */
@Command(
        name = "lease",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Create, inspect, list, renew or revoke leases. A key written"
                    + " with --lease is deleted when the lease expires.",
            "Exits with 1 if the lease has expired or does not exist."
        },
        subcommands = {
            LeaseCommand.Grant.class,
            LeaseCommand.Get.class,
            LeaseCommand.ListLeases.class,
            LeaseCommand.KeepAlive.class,
            LeaseCommand.Revoke.class
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  lease=$(balsa lease grant 30s)",
            "  balsa put workers/7 10.0.0.7:8080 --lease $lease",
            "  balsa lease keepalive $lease",
            "  balsa lease revoke $lease"
        })
public final class LeaseCommand {
    private LeaseCommand() {}

    @Command(
            name = "grant",
            mixinStandardHelpOptions = true,
            description = "Create a lease and print its id. The lease expires after its TTL unless it is renewed.")
    static final class Grant extends ClientCommand {
        @Parameters(
                paramLabel = "TTL",
                converter = DurationConverter.class,
                description = "Time to live between 1s and 365d, such as 30s, 15m or 24h.")
        private Duration ttl = Duration.ZERO;

        @Override
        protected int call(BalsaClient client) throws IOException {
            long lease = client.lease(ttl).id(); // Not closed, because that would revoke it.
            print(Long.toString(lease), json -> {
                json.writeNumberProperty("lease", lease);
                json.writeNumberProperty("ttlMillis", ttl.toMillis());
            });
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "get",
            mixinStandardHelpOptions = true,
            description = "Show the remaining time of a lease and the number of attached keys.")
    static final class Get extends ClientCommand {
        @Parameters(paramLabel = "ID", converter = LeaseIdConverter.class, description = "Lease id.")
        private long lease;

        @Override
        protected int call(BalsaClient client) throws IOException {
            LeaseInfo info = client.leaseInfo(lease);
            print(
                    "expires in " + remaining(info.remaining(), info.ttl()) + " (TTL " + seconds(info.ttl())
                            + "), with " + Values.count(info.keys(), "key"),
                    json -> describe(json, info));
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = {
                "List leases, including those of lock holders, lock waiters and keys with a TTL.",
                "Only operators see other users' leases. With --output json, prints one JSON object per line."
            })
    static final class ListLeases extends ClientCommand {
        /** Fixed widths, so that each page can be printed as it arrives. */
        private static final String ROW = "%-16s  %-9s  %-9s  %-5s  %-12s  %s%n";

        @Option(names = "--hex", description = "Print the ids in the table in hexadecimal, as etcdctl needs them.")
        private boolean hex;

        @Override
        protected int call(BalsaClient client) throws IOException {
            String cursor = null;
            do {
                LeasePage page = client.listLeases(cursor);
                if (cursor == null && !options.json()) {
                    out().printf(ROW, "ID", "TTL", "REMAINING", "KEYS", "OWNER", "LOCK");
                }
                for (LeasePage.Item item : page.items()) {
                    printItem(item);
                }
                cursor = page.cursor();
            } while (cursor != null && !out().checkError());
            return ExitCodes.OK;
        }

        private void printItem(LeasePage.Item item) throws IOException {
            LeaseInfo lease = item.lease();
            if (options.json()) {
                Json.line(out(), json -> {
                    describe(json, lease);
                    json.writeStringProperty("owner", item.owner());
                    json.writeStringProperty("lock", item.lock());
                    json.writeBooleanProperty("waiting", item.waiting());
                });
            } else {
                out().printf(
                                ROW,
                                hex ? hex(lease.id()) : lease.id(),
                                seconds(lease.ttl()),
                                seconds(lease.remaining()),
                                lease.keys(),
                                cell(item.owner()),
                                cell(item.lock()) + (item.waiting() ? " (waiting)" : ""));
            }
        }

        private static String cell(@Nullable String text) {
            return text == null ? "-" : Table.cell(text, Integer.MAX_VALUE);
        }
    }

    @Command(
            name = "keepalive",
            mixinStandardHelpOptions = true,
            description = {
                "Renew a lease until interrupted with Ctrl-C. The lease then expires after its TTL.",
                "If a server fails, renewal continues on another server. Exits with 1 if the lease is lost."
            })
    static final class KeepAlive extends NativeLeaseCommand {
        @Option(names = "--once", description = "Renew the lease once and exit.")
        private boolean once;

        KeepAlive() {
            super("keep-alive");
        }

        @Override
        int call(BalsaClient client, long id) throws IOException, InterruptedException {
            Lease lease = client.keepAlive(id); // Not closed, because that would revoke it.
            print(
                    "lease " + id + (once ? " was renewed" : " will be renewed until you press Ctrl-C"),
                    json -> json.writeNumberProperty("lease", id));
            if (once) {
                return ExitCodes.OK;
            }
            Messages.silenceLosses();
            try {
                String why = lease.lost().get();
                report("lease " + id + " is lost: " + why);
            } catch (ExecutionException impossible) {
                throw new IllegalStateException(impossible);
            }
            return ExitCodes.NOT_FOUND;
        }
    }

    @Command(
            name = "revoke",
            mixinStandardHelpOptions = true,
            description = {
                "Revoke a lease and delete its keys.",
                "If it holds a lock, the next holder starts while the old one may still be running. To move a leader safely, use 'balsa step-down'."
            })
    static final class Revoke extends NativeLeaseCommand {
        Revoke() {
            super("revoke");
        }

        @Override
        int call(BalsaClient client, long lease) throws IOException {
            long deleted = client.endLease(lease);
            print("revoked the lease and deleted " + Values.count(deleted, "key"), json -> {
                json.writeNumberProperty("lease", lease);
                json.writeNumberProperty("deleted", deleted);
            });
            return ExitCodes.OK;
        }
    }

    private static void describe(JsonGenerator json, LeaseInfo info) {
        json.writeNumberProperty("lease", info.id());
        json.writeNumberProperty("ttlMillis", info.ttl().toMillis());
        json.writeNumberProperty("remainingMillis", info.remaining().toMillis());
        json.writeNumberProperty("keys", info.keys());
    }

    static String hex(long id) {
        return HexFormat.of().toHexDigits(id);
    }

    public static String seconds(Duration time) {
        return (time.toMillis() + 999) / 1_000 + "s";
    }

    /** Formats a remaining time. It is capped, because the servers' lease clock advances in steps and can exceed the TTL. */
    public static String remaining(Duration remaining, Duration ttl) {
        return seconds(remaining.compareTo(ttl) > 0 ? ttl : remaining);
    }
}
