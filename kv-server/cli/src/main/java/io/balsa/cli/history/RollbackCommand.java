package io.balsa.cli.history;

import io.balsa.cli.keys.PrefixScope;
import io.balsa.cli.plan.Difference;
import io.balsa.cli.plan.DifferencePrinter;
import io.balsa.cli.plan.Differences;
import io.balsa.cli.plan.LeaseCheck;
import io.balsa.cli.plan.Markers;
import io.balsa.cli.plan.PlanOptions;
import io.balsa.cli.plan.PlanSummary;
import io.balsa.cli.plan.PlanWriter;
import io.balsa.cli.plan.SplitOptions;
import io.balsa.cli.plan.Values;
import io.balsa.cli.plan.WritePlan;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.CommandText;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.cli.support.Revision;
import io.balsa.cli.support.StandardStreams;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.ForbiddenException;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.RevisionView;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.port.http.keys.KeyService;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code balsa rollback}. */
@Command(
        name = "rollback",
        mixinStandardHelpOptions = true,
        description = {
            "Restore keys to their state at a revision, after showing the changes and asking for confirmation."
                    + " Requires 'balsa history on'.",
            "A rollback is a new write. It stops with exit code 3 rather than overwrite a concurrent change, and it"
                    + " skips values whose lease has ended, and newer keys that have a lease. It is atomic up to "
                    + WritePlan.LIMITS + ". A larger one needs --files or --non-atomic.",
            "With --files, the prefix config/web means the directory config/web/. Otherwise, it also selects"
                    + " config/webhooks/, and --yes rejects a rollback that would change such a key."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa rollback --prefix config/ --to 57",
            "  balsa rollback --prefix config/ --to 14:00 --dry-run",
            "  balsa rollback config/db --to 57 --yes"
        })
public final class RollbackCommand extends ClientCommand {
    @ParentCommand
    private @Nullable StandardStreams streams;

    @Mixin
    private final KeySelection keys = new KeySelection();

    @Mixin
    private final FenceOptions fence = new FenceOptions();

    @Option(
            names = "--to",
            required = true,
            paramLabel = "N",
            converter = Revision.Converter.class,
            description = "Revision to restore. To undo the change made at revision 58, use 57." + Revision.TIME_HELP)
    private Revision to = Revision.NOW;

    @Mixin
    private final PlanOptions review = new PlanOptions();

    @Mixin
    private final SplitOptions split = new SplitOptions();

    @Option(
            names = "--atomic",
            description = "Change nothing if the rollback does not fit into one transaction, even for pushed files.")
    private boolean atomic;

    private long skipped;
    /** The first changed key that the prefix selects outside its directory. */
    private @Nullable Key neighbor;

    private boolean changesDirectory;

    @Override
    protected int call(BalsaClient client) throws IOException {
        keys.validate();
        String prefix = keys.prefix();
        if (atomic && split.allowsParts()) {
            throw new IllegalArgumentException("--atomic and --non-atomic cannot be combined");
        }
        if (split.holdsFiles() && prefix == null) {
            throw new IllegalArgumentException("--files requires --prefix");
        }
        List<CallOption> fenced = fence.options();
        review.validate(Objects.requireNonNull(streams));
        RevisionView target = to.view(client, err());
        RevisionView current = client.history().pin();
        Markers markers = null;
        CommandText command = commandTo(target.revision());
        if (split.holdsFiles()
                || (prefix != null
                        && new FileRollback(client, prefix, command).hasHadMarker()
                        && keys.changeOutsideDirectory(client, current, target) == null)) {
            keys.selectDirectory();
            FileRollback tree = new FileRollback(client, Objects.requireNonNull(keys.prefix()), command);
            markers = tree.markers(current);
            tree.requireComplete(target, keys.compare(client, current, target));
        }
        try (WritePlan plan = new WritePlan()) {
            if (!prepare(client, keys.compare(client, current, target), target.revision(), markers != null, plan)) {
                return ExitCodes.NOT_APPLIED;
            }
            if (split.holdsFiles()
                    && plan.writes() == 0
                    && !Objects.requireNonNull(markers).exist()) {
                requireNoExcludedChange(client, current, target);
            }
            if (review.isConfirmedInAdvance()) {
                requireUnambiguous(client, command);
            }
            PlanWriter writer = new PlanWriter(client, fenced, "rolled back", plan);
            if (markers != null) {
                writer.useMarkersIfNeeded(markers);
            }
            if (split.allowsParts()) {
                writer.allowParts();
            }
            return confirmAndApply(client, writer, target.revision());
        }
    }

