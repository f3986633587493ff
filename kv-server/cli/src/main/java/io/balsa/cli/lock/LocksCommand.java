package io.balsa.cli.lock;

import io.balsa.base.json.JsonObject;
import io.balsa.cli.cluster.LockHistoryQuery;
import io.balsa.cli.lease.LeaseCommand;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.cli.support.Times;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.Consistency;
import io.balsa.client.Holder;
import io.balsa.client.ListQuery;
import io.balsa.client.LockInfo;
import io.balsa.client.LockPage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JsonGenerator;

/** {@code balsa locks}. */
@Command(
        name = "locks",
        mixinStandardHelpOptions = true,
        description = {
            "Show the holder and the waiters of a lock or election, or list all of them.",
            "Exits with 1 if the named one has no holder. With --output json, prints one JSON object per lock."
                    + " A fencing token is also the ID of its lease. Locks of the etcd port are keys, and are not shown."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa locks",
            "  balsa locks scheduler",
            "  balsa locks scheduler --history",
            "  balsa locks --prefix partitions/orders/ --history --until 14:05",
            "  balsa locks scheduler -o json | jq -r .value"
        })
public final class LocksCommand extends ClientCommand {
    private static final int LISTED_VALUE_CHARS_MAX = 80;
    private static final int HISTORY_LIMIT_DEFAULT = 100;

    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            description = "Lock or election to show, with up to 1,000 waiters. A list includes up to 10 for each.")
    private @Nullable String name;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "List only the names with this prefix.")
    private @Nullable String prefix;

    @Option(
            names = "--history",
            description =
                    "Show the recent holders of NAME or --prefix, newest first, and how each one ended. Exits with 1 if none is recorded.")
    private boolean history;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = Times.Converter.class,
            description =
                    "Begin the history of a prefix at this time: 2026-12-26T14:00, 14:00 (today) or 15m (ago). Default: now")
    private @Nullable Instant until;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Maximum number of holders in the history of a prefix. Default: " + HISTORY_LIMIT_DEFAULT)
    private @Nullable Integer limit;

    @Override
    protected int call(BalsaClient client) throws IOException, InterruptedException {
        if ((until != null || limit != null) && !(history && prefix != null)) {
            throw new IllegalArgumentException("--until and --limit require --history and --prefix");
        }
        if (name == null && history) {
            if (prefix == null) {
                throw new IllegalArgumentException("--history requires the name of a lock or election, or --prefix");
            }
            return printPrefixHistory(client, prefix);
        }
        if (name == null) {
            list(client, prefix == null ? "" : prefix);
            return ExitCodes.OK;
        }
        if (prefix != null) {
            throw new IllegalArgumentException("specify either a name or --prefix");
        }
        // The history also needs this read, which waits for a leader and reports a denial as every command does.
        LockInfo lock = client.lock(name).info().orElse(null);
        if (history) {
            return printHistory(client, name);
        }
        if (lock == null) {
            report("no holder: " + name + recipeHint(client, name));
            return ExitCodes.NOT_FOUND;
        }
        if (options.json()) {
            printJson(lock);
        } else {
            printQueue(lock);
            adviseValue(lock.holder().value().isEmpty());
        }
        return ExitCodes.OK;
    }

    private int printHistory(BalsaClient client, String lock) throws IOException, InterruptedException {
        JsonObject found = LockHistoryQuery.fetch(options, lock);
        return print(new LockHistoryOutput(found, found.objects("holders")), () -> lock + recipeHint(client, lock));
    }

    private int printPrefixHistory(BalsaClient client, String names) throws IOException, InterruptedException {
        int most = limit == null ? HISTORY_LIMIT_DEFAULT : limit;
        if (most < 1) {
            throw new IllegalArgumentException("--limit must be at least 1");
        }
        client.listLocks(names, null); // Waits for a leader, and reports a denial as every command does.
        List<JsonObject> pages = LockHistoryQuery.fetchPrefix(options, names, until, most);
        List<JsonObject> holders =
                pages.stream().flatMap(page -> page.objects("holders").stream()).toList();
        int code = print(
                new LockHistoryOutput(pages.getFirst(), holders.subList(0, Math.min(most, holders.size()))),
                () -> "prefix '" + names + "'");
        if (limit == null && pages.getLast().isTrue("more")) {
            report("showing the latest " + most + " holders; use --limit or --until for earlier ones");
        }
        return code;
    }

    private int print(LockHistoryOutput output, Supplier<String> subject) throws IOException {
        if (options.json()) {
            output.json(out());
        } else {
            output.text(out(), options.consistency() == Consistency.STALE);
            adviseValue(output.holders().stream()
                    .anyMatch(hold -> hold.text("value").isEmpty()));
        }
        if (output.holders().isEmpty()) {
            report("no recorded holder: " + subject.get());
            return ExitCodes.NOT_FOUND;
        }
        return ExitCodes.OK;
    }

    private void adviseValue(boolean isMissing) {
        if (isMissing) {
            report(
                    "a holder has no value. To identify it, pass --value \"$(hostname)\" to 'balsa lock' or 'balsa elect',"
                            + " or set the lock's value in Java or HTTP.");
        }
    }

    /** Points to a read-write lock or semaphore of this name that is in use, or returns an empty string. */
    private static String recipeHint(BalsaClient client, String name) {
        for (String path : List.of("rwlocks/" + name, "semaphores/" + name)) {
            try {
                if (client.lock(path).holder().isPresent()
                        || client.count(ListQuery.prefix(path + "/0")).keys() > 0) {
                    String shown = ExitCodes.oneLine(path);
                    return "; try 'balsa locks " + shown + "' and 'balsa list " + shown + "/'";
                }
            } catch (BalsaException | IllegalArgumentException noHint) {
                // The user may lack the permission, or the name may be too long.
            }
        }
        return "";
    }

    private void list(BalsaClient client, String names) throws IOException {
        Table table = new Table("NAME", "FENCE", "TTL", "REMAINING", "WAITERS", "VALUE");
        String cursor = null;
        boolean lacksValue = false;
        do {
            LockPage page = client.listLocks(names, cursor);
            for (LockInfo lock : page.items()) {
                Holder holder = lock.holder();
                lacksValue |= holder.value().isEmpty();
                if (options.json()) {
                    printJson(lock);
                } else {
                    table.row(
                            holder.name(),
                            Long.toString(holder.fence()),
                            LeaseCommand.seconds(holder.ttl()),
                            LeaseCommand.remaining(holder.remaining(), holder.ttl()),
                            lock.queue().size() + (lock.queueIsLonger() ? "+" : ""),
                            Table.cell(orDash(holder.value()), LISTED_VALUE_CHARS_MAX));
                }
            }
            cursor = page.cursor();
        } while (cursor != null && !out().checkError());
        if (!options.json()) {
            table.print(out());
            adviseValue(lacksValue);
        }
    }

    private void printQueue(LockInfo lock) {
        Table table = new Table("STATE", "FENCE", "TTL", "REMAINING", "VALUE");
        Holder holder = lock.holder();
        table.row(cells("holder", holder.fence(), holder.value(), holder.ttl(), holder.remaining()));
        for (LockInfo.QueueEntry waiter : lock.queue()) {
            table.row(cells("waiting", waiter.lease(), waiter.value(), waiter.ttl(), waiter.remaining()));
        }
        table.print(out());
        if (lock.queueIsLonger()) {
            out().println("further waiters are not shown");
        }
    }

    private static String[] cells(String state, long fence, String value, Duration ttl, Duration remaining) {
        return new String[] {
            state,
            Long.toString(fence),
            LeaseCommand.seconds(ttl),
            LeaseCommand.remaining(remaining, ttl),
            orDash(value)
        };
    }

    static String orDash(String value) {
        return value.isEmpty() ? "-" : value;
    }

    private void printJson(LockInfo lock) throws IOException {
        Json.line(out(), json -> {
            Holder holder = lock.holder();
            json.writeStringProperty("name", holder.name());
            json.writeNumberProperty("fence", holder.fence());
            describe(json, holder.value(), holder.ttl(), holder.remaining());
            json.writeArrayPropertyStart("queue");
            for (LockInfo.QueueEntry waiter : lock.queue()) {
                json.writeStartObject();
                json.writeNumberProperty("lease", waiter.lease());
                describe(json, waiter.value(), waiter.ttl(), waiter.remaining());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeBooleanProperty("queueIsLonger", lock.queueIsLonger());
        });
    }

    private static void describe(JsonGenerator json, String value, Duration ttl, Duration remaining) {
        json.writeStringProperty("value", value);
        json.writeNumberProperty("ttlMillis", ttl.toMillis());
        json.writeNumberProperty("remainingMillis", remaining.toMillis());
    }
}
