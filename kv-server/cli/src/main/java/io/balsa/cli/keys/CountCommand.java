package io.balsa.cli.keys;

import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.RevisionOption;
import io.balsa.cli.transfer.Listings;
import io.balsa.client.BalsaClient;
import io.balsa.client.KeyCount;
import io.balsa.client.ListQuery;
import io.balsa.client.RevisionView;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code balsa count}. */
@Command(
        name = "count",
        mixinStandardHelpOptions = true,
        description = "Print the number of keys at one revision.",
        footerHeading = "%nExample:%n",
        footer = {"  balsa count sessions/", "  balsa count sessions/ --revision 57"})
public final class CountCommand extends ClientCommand {
    private static final int PAGE_SIZE = 1_000;

    @Mixin
    private final PrefixArgument prefix = new PrefixArgument();

    @Mixin
    private final RevisionOption revision = new RevisionOption();

    @Override
    protected int call(BalsaClient client) throws IOException {
        long keys = count(client);
        print(Long.toString(keys), json -> json.writeNumberProperty("count", keys));
        return ExitCodes.OK;
    }

    /** Counts the keys. If there are more than the servers count in one request, lists them instead. */
    private long count(BalsaClient client) throws IOException {
        ListQuery query = ListQuery.prefix(prefix.value()).withoutValues().withPageSize(PAGE_SIZE);
        RevisionView view = revision.view(client);
        KeyCount count = view == null ? client.count(query) : view.count(query);
        if (!count.capped()) {
            return count.keys();
        }
        return view != null
                ? view.list(query).count()
                : new Listings(client, "use --revision now, or 'balsa list --scan --keys-only'").count(query);
    }
}
