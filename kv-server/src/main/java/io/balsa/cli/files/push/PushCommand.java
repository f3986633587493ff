package io.balsa.cli.files.push;

import io.balsa.cli.files.FileErrors;
import io.balsa.cli.files.FilePrefix;
import io.balsa.cli.plan.Difference;
import io.balsa.cli.plan.DifferencePrinter;
import io.balsa.cli.plan.Differences;
import io.balsa.cli.plan.PlanOptions;
import io.balsa.cli.plan.PlanSummary;
import io.balsa.cli.plan.PlanWriter;
import io.balsa.cli.plan.Values;
import io.balsa.cli.plan.WritePlan;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.cli.support.RawArguments;
import io.balsa.cli.support.StandardStreams;
import io.balsa.client.BalsaClient;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code balsa push}. */
@Command(
        name = "push",
        mixinStandardHelpOptions = true,
        description = {
            "Write a directory's files to a prefix in one transaction, after showing the changes and asking for"
                    + " confirmation.",
            "The file a/b.conf becomes the key PREFIX/a/b.conf, byte for byte. Unchanged files and .git are skipped."
                    + " Links must stay inside the directory. If another client changes a listed key meanwhile, nothing"
                    + " is written, and the exit code is 3. A push is limited to " + PushCommand.LIMIT + "."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa push config --prefix config --dry-run",
            "  balsa push config --prefix config --prune --yes --keys-only"
        })
public final class PushCommand extends ClientCommand {
    static final String LIMIT = WritePlan.KEYS_MAX + " changed files, " + (WritePlan.WRITTEN_BYTES_MAX >> 20)
            + " MiB of new values and " + (WritePlan.REPLACED_BYTES_MAX >> 20) + " MiB of replaced values";

    @ParentCommand
    private @Nullable StandardStreams streams;

    @Parameters(paramLabel = "DIR", description = "Directory to read, with its subdirectories.")
    private String directory = "";

    @Option(
            names = "--prefix",
            required = true,
            paramLabel = "PREFIX",
            converter = FilePrefix.Converter.class,
            description = "Prefix of the keys. A trailing slash is optional.")
    private @Nullable FilePrefix prefix;

    @Option(names = "--prune", description = "Delete the keys under PREFIX/ that have neither a file nor a lease.")
    private boolean prune;

    @Mixin
    private final PlanOptions review = new PlanOptions();

    @Mixin
    private final FenceOptions fence = new FenceOptions();

    private long skipped;

    @Override
    protected int call(BalsaClient client) throws IOException {
        if (directory.isEmpty()) {
            throw new IllegalArgumentException("DIR must not be empty; use . for the current directory");
        }
        review.validate(Objects.requireNonNull(streams));
        PlanWriter writer = new PlanWriter(client, fence.options(), "pushed");
        try (WritePlan plan = new WritePlan()) {
            prepare(client, Objects.requireNonNull(prefix), plan);
            String scope = Values.count(plan.writes(), "change") + " to " + prefix.text();
            if (plan.writes() == 0 || review.isDryRun()) {
                summarize(plan.writes() == 0 ? "nothing to push" : "would push " + scope, plan, null);
            } else if (review.confirm("Push " + scope + " atomically?", streams, line().getErr())) {
                writer.apply(plan);
                summarize("pushed " + scope + " at revision " + writer.lastRevision(), plan, writer);
            } else {
                throw new IOException("cancelled");
            }
            return ExitCodes.OK;
        } catch (IOException failure) {
            throw new IOException(FileErrors.describe(failure) + "; nothing was pushed", failure);
        }
    }

    /** Prints the changes and adds them to the plan. Throws unless they are atomic, and their result can be pulled. */
    private void prepare(BalsaClient client, FilePrefix target, WritePlan plan) throws IOException {
        Collection<KeyValue> files =
                SourceDirectory.read(RawArguments.file(directory), target).values();
        List<KeyValue> result = new ArrayList<>(files);
        DifferencePrinter printer = review.printer(line().getOut(), json());
        Differences differences = new Differences(target.list(client).iterator(), files.iterator());
        for (Difference next = differences.next(); next != null; next = differences.next()) {
            KeyValue extra = next.after() == null ? next.before() : null;
            if (extra != null && (!prune || extra.lease() != 0)) {
                printer.printSkipped(
                        next, extra.lease() != 0 ? "no file, but it has a lease" : "no file; --prune deletes it");
                result.add(extra);
                skipped++;
            } else {
                printer.print(next);
                plan.add(next);
            }
        }
        if (plan.transactions() > 1) {
            throw new IOException("these " + plan.writes()
                    + " changes do not fit into one transaction, which is limited to " + LIMIT);
        }
        target.newLimit().addAll(target.byName(result).values());
    }

    private void summarize(String text, WritePlan plan, @Nullable PlanWriter writer) throws IOException {
        print(text + (skipped == 0 ? "" : " (" + skipped + " skipped)"), new PlanSummary(plan, skipped, writer));
    }
}
