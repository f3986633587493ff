package io.balsa.cli.keys;

import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.RevisionOption;
import io.balsa.cli.support.StandardStreams;
import io.balsa.client.BalsaClient;
import io.balsa.client.KeyValue;
import io.balsa.client.RevisionView;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code balsa get}. */
@Command(
        name = "get",
        mixinStandardHelpOptions = true,
        description = "Print the value of a key, followed by a newline.",
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa get greeting",
            "  balsa get greeting --revision 57",
            "  balsa get picture --raw > picture.png"
        })
public final class GetCommand extends ClusterCommand {

    @ParentCommand
    private @Nullable StandardStreams streams;

    @Parameters(paramLabel = "KEY", description = "Key to read.")
    private String key = "";

    @Option(names = "--raw", description = "Print the exact bytes of the value, without a trailing newline.")
    private boolean raw;

    @Mixin
    private final RevisionOption revision = new RevisionOption();

    @Override
    public Integer call() throws IOException {
        Optional<KeyValue> found;
        try (BalsaClient client = options.open()) {
            RevisionView view = revision.view(client);
            found = view == null ? client.get(key) : view.get(key);
        }
        if (found.isEmpty()) {
            report("no such key: " + key);
            return ExitCodes.NOT_FOUND;
        }
        if (options.json()) {
            Json.line(out(), json -> Json.keyValue(json, found.get(), true));
            return ExitCodes.OK;
        }
        PrintStream out = Objects.requireNonNull(streams).out();
        out.write(found.get().valueBytes());
        if (!raw) {
            out.write('\n');
        }
        out.flush();
        return ExitCodes.OK;
    }
}
