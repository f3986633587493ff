package io.balsa.cli.transfer;

import io.balsa.cli.support.AtomicFile;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.RawArguments;
import io.balsa.cli.support.Revision;
import io.balsa.cli.support.StandardStreams;
import io.balsa.client.BalsaClient;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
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
            "The export is a snapshot of one revision if history is on or the source is a backup. Otherwise, each"
                    + " page of up to 1,000 keys is read at a different moment."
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
            description = "Read the keys from this file, created by 'balsa backup', instead of from a cluster.")
    private @Nullable String backup;

    @Option(
            names = "--revision",
            paramLabel = "R",
            converter = Revision.Converter.class,
            description = "Export the keys as they were at this revision. Requires history." + Revision.TIME_HELP)
    private @Nullable Revision revision;

    @Option(names = "--force", description = "Overwrite an existing file.")
    private boolean force;

    @Override
    protected int call(BalsaClient client) throws IOException, InterruptedException {
        if (backup != null && revision != null) {
            throw new IllegalArgumentException("--backup and --revision cannot be combined");
        }
        if (name.equals("-")) {
            PrintStream out = Objects.requireNonNull(streams).out();
            line().getErr().println(describe(export(client, new CheckedOutput(out))));
            return ExitCodes.OK;
        }
        ExportWriter.Summary summary = AtomicFile.write(target(), name, force, (out, part) -> export(client, out));
        print(name + ": " + describe(summary), json -> {
            json.writeStringField("file", name);
            json.writeNumberField("keys", summary.keys());
            json.writeNumberField("leased", summary.leased());
            Long exported = summary.revision();
            if (exported != null) {
                json.writeNumberField("revision", exported);
            }
        });
        return ExitCodes.OK;
    }

    private Path target() throws IOException {
        Path file = RawArguments.file(name);
        if (name.endsWith("/") || (Files.exists(file) && !Files.isRegularFile(file))) {
            throw new IllegalArgumentException(name + " is not a regular file; use --prefix to select keys, and omit"
                    + " FILE to write to standard output");
        }
        Path source = backup == null ? null : RawArguments.file(backup);
        if (source != null && Files.exists(source) && Files.exists(file) && Files.isSameFile(source, file)) {
            throw new IllegalArgumentException(name + " is the backup itself; choose another file for the export");
        }
        return file;
    }

    private ExportWriter.Summary export(BalsaClient client, OutputStream out) throws IOException {
        Progress progress = new Progress(line().getErr());
        Long requested =
                revision == null ? null : revision.view(client, line().getErr()).revision();
        ExportWriter writer = new ExportWriter(out, prefix, progress);
        return backup == null
                ? ClusterExport.run(client, prefix, requested, writer)
                : BackupExport.run(backup, prefix, progress, writer);
    }

    private static String describe(ExportWriter.Summary summary) {
        String leased = summary.leased() == 0 ? "" : " (" + Progress.number(summary.leased()) + " with a lease)";
        String moment = summary.revision() == null
                ? "; history is off, so this is not a snapshot of one revision if keys changed meanwhile"
                : " at revision " + summary.revision();
        return "exported " + Progress.keys(summary.keys()) + leased + moment;
    }

    /** Reports the write errors that a {@link PrintStream} hides, such as a full disk or a closed pipe. */
    private static final class CheckedOutput extends FilterOutputStream {
        private final PrintStream stream;

        CheckedOutput(PrintStream stream) {
            super(stream);
            this.stream = stream;
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            stream.write(bytes, from, length);
            if (stream.checkError()) {
                throw new IOException("cannot write to standard output; the export is incomplete");
            }
        }
    }
}
