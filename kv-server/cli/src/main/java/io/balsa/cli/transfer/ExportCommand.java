package io.balsa.cli.transfer;

import io.balsa.base.arguments.Arguments;
import io.balsa.cli.support.BackupArgument;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.OutputArgument;
import io.balsa.cli.support.Progress;
import io.balsa.cli.support.Revision;
import io.balsa.cli.support.StandardStreams;
import io.balsa.client.BalsaClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code balsa export}. */
@Command(
        name = "export",
        mixinStandardHelpOptions = true,
        description = {
            "Export keys as JSON Lines, from a cluster or a backup file.",
            "The export is a snapshot of one revision. With history off, a large one is first read into a temporary"
                    + " file in TMPDIR. If the cluster is too busy for that, the keys are taken from a backup, which needs"
                    + " the permission 'backup'."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa export --prefix config/ config.jsonl",
            "  balsa export --backup all.backup --prefix config/ | balsa import -"
        })
public final class ExportCommand extends ClientCommand {
    @ParentCommand
    private @Nullable StandardStreams streams;

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "File to create. Only the owner can read it. Default: standard output")
    private String name = "-";

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Export only keys with this prefix.")
    private String prefix = "";

    @Option(
            names = "--backup",
            paramLabel = "FILE",
            description = "Read the keys from this file, created by 'balsa backup', instead of from a cluster."
                    + " Use - for standard input.")
    private @Nullable String backup;

    @Option(
            names = "--revision",
            paramLabel = "R",
            converter = Revision.Converter.class,
            description = "Export the keys as they were at this revision. Requires history." + Revision.TIME_HELP)
    private @Nullable Revision revision;

    @Option(names = "--force", description = "Overwrite an existing file, or write to a device.")
    private boolean force;

    @Override
    protected int call(BalsaClient client) throws IOException, InterruptedException {
        if (backup != null && revision != null) {
            throw new IllegalArgumentException("--backup and --revision cannot be combined");
        }
        OutputArgument output = new OutputArgument(target(), name, force);
        ExportWriter.Summary summary =
                output.write(Objects.requireNonNull(streams).out(), (out, part) -> export(client, out));
        if (!output.isFile()) {
            err().println(describe(summary));
            return ExitCodes.OK;
        }
        print(name + ": " + describe(summary), json -> {
            json.writeStringProperty("file", name);
            json.writeNumberProperty("keys", summary.keys());
            json.writeNumberProperty("leased", summary.leased());
            json.writeNumberProperty("revision", summary.revision());
        });
        return ExitCodes.OK;
    }

    private Path target() throws IOException {
        Path file = Arguments.file(name);
        if (name.equals("-")) {
            return file;
        }
        if (name.endsWith("/") || Files.isDirectory(file)) {
            throw new IllegalArgumentException(name + " is not a regular file; use --prefix to select keys, and omit"
                    + " FILE to write to standard output");
        }
        Path source = backup == null ? null : Arguments.file(backup);
        if (source != null && Files.exists(source) && Files.exists(file) && Files.isSameFile(source, file)) {
            throw new IllegalArgumentException(name + " is the backup itself; choose another file for the export");
        }
        return file;
    }

    private ExportWriter.Summary export(BalsaClient client, OutputStream out) throws IOException, InterruptedException {
        Progress progress = new Progress(err());
        Long requested = revision == null ? null : revision.view(client, err()).revision();
        ExportWriter writer = new ExportWriter(out, prefix, progress);
        if (backup == null) {
            return ClusterExport.run(client, prefix, requested, progress, writer);
        }
        BackupArgument source = new BackupArgument(backup);
        return BackupExport.run(source.name(), () -> source.open(streams), prefix, progress, writer);
    }

    private static String describe(ExportWriter.Summary summary) {
        String leased = summary.leased() == 0 ? "" : " (" + Progress.number(summary.leased()) + " with a lease)";
        return "exported " + Progress.keys(summary.keys()) + leased + " at revision " + summary.revision();
    }
}
