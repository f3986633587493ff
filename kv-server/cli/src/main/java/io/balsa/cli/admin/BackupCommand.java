package io.balsa.cli.admin;

import io.balsa.base.arguments.Arguments;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.OutputArgument;
import io.balsa.cli.support.StandardStreams;
import io.balsa.client.BalsaClient;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code balsa backup}: writes a full backup to a file or a stream, and verifies it. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        description = {
            "Back up a running cluster to a file.",
            "The backup contains every write acknowledged before it started, unless the command warns that it is a last resort. The"
                    + " file gets its final name only after it has been verified.",
            "If FILE is a directory, the backup is created there with a timestamp in its name."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa backup all.backup",
            "  balsa restore all.backup --check",
            "  balsa backup - | gzip > all.backup.gz",
            "  balsa backup --keep 14 /var/backups/balsa"
        })
public final class BackupCommand extends ClientCommand {
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    @ParentCommand
    private @Nullable StandardStreams streams;

    @Parameters(
            paramLabel = "FILE",
            description = "Backup file to create, a directory to create it in, or - for standard output."
                    + " Only the owner can read the file.")
    private String name = "";

    @Option(names = "--force", description = "Overwrite an existing file, or write to a device.")
    private boolean force;

    @Option(
            names = "--keep",
            paramLabel = "COUNT",
            description = "After a successful backup, delete all but the newest COUNT backups of this cluster in the"
                    + " directory. Backups of other clusters are kept, and do not count.")
    private @Nullable Integer keep;

    @Override
    protected int call(BalsaClient client) throws IOException, InterruptedException {
        Path file = Arguments.file(name);
        if (keep != null && keep < 1) {
            throw new IllegalArgumentException("--keep must be at least 1");
        }
        if (!name.equals("-") && Files.isDirectory(file)) {
            BackupDirectory backups = new BackupDirectory(file);
            Path next = backups.next(Instant.now());
            Integer count = keep;
            return write(
                    client, next, next.toString(), () -> count == null ? 0 : backups.keep(count, next, this::report));
        }
        if (keep != null) {
            throw new IllegalArgumentException("--keep needs a directory, but " + name + " is not a directory");
        }
        if (name.endsWith("/")) {
            throw new IllegalArgumentException(name + " is not a directory; create it first");
        }
        return write(client, file, name, () -> 0);
    }

    /** Deletes old backups and returns how many it deleted. */
    private interface Cleanup {
        int run() throws IOException;
    }

    private int write(BalsaClient client, Path file, String displayName, Cleanup cleanup)
            throws IOException, InterruptedException {
        StandardStreams standard = Objects.requireNonNull(streams);
        OutputArgument output = new OutputArgument(file, displayName, force);
        if (output.isStandardOutput() && standard.isAnyTerminal()) {
            throw new IllegalArgumentException("a backup is binary; redirect standard output to a file or a pipe");
        }
        VerifiedBackup written = output.write(standard.out(), (out, part) -> {
            if (part == null) {
                return VerifiedBackup.toStream(client, new Progress(out));
            }
            VerifiedBackup verified = VerifiedBackup.toFile(client, new Progress(out), part);
            if (verified.head().isLastResort() && Files.exists(file)) {
                throw new IOException(
                        displayName + " was not overwritten, because the server has only a last-resort backup,"
                                + " which may be older; choose another file name");
            }
            return verified;
        });
        written.head().warning().ifPresent(err()::println);
        String summary = output.name() + ": wrote and verified " + written.bytes() + " bytes";
        if (!output.isFile()) {
            err().println(summary);
            return ExitCodes.OK;
        }
        int deleted = written.head().isLastResort() ? 0 : cleanup.run();
        String older = deleted == 0 ? "" : "; older backups deleted: " + deleted;
        print(summary + older, json -> {
            json.writeStringProperty("file", displayName);
            json.writeNumberProperty("bytes", written.bytes());
            json.writeNumberProperty("records", written.records());
            json.writeNumberProperty("deleted", deleted);
            json.writeBooleanProperty("lastResort", written.head().isLastResort());
        });
        return ExitCodes.OK;
    }

    /** Periodically prints how much has been downloaded. */
    private final class Progress extends FilterOutputStream {
        private long bytes;
        private long printedAtNanos = System.nanoTime();

        Progress(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] source, int from, int length) throws IOException {
            out.write(source, from, length);
            bytes += length;
            if (System.nanoTime() - printedAtNanos > PROGRESS_NANOS) {
                printedAtNanos = System.nanoTime();
                err().println((bytes >> 20) + " MiB downloaded");
            }
        }
    }
}
