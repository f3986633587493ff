package io.balsa.cli.files.push;

import io.balsa.base.arguments.Arguments;
import io.balsa.cli.files.FileErrors;
import io.balsa.cli.files.FilePrefix;
import io.balsa.cli.files.SizeLimit;
import io.balsa.cli.plan.IncompleteChange;
import io.balsa.cli.plan.Markers;
import io.balsa.cli.plan.PlanOptions;
import io.balsa.cli.plan.PlanSummary;
import io.balsa.cli.plan.PlanWriter;
import io.balsa.cli.plan.PrefixGuard;
import io.balsa.cli.plan.Values;
import io.balsa.cli.plan.WritePlan;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.CommandText;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.cli.support.StandardStreams;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.UnknownOutcomeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.Predicate;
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
            "Write a directory's files to a prefix, after showing the changes and asking for confirmation.",
            "The file a/b.conf becomes the key PREFIX/a/b.conf, byte for byte. Unchanged files and .git are skipped."
                    + " Links must stay inside the directory. If another client changes a listed key meanwhile, the"
                    + " exit code is 3. A prefix is limited to " + SizeLimit.TEXT + ".",
            "One transaction holds " + PushCommand.ATOMIC_LIMIT + ". If a push needs several, 'balsa pull' and Spring"
                    + " applications wait for the last one. If such a push is interrupted, repeat it."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa push config --prefix config --exclude '*.md' --dry-run",
            "  balsa push config --prefix config --tracked --prune --yes"
        })
public final class PushCommand extends ClientCommand {
    static final String ATOMIC_LIMIT = WritePlan.KEYS_MAX + " changed files, " + (WritePlan.WRITTEN_BYTES_MAX >> 20)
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

    @Option(
            names = "--prune",
            description = "Delete the keys under PREFIX/ that have no file, unless they are excluded or have a lease."
                    + " A concurrent change to any other key under PREFIX/ then fails the push.")
    private boolean prune;

    @Option(
            names = "--exclude",
            paramLabel = "GLOB",
            description = "Neither write nor delete the files that match, as in .gitignore: '*.md' at any depth,"
                    + " '/test' or 'a/**/b' from DIR, 'tmp/' only for directories. Repeatable.")
    private List<String> excludes = new ArrayList<>();

    @Option(
            names = "--tracked",
            description =
                    "Push only the files that Git tracks, as they are in the working tree. Requires git. With --prune,"
                            + " every tracked path must be present or excluded.")
    private boolean tracked;

    @Option(
            names = "--include-ignored",
            description = "Also push the files that Git ignores. Without it, they stop the push, unless all of DIR is"
                    + " ignored. It is also needed in a repository that Git cannot read.")
    private boolean includeIgnored;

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
        FilePrefix target = Objects.requireNonNull(prefix);
        Exclusions exclusions = new Exclusions(excludes);
        try (WritePlan plan = new WritePlan()) {
            PlanWriter writer = new PlanWriter(client, fence.options(), "pushed", plan);
            try {
                prepare(client, target, exclusions, plan, writer);
                return confirmAndApply(writer, target);
            } catch (IOException failure) {
                throw new IOException(
                        FileErrors.describe(failure) + (writer.hasWritten() ? "" : "; nothing was pushed"), failure);
            }
        }
    }

    /** Fills the plan, and prints the changes unless they are refused. */
    private void prepare(
            BalsaClient client, FilePrefix target, Exclusions exclusions, WritePlan plan, PlanWriter writer)
            throws IOException {
        SourceDirectory source = SourceDirectory.read(Arguments.file(directory), target, exclusions, tracked);
        if (prune) {
            requirePresent(source.absentPaths());
        }
        Predicate<Key> hidden = IgnoredFiles.check(source, includeIgnored || tracked, this::warn);
        List<KeyValue> stored = target.list(client);
        PushChanges changes = new PushChanges(target, exclusions, prune);
        changes.compare(stored, source.files());
        Markers markers = changes.takeOver(stored, CommandText.of(line()), this::warn);
        changes.print(review.printer(out(), options.json(), Objects.requireNonNull(streams)), hidden);
        skipped = changes.skipped();
        changes.addTo(plan);
        writer.useMarkersIfNeeded(markers);
        if (prune) {
            writer.useGuard(new PrefixGuard(target.text(), stored, changes::isForeign));
        }
        if (plan.transactions() > 1) {
            warn("this push is not atomic, because one transaction holds " + ATOMIC_LIMIT
                    + "; only 'balsa pull' and Spring applications wait for the last one");
        }
    }

    private void requirePresent(SortedSet<String> absent) throws IOException {
        if (!absent.isEmpty()) {
            String[] patterns = absent.stream().map(Exclusions::patternFor).toArray(String[]::new);
            throw new IOException("Git tracks '" + Values.escaped(absent.first()) + "', but it is not checked out, so"
                    + " --prune could delete its keys; check out all files and submodules, or use 'git rm'; to push the"
                    + " rest, run: " + CommandText.of(line()).with("--exclude", patterns));
        }
    }

    private void warn(String text) {
        report("warning: " + text);
    }

    private int confirmAndApply(PlanWriter writer, FilePrefix target) throws IOException {
        String scope = Values.count(writer.writes(), "change") + " to " + target.text();
        boolean isEmpty = writer.writes() == 0 && !writer.usesMarkers();
        if (isEmpty || review.isDryRun()) {
            summarize(isEmpty ? "nothing to push" : "would push " + scope, writer);
            return ExitCodes.OK;
        }
        String question = "Push " + scope + (writer.usesMarkers() ? " in several transactions?" : " atomically?");
        if (!review.confirm(question, Objects.requireNonNull(streams), err())) {
            throw new IOException("cancelled");
        }
        try {
            writer.apply();
        } catch (BalsaException failure) {
            return failed(failure, writer, target);
        }
        summarize("pushed " + scope + " at revision " + writer.lastRevision(), writer);
        return ExitCodes.OK;
    }

    private int failed(BalsaException failure, PlanWriter writer, FilePrefix target) {
        String message = ExitCodes.oneLine(failure.getMessage());
        if (writer.usesMarkers() && (writer.hasWritten() || failure instanceof UnknownOutcomeException)) {
            message = "the push is incomplete: " + message + "; readers keep their version";
        }
        CommandText push = CommandText.of(line());
        String undo = writer.canBeUndone()
                ? "; to undo it, run: " + IncompleteChange.rollback(push, target.text(), writer.undoRevision())
                : "";
        report(message + "; to try again, run: " + push + undo);
        return ExitCodes.of(failure);
    }

    private void summarize(String text, PlanWriter writer) throws IOException {
        print(text + (skipped == 0 ? "" : " (" + skipped + " skipped)"), new PlanSummary(writer, skipped));
    }
}
