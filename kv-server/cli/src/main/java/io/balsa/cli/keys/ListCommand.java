package io.balsa.cli.keys;

import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.RevisionOption;
import io.balsa.cli.support.Table;
import io.balsa.cli.transfer.Listings;
import io.balsa.client.BalsaClient;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.RevisionView;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa list}. */
@Command(
        name = "list",
        mixinStandardHelpOptions = true,
        description =
                "List the keys of one revision in sorted order. With --output json, prints one JSON object per line.",
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa list config/",
            "  balsa list config/ --keys-only --limit 10",
            "  balsa list config/ --revision 57"
        })
public final class ListCommand extends ClusterCommand {
    private static final int PAGE_SIZE = 500;
    private static final int PART_BYTES = 2 << 20;

    @Mixin
    private final PrefixArgument prefix = new PrefixArgument();

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys to list. Default: no limit")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--keys-only", description = "Print one key per line, without values.")
    private boolean keysOnly;

    @Option(names = "--reverse", description = "List keys in descending order.")
    private boolean reverse;

    @Option(
            names = "--scan",
            description = "Print keys as they are read, instead of reading all first. The result is then not one"
                    + " revision, and can show a part of a transaction.")
    private boolean scan;

    @Mixin
    private final RevisionOption revision = new RevisionOption();

    @Override
    public Integer call() throws IOException {
        if (limit < 1) {
            throw new IllegalArgumentException("--limit must be at least 1");
        }
        ListQuery query = ListQuery.prefix(prefix.value()).withPageSize((int) Math.min(limit, PAGE_SIZE));
        query = keysOnly ? query.withoutValues() : query;
        query = reverse ? query.reversed() : query;
        try (BalsaClient client = options.open()) {
            RevisionView view = revision.view(client);
            if (view != null || scan) {
                return print((view == null ? client.scan(query) : view.list(query)).iterator());
            }
            Listings listings = new Listings(client, "use --revision now, or --scan");
            return limit == Long.MAX_VALUE
                    ? listings.all(query, listing -> print(listing.entries().iterator()))
                    : listings.first(limit, query, this::print);
        }
    }

    /** Prints the entries up to the limit, in parts whose columns are aligned, and returns the exit code. */
    private int print(Iterator<KeyValue> entries) throws IOException {
        long left = limit;
        do {
            boolean first = left == limit;
            List<KeyValue> part = new ArrayList<>();
            for (long bytes = 0;
                    left > 0 && part.size() < PAGE_SIZE && bytes < PART_BYTES && entries.hasNext();
                    left--) {
                KeyValue entry = entries.next();
                part.add(entry);
                bytes += entry.value().remaining();
            }
            print(out(), part, first);
        } while (left > 0 && !out().checkError() && entries.hasNext());
        return ExitCodes.OK;
    }

    private void print(PrintWriter out, List<KeyValue> items, boolean first) throws IOException {
        if (options.json()) {
            for (KeyValue item : items) {
                Json.line(out, json -> Json.keyValue(json, item, !keysOnly));
            }
        } else if (keysOnly) {
            items.forEach(item -> out.println(Table.cell(item.key().toString(), Integer.MAX_VALUE)));
        } else {
            Table table = first ? new Table("KEY", "REVISION", "VERSION", "VALUE") : new Table();
            for (KeyValue item : items) {
                table.row(
                        item.key().toString(),
                        Long.toString(item.modRevision()),
                        Long.toString(item.version()),
                        Table.value(item));
            }
            table.print(out);
        }
    }
}
