package io.balsa.cli.transfer;

import io.balsa.base.arguments.Arguments;
import io.balsa.cli.etcd.EtcdApi;
import io.balsa.cli.plan.PlanWriter;
import io.balsa.cli.plan.SplitOptions;
import io.balsa.cli.plan.WritePlan;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.CommandText;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Progress;
import io.balsa.cli.support.StandardStreams;
import io.balsa.cli.support.Table;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.PreconditionFailedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code balsa import}. */
@Command(
        name = "import",
        mixinStandardHelpOptions = true,
        description = {
            "Import keys from Balsa, etcd or Consul.",
            "Reads the output of 'balsa export', 'etcdctl get -w json' or 'consul kv export'. Nothing is written if"
                    + " the file is invalid, or if a key already has a different value. A file is imported atomically up to "
                    + WritePlan.LIMITS
                    + ". A larger one needs --files or --non-atomic; after an interruption, run it again.",
            "With the URL of a running etcd, it also copies leases, users and roles, and then compares both sides. It"
                    + " raises Balsa's revision above etcd's, and discards older history. A file from etcd raises the"
                    + " revision too. Both need the permission 'operate'."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa import config.jsonl --dry-run",
            "  balsa import http://etcd1:2379 --target http://balsa1:2379",
            "  consul kv export app/ | balsa import - --overwrite --non-atomic",
            "",
            "Exit codes: 0 success, 2 usage error or invalid file, 3 a conflict, a lost lock, or etcd changed,"
                    + " 4 or 5 the import was rejected or stopped early."
        })
public final class ImportCommand extends ClientCommand {
    private static final int CONFLICTS_SHOWN_MAX = 10;
    private static final int ATTEMPTS_MAX = 8;
    private static final String INCOMPLETE = "; the import is incomplete: fix the cause and run it again";
    private static final String NOTHING_WRITTEN = "; nothing was written";
    private static final String CHOICES = "use --overwrite to replace such keys, or --skip-existing to keep them";
    private static final String UNFENCED = "use --no-fence to import even if the lock is lost";
    private static final String ETCD_OPTIONS = "etcd";
    private static final List<String> FILE_OPTIONS = List.of(
            "--skip-existing", "--leased", "--allow-empty-values", "--keep-revision", "--files", "--non-atomic");

    @ParentCommand
    private @Nullable StandardStreams streams;

    @Parameters(
            paramLabel = "FILE|URL",
            description = "File to import, - for standard input, or the URL of an etcd server.")
    private String name = "";

    @Option(names = "--dry-run", description = "Validate the input and list the changes without writing them.")
    private boolean dryRun;

    @Option(names = "--overwrite", description = "Replace existing keys that have a different value.")
    private boolean overwrite;

    @Option(names = "--skip-existing", description = "Keep existing keys that have a different value.")
    private boolean skipExisting;

    @Option(names = "--keep-revision", description = "For a file from etcd: do not raise Balsa's revision.")
    private boolean keepRevision;

    @Mixin
    private final FileOptions selection = new FileOptions();

    @Mixin
    private final SplitOptions split = new SplitOptions();

    @Mixin
    private final FenceOptions fence = new FenceOptions();

    @Mixin(name = ETCD_OPTIONS)
    private final EtcdOptions etcd = new EtcdOptions();

    private int conflictsShown;
    private boolean hasRaisedRevision;

    @Override
    protected int call(BalsaClient client) throws IOException {
        if (overwrite && skipExisting) {
            throw new IllegalArgumentException("--overwrite and --skip-existing cannot be combined");
        }
        if (split.holdsFiles() && split.allowsParts()) {
            throw new IllegalArgumentException("--files and --non-atomic cannot be combined");
        }
        boolean isFenced = !fence.options().isEmpty();
        Progress progress = new Progress(err());
        if (name.startsWith("http://") || name.startsWith("https://")) {
            rejectOptions(FILE_OPTIONS, "a file");
            if (isFenced) {
                throw new IllegalArgumentException("an import from a running etcd cannot be fenced; " + UNFENCED);
            }
            return migrate(client, progress);
        }
        CommandSpec etcdOptions =
                Objects.requireNonNull(line().getCommandSpec().mixins().get(ETCD_OPTIONS));
        rejectOptions(etcdOptions.optionsMap().keySet(), "a running etcd, whose URL starts with http:// or https://");
        try (ImportFile file = new ImportFile(selection, progress, this::report)) {
            try (InputStream in = open()) {
                file.load(in);
            } catch (InvalidFileException invalid) {
                throw new IllegalArgumentException(source() + ": " + invalid.getMessage(), invalid);
            }
            if (isFenced && raisesRevision(file)) {
                throw new IllegalArgumentException("raising the revision above etcd's cannot be fenced; use"
                        + " --keep-revision if no program keeps a revision or fencing token from etcd, or " + UNFENCED);
            }
            return importKeys(file, client, progress);
        }
    }