    /** Throws if {@code --files} has excluded all changes, as it does for a prefix that begins the name of a file. */
    private void requireNoExcludedChange(BalsaClient client, RevisionView current, RevisionView target)
            throws IOException {
        Key excluded;
        try {
            excluded = keys.changeOutsideDirectory(client, current, target);
        } catch (ForbiddenException mayReadOnlyTheDirectory) {
            return;
        }
        if (excluded != null) {
            throw new IOException("--files selects only the directory '"
                    + Values.escaped(Objects.requireNonNull(keys.prefix())) + "', which has nothing to roll back, but '"
                    + Values.escaped(excluded.toString()) + "' has changed; nothing was rolled back; roll that key back"
                    + " without --files, or end the prefix with a slash to ignore it");
        }
    }

    /** Every script passes {@code --yes}, so unlike in {@code del}, that option cannot accept an ambiguous prefix. */
    private void requireUnambiguous(BalsaClient client, CommandText command) throws IOException {
        if (neighbor == null) {
            return;
        }
        String prefix = Objects.requireNonNull(keys.prefix());
        Optional<String> reason = new PrefixScope(client, prefix).ambiguity(neighbor, changesDirectory);
        if (reason.isPresent()) {
            throw new IOException("the prefix is ambiguous: " + reason.get() + "; nothing was rolled back; roll those"
                    + " back separately, or confirm on a terminal without --yes, or, to roll back only the directory,"
                    + " run: " + command.without("--prefix").with("--prefix", prefix + "/"));
        }
    }

    private int confirmAndApply(BalsaClient client, PlanWriter writer, long revision) throws IOException {
        long transactions = writer.transactions();
        if (transactions == 0) {
            String unknown = keys.unknownKey(client);
            if (unknown != null) {
                report("no such key, now or since revision " + revision + ": " + unknown
                        + "; use --prefix for all keys that start with it");
                return ExitCodes.NOT_FOUND;
            }
            summarize("nothing to roll back" + skippedText(), writer);
            return ExitCodes.OK;
        }
        String scope = Values.count(writer.writes(), "key") + " to revision " + revision
                + (neighbor == null ? "" : PrefixScope.including(neighbor));
        if (transactions > 1 && !announceNotAtomic(transactions, writer.usesMarkers())) {
            return ExitCodes.NOT_APPLIED;
        }
        if (review.isDryRun()) {
            summarize("would roll back " + scope + skippedText(), writer);
            return ExitCodes.OK;
        }
        String manner = neighbor == null ? " atomically?" : ", atomically?";
        String question = "Roll back " + scope + (transactions == 1 ? manner : "?");
        if (!review.confirm(question, Objects.requireNonNull(streams), err())) {
            report("cancelled; nothing was rolled back");
            return ExitCodes.NOT_APPLIED;
        }
        return apply(writer, scope, revision);
    }

