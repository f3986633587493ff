package io.balsa.cli.history;

import io.balsa.api.keys.KeyService;
import io.balsa.cli.support.ClientCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.FenceOptions;
import io.balsa.cli.support.Revision;
import io.balsa.cli.support.StandardStreams;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.KeyValue;
import io.balsa.client.RevisionView;
import io.balsa.client.UnknownOutcomeException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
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
                    + " skips values whose lease has ended. It is atomic up to " + RollbackCommand.ATOMIC_LIMIT + "."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  balsa rollback --prefix config/ --to 57",
            "  balsa rollback --prefix config/ --to 14:00 --dry-run",
            "  balsa rollback config/db --to 57 --yes"
        })
public final class RollbackCommand extends ClientCommand {
    static final String ATOMIC_LIMIT = RollbackPlan.KEYS_MAX + " keys, " + (RollbackPlan.WRITTEN_BYTES_MAX >> 20)
            + " MiB of restored values and " + (RollbackPlan.REPLACED_BYTES_MAX >> 20) + " MiB of replaced values";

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

    @Option(names = "--yes", description = "Do not ask for confirmation. Required without a terminal.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Show the changes without applying them.")
    private boolean dryRun;

    @Option(names = "--atomic", description = "Change nothing if the rollback does not fit into one transaction.")
    private boolean atomic;

    @Option(names = "--keys-only", description = "Print the changed keys without their values.")
    private boolean keysOnly;

    private long skipped;

    @Override
    protected int call(BalsaClient client) throws IOException {
        keys.validate();
        List<CallOption> options = fence.options();
        if (!yes && !dryRun && !Objects.requireNonNull(streams).isTerminal()) {
            throw new IllegalArgumentException("there is no terminal to ask for confirmation; use --dry-run to show the"
                    + " changes, or --yes to apply them");
        }
        RevisionView target = to.view(client, line().getErr());
        try (RollbackPlan plan = new RollbackPlan()) {
            if (!prepare(client, target, plan)) {
                return ExitCodes.NOT_APPLIED;
            }
            if (plan.writes() == 0) {
                String unknown = keys.unknownKey(client);
                if (unknown != null) {
                    line().getErr()
                            .println("balsa: no such key, now or since revision " + target.revision() + ": "
                                    + ExitCodes.oneLine(unknown) + "; use --prefix for all keys that start with it");
                    return ExitCodes.NOT_FOUND;
                }
                summarize("nothing to roll back" + skippedText(), plan, null);
                return ExitCodes.OK;
            }
            String scope = Values.count(plan.writes(), "key") + " to revision " + target.revision();
            if (plan.transactions() > 1 && !announceNotAtomic(plan)) {
                return ExitCodes.NOT_APPLIED;
            }
            if (dryRun) {
                summarize("would roll back " + scope + skippedText(), plan, null);
                return ExitCodes.OK;
            }
            if (!yes && !confirm("Roll back " + scope + (plan.transactions() == 1 ? " atomically?" : "?"))) {
                line().getErr().println("balsa: cancelled; nothing was rolled back");
                return ExitCodes.NOT_APPLIED;
            }
            return apply(plan, new RollbackWriter(client, options), scope);
        }
    }

    /** Prints the changes and adds them to the plan. Returns false if one of them cannot be written. */
    private boolean prepare(BalsaClient client, RevisionView target, RollbackPlan plan) throws IOException {
        DifferencePrinter printer = new DifferencePrinter(line().getOut(), json(), keysOnly);
        LeaseCheck leases = new LeaseCheck(client);
        Differences differences = keys.compare(client, client.history().pin(), target);
        for (Difference next = differences.next(); next != null; next = differences.next()) {
            KeyValue restored = next.after();
            Optional<String> obstacle = leases.obstacle(restored == null ? 0 : restored.lease());
            if (obstacle.isPresent()) {
                printer.printSkipped(next, obstacle.get());
                skipped++;
            } else if (restored != null && restored.value().remaining() > KeyService.VALUE_BYTES_MAX) {
                line().getErr()
                        .println("balsa: cannot restore '"
                                + Values.escaped(next.key().toString()) + "': the value has "
                                + restored.value().remaining() + " bytes, and the limit outside the etcd port is "
                                + KeyService.VALUE_BYTES_MAX + "; nothing was rolled back; restore this key with an"
                                + " etcd client first");
                return false;
            } else {
                printer.print(next);
                plan.add(next);
            }
        }
        return true;
    }

    /** Warns that the rollback needs several transactions. Returns false if the user required an atomic rollback. */
    private boolean announceNotAtomic(RollbackPlan plan) {
        line().getErr()
                .println("balsa: this rollback is not atomic: it needs " + plan.transactions()
                        + " transactions, because one is limited to " + ATOMIC_LIMIT
                        + (atomic ? "; nothing was rolled back" : "; other clients can see the intermediate states"));
        return !atomic;
    }

    private boolean confirm(String question) throws IOException {
        PrintWriter err = line().getErr();
        err.print(question + " [y/N] ");
        err.flush();
        String answer = new BufferedReader(
                        new InputStreamReader(Objects.requireNonNull(streams).in(), StandardCharsets.UTF_8))
                .readLine();
        return answer != null && answer.strip().matches("(?i)y|yes");
    }

    private int apply(RollbackPlan plan, RollbackWriter writer, String scope) throws IOException {
        try {
            writer.apply(plan);
        } catch (BalsaException failure) {
            if (writer.applied() == 0) {
                throw failure;
            }
            line().getErr()
                    .println("balsa: the rollback is incomplete: " + ExitCodes.oneLine(failure.getMessage()) + "; "
                            + (failure instanceof UnknownOutcomeException ? "at least " : "") + "the first "
                            + writer.applied() + " of " + plan.writes() + " keys were rolled back; run the command"
                            + " again to review the rest, or undo it with --to " + writer.undoRevision());
            return ExitCodes.of(failure);
        }
        summarize(
                "rolled back " + scope + skippedText() + "; undo this with --to " + writer.undoRevision(),
                plan,
                writer);
        return ExitCodes.OK;
    }

    private String skippedText() {
        return skipped == 0 ? "" : " (" + skipped + " skipped)";
    }

    /** Prints the summary of the rollback. {@code writer} is null if nothing was written. */
    private void summarize(String text, RollbackPlan plan, @Nullable RollbackWriter writer) throws IOException {
        print(text, json -> {
            json.writeStringField("type", "summary");
            json.writeNumberField("changes", plan.writes());
            json.writeNumberField("skipped", skipped);
            json.writeNumberField("transactions", plan.transactions());
            json.writeBooleanField("applied", writer != null);
            if (writer != null) {
                json.writeNumberField("revision", writer.lastRevision());
                json.writeNumberField("undoRevision", writer.undoRevision());
            }
        });
    }
}