    private boolean raisesRevision(ImportFile file) {
        return file.etcdRevision() > 0 && !keepRevision;
    }

    private void rejectOptions(Collection<String> options, String source) {
        for (String option : options) {
            if (line().getParseResult().hasMatchedOption(option)) {
                throw new IllegalArgumentException(option + " applies only to " + source);
            }
        }
    }

    private int migrate(BalsaClient client, Progress progress) throws IOException {
        EtcdApi target = etcd.target(options);
        Migration.Choices choices = new Migration.Choices(
                selection.prefix, selection.skipOversized, etcd.skipUsers, overwrite, etcd.deleteExtra);
        MigrationReport report = new MigrationReport(this::print, progress, dryRun);
        return new Migration(etcd.source(name, options), target, client, choices, report, this::report).run();
    }

    private InputStream open() throws IOException {
        if (name.equals("-")) {
            return Objects.requireNonNull(streams).in();
        }
        Path path = Arguments.file(name);
        if (Files.isDirectory(path) || !Files.isReadable(path)) {
            String reason = Files.isDirectory(path) ? "it is a directory" : "permission denied";
            throw new IllegalArgumentException(
                    "cannot read " + name + ": " + (Files.notExists(path) ? "the file does not exist" : reason));
        }
        return Files.newInputStream(path);
    }

    private String source() {
        return name.equals("-") ? "standard input" : name;
    }

