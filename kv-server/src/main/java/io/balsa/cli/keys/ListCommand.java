package io.balsa.cli.keys;

import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.RevisionOption;
import io.balsa.cli.support.Table;
import io.balsa.client.BalsaClient;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.Page;
import io.balsa.client.RevisionView;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code balsa list}. */
@Command(
        name = "list",
        mixinStandardHelpOptions = true,
        description = "List keys in sorted order. With --output json, prints one JSON object per line.",
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa list config/",
            "  balsa list config/ --keys-only --limit 10",
            "  balsa list config/ --revision now"
        })
public final class ListCommand extends ClusterCommand {
    private static final int PAGE_SIZE = 500;

    @Mixin
    private final PrefixArgument prefix = new PrefixArgument();

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys to list. Default: no limit")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--keys-only", description = "Print one key per line, without values.")
    private boolean keysOnly;

    @Option(names = "--reverse", description = "List keys in descending order.")
    private boolean reverse;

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
        long left = limit;
        try (BalsaClient client = options.open()) {
            RevisionView view = revision.view(client);
            Page page;
            boolean first = true;
            do {
                page = view == null ? client.listPage(query) : view.listPage(query);
                List<KeyValue> items = page.items();
                print(out(), items.subList(0, (int) Math.min(left, items.size())), first);
                left -= items.size();
                first = false;
                query = query.from(page.cursor());
            } while (page.more() && left > 0 && !out().checkError());
        }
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