    /** Prints the changes and adds them to the plan. Returns false if one of them cannot be written. */
    private boolean prepare(
            BalsaClient client, Differences differences, long revision, boolean holdsFiles, WritePlan plan)
            throws IOException {
        DifferencePrinter printer = review.printer(out(), options.json(), Objects.requireNonNull(streams));
        LeaseCheck leases = new LeaseCheck(client);
        String prefix = keys.prefix();
        PrefixScope scope = prefix == null ? null : new PrefixScope(client, prefix);
        for (Difference next = differences.next(); next != null; next = differences.next()) {
            if (prefix != null && Markers.isMarker(next.key())) {
                if (holdsFiles) {
                    continue;
                }
                throw new IOException("a push or rollback of files under this prefix is incomplete, now or at the"
                        + " target revision; nothing was rolled back; run: "
                        + commandTo(revision).with("--files"));
            }
            KeyValue restored = next.after();
            Optional<String> obstacle = restored == null ? obstacleToDeleting(next) : leases.obstacle(restored.lease());
            if (obstacle.isPresent()) {
                printer.printSkipped(next, obstacle.get());
                skipped++;
            } else if (restored != null && restored.value().remaining() > KeyService.VALUE_BYTES_MAX) {
                report("cannot restore '"
                        + Values.escaped(next.key().toString()) + "': the value has "
                        + restored.value().remaining() + " bytes, and the limit outside the etcd port is "
                        + KeyService.VALUE_BYTES_MAX + "; nothing was rolled back; restore this key with an"
                        + " etcd client first");
                return false;
            } else {
                printer.print(next);
                plan.add(next);
                if (scope != null) {
                    changesDirectory |= scope.isInDirectory(next.key());
                    neighbor = neighbor == null && scope.isNeighbor(next.key()) ? next.key() : neighbor;
                }
            }
        }
        if (plan.writes() + skipped > 0) {
            review.values().explain(printer, this::report);
        }
        return true;
    }

    /** A leased key may be a permit or a lock. Its holder follows only the lease, and would not notice the deletion. */
    private static Optional<String> obstacleToDeleting(Difference difference) {
        long lease = Objects.requireNonNull(difference.before()).lease();
        return lease == 0 ? Optional.empty() : Optional.of("it ends with its lease, " + lease);
    }

    /** Reports that the rollback needs several transactions. Returns whether the user has allowed that. */
    private boolean announceNotAtomic(long transactions, boolean usesMarkers) {
        boolean isAllowed = !atomic && (usesMarkers || split.allowsParts());
        boolean readersWait = usesMarkers && !split.allowsParts(); // With --non-atomic, a full store omits the markers.
        String effect = isAllowed
                ? "; other clients can see the intermediate states"
                        + (readersWait ? ", but 'balsa pull' and Spring applications wait for the last one" : "")
                : "; nothing was rolled back" + (atomic ? "" : "; " + SplitOptions.CHOICES);
        report("this rollback is not atomic: it needs " + transactions + " transactions, because one is limited to "
                + WritePlan.LIMITS + effect);
        return isAllowed;
    }

    private int apply(PlanWriter writer, String scope, long revision) throws IOException {
        try {
            writer.apply();
        } catch (BalsaException failure) {
            String message = ExitCodes.oneLine(failure.getMessage());
            if (writer.hasWritten()) {
                message = "the rollback is incomplete: " + message + "; "
                        + (failure instanceof UnknownOutcomeException ? "at least " : "") + "the first "
                        + writer.applied() + " of " + writer.writes() + " keys were rolled back";
            }
            String undo = writer.canBeUndone()
                    ? "; to undo it, run: " + commandTo(writer.undoRevision()).without("--yes")
                    : "";
            report(message + "; to try again, run: " + commandTo(revision) + undo);
            return ExitCodes.of(failure);
        }
        String undo = writer.canBeUndone() ? "; undo this with --to " + writer.undoRevision() : "";
        summarize("rolled back " + scope + skippedText() + undo, writer);
        return ExitCodes.OK;
    }

    /** Returns this command with a revision as its target. A time such as {@code 15m} would later select another one. */
    private CommandText commandTo(long revision) {
        return CommandText.of(line()).without("--to").with("--to", Long.toString(revision));
    }

    private String skippedText() {
        return skipped == 0 ? "" : " (" + skipped + " skipped)";
    }

    private void summarize(String text, PlanWriter writer) throws IOException {
        print(text, new PlanSummary(writer, skipped));
    }
}