    /** Compares and writes the keys. Starts over if another client changes one of them before anything is written. */
    private int importKeys(ImportFile file, BalsaClient client, Progress progress) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try (ImportPlan writes = new ImportPlan(client, selection.leasePolicy(), split)) {
                return attempt(file, client, progress, writes);
            } catch (PreconditionFailedException changed) {
                if (attempt == ATTEMPTS_MAX) {
                    throw changed;
                }
            }
        }
    }

    private int attempt(ImportFile file, BalsaClient client, Progress progress, ImportPlan writes) throws IOException {
        KeyImporter importer = new KeyImporter(client, selection.leasePolicy(), overwrite, fence.options());
        int total = file.size();
        Pass plan = Pass.run(file, importer::compare, (entry, result, done) -> {
            progress.update("keys compared", done, total);
            show(entry, result.action());
            writes.add(entry, result);
        });
        Pass.Failure unreadable = plan.failure();
        if (unreadable != null) {
            return stop(unreadable, NOTHING_WRITTEN);
        }
        if (dryRun) {
            summarize(file, plan);
        }
        if (hasConflicts(plan)) {
            return conflict(plan, dryRun ? "" : NOTHING_WRITTEN);
        }
        PlanWriter writer = writes.writer(file, CommandText.of(line()), fence.options());
        if (raisesRevision(file) && !hasRaisedRevision) {
            try {
                report(new RevisionFloor(file.etcdRevision()).applyForDump(client, dryRun));
            } catch (BalsaException rejected) {
                if (!rejected.code().equals("forbidden")) {
                    throw rejected;
                }
                report("raising the revision above etcd's needs the permission 'operate'; if no program keeps a"
                        + " revision or fencing token from etcd, use --keep-revision" + NOTHING_WRITTEN);
                return ExitCodes.of(rejected);
            }
            hasRaisedRevision = true;
        }
        if (dryRun) {
            return ExitCodes.OK;
        }
        if (writer == null) {
            return writeSeparately(file, importer, progress, plan.count(Action.CREATE) == total);
        }
        try {
            writer.apply();
        } catch (BalsaException failure) {
            if (writer.hasWritten()) {
                report(failure.getMessage() + INCOMPLETE);
            } else if (failure.code().equals(PlanWriter.TOO_LARGE_FOR_PROXY)) {
                report(failure.getMessage() + "; for smaller requests, " + split.adviseParts());
            } else {
                throw failure;
            }
            return ExitCodes.of(failure);
        }
        summarize(file, plan);
        return ExitCodes.OK;
    }

    private int writeSeparately(ImportFile file, KeyImporter importer, Progress progress, boolean allAbsent)
            throws IOException {
        int total = file.size();
        Pass result = Pass.run(file, entry -> importer.write(entry, allAbsent), (entry, written, done) -> {
            progress.update("keys imported", done, total);
            show(entry, written.action());
        });
        summarize(file, result);
        Pass.Failure unwritten = result.failure();
        if (unwritten != null) {
            return stop(unwritten, INCOMPLETE);
        }
        return hasConflicts(result)
                ? conflict(result, ", written by another client during the import; all other keys were imported")
                : ExitCodes.OK;
    }

    private boolean hasConflicts(Pass pass) {
        return !skipExisting && pass.count(Action.CONFLICT) > 0;
    }

    /** In a dry run, prints every change. In a real import, prints only the first few conflicts. */
    private void show(Entry entry, Action action) throws IOException {
        if (dryRun && action != Action.UNCHANGED) {
            String word = action == Action.CONFLICT && skipExisting
                    ? "keep"
                    : Json.word(action == Action.OVERWRITE_LEASED ? Action.OVERWRITE : action);
            print(String.format("%-9s  %s", word, Table.cell(entry.keyText(), Integer.MAX_VALUE)), json -> {
                json.writeStringProperty("action", word);
                Json.key(json, entry.key());
                json.writeNumberProperty("line", entry.position().line());
            });
        } else if (action == Action.CONFLICT && !skipExisting && conflictsShown < CONFLICTS_SHOWN_MAX) {
            conflictsShown++;
            report("conflict at " + entry.describe());
        }
    }

    private void summarize(ImportFile file, Pass pass) throws IOException {
        long detached = pass.count(Action.OVERWRITE_LEASED);
        if (detached > 0) {
            report("overwriting " + (dryRun ? "would remove" : "removed") + " the lease of " + Progress.keys(detached)
                    + " in the cluster; such keys become permanent");
        }
        long conflicts = skipExisting ? 0 : pass.count(Action.CONFLICT);
        long skipped = file.skipped() + pass.count(Action.CONFLICT) - conflicts;
        String text = (dryRun ? "dry run: " : "") + Progress.number(pass.count(Action.CREATE))
                + (dryRun ? " to create, " : " created, ") + Progress.number(pass.overwritten())
                + (dryRun ? " to overwrite, " : " overwritten, ") + Progress.number(pass.count(Action.UNCHANGED))
                + " unchanged, " + Progress.number(skipped) + " skipped"
                + (conflicts > 0 ? ", " + Progress.number(conflicts) + " in conflict" : "");
        print(text, json -> {
            json.writeStringProperty("format", file.format());
            json.writeBooleanProperty("dryRun", dryRun);
            json.writeNumberProperty("created", pass.count(Action.CREATE));
            json.writeNumberProperty("overwritten", pass.overwritten());
            json.writeNumberProperty("unchanged", pass.count(Action.UNCHANGED));
            json.writeNumberProperty("skipped", skipped);
            json.writeNumberProperty("conflicts", conflicts);
        });
    }

    private int conflict(Pass pass, String consequence) {
        report("the cluster has a different value or lease for " + Progress.keys(pass.count(Action.CONFLICT))
                + consequence + "; " + CHOICES);
        return ExitCodes.CONDITION_FAILED;
    }

    private int stop(Pass.Failure failure, String consequence) {
        report(source() + ": " + failure.entry().describe() + ": "
                + failure.cause().getMessage() + consequence);
        return ExitCodes.of(failure.cause());
    }
}
