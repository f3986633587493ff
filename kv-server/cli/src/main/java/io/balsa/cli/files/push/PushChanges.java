package io.balsa.cli.files.push;

import io.balsa.cli.files.FilePrefix;
import io.balsa.cli.plan.Difference;
import io.balsa.cli.plan.DifferencePrinter;
import io.balsa.cli.plan.Differences;
import io.balsa.cli.plan.IncompleteChange;
import io.balsa.cli.plan.Markers;
import io.balsa.cli.plan.WritePlan;
import io.balsa.cli.support.CommandText;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which keys a push writes, deletes and keeps. */
final class PushChanges {
    private static final String EXCLUDED = "excluded";

    /** A difference, and the reason if it is left in place. */
    private record Decision(Difference difference, @Nullable String skipReason) {}

    private final FilePrefix prefix;
    private final Exclusions exclusions;
    private final boolean prune;
    private final List<Decision> decisions = new ArrayList<>();
    private final Set<Key> fileKeys = new HashSet<>();
    /** The files that remain although the directory lacks them, except for those with a lease. */
    private final List<KeyValue> kept = new ArrayList<>();
    /** The incomplete changes whose markers remain. */
    private final List<IncompleteChange> untouched = new ArrayList<>();

    PushChanges(FilePrefix prefix, Exclusions exclusions, boolean prune) {
        this.prefix = prefix;
        this.exclusions = exclusions;
        this.prune = prune;
    }

    /** Compares two listings in key order. Throws unless the result of the push could be pulled. */
    void compare(List<KeyValue> stored, Collection<KeyValue> files) throws IOException {
        files.forEach(file -> fileKeys.add(file.key()));
        List<KeyValue> result = new ArrayList<>(files);
        Differences differences = new Differences(stored.iterator(), files.iterator());
        for (Difference next = differences.next(); next != null; next = differences.next()) {
            KeyValue extra = next.after() == null ? next.before() : null;
            if (extra == null) {
                decisions.add(new Decision(next, null));
            } else if (FilePrefix.isFile(extra) || (prune && !Markers.isMarker(extra.key()))) {
                String reason = reasonToKeep(extra);
                decisions.add(new Decision(next, reason));
                if (reason != null) {
                    result.add(extra);
                }
            }
        }
        result.stream()
                .filter(entry -> !fileKeys.contains(entry.key()) && entry.lease() == 0)
                .forEach(kept::add);
        prefix.newLimit().addAll(prefix.byName(result).values());
    }

    private @Nullable String reasonToKeep(KeyValue extra) {
        if (isExcluded(extra.key().text())) {
            return EXCLUDED;
        }
        if (extra.lease() != 0) {
            return "no file, but it has a lease";
        }
        return prune ? null : "no file; --prune deletes it";
    }

    private boolean isExcluded(@Nullable String key) {
        return key != null
                && key.length() > prefix.text().length()
                && exclusions.match(key.substring(prefix.text().length()));
    }

    /**
     * Returns the markers of the incomplete changes that this push completes.
     *
     * @throws IOException if it can neither complete a change nor leave it alone
     */
    Markers takeOver(List<KeyValue> stored, CommandText command, Consumer<String> warn) throws IOException {
        List<IncompleteChange> completed = new ArrayList<>();
        for (IncompleteChange change : IncompleteChange.among(stored)) {
            if (completes(change, prune)) {
                completed.add(change);
                warn.accept(change.describe() + ", and this push takes its place");
            } else if (change.isNarrowerThan(prefix.text())
                    && writes().map(Difference::key).noneMatch(change::contains)) {
                untouched.add(change);
                warn.accept(change.describe() + ", and its readers keep waiting; " + change.remedies(command));
            } else {
                throw new IOException(change.describe() + ", and this push would publish a part of it; "
                        + pruneAdvice(change, command) + change.remedies(command));
            }
        }
        return new Markers(prefix.text(), completed);
    }

    /** Advises {@code --prune} if it would complete the change. Unlike a rollback, that needs no history. */
    private String pruneAdvice(IncompleteChange change, CommandText command) {
        return prune || !completes(change, true)
                ? ""
                : "to replace it, and delete the keys that have no file, run: "
                        + command.without("--yes").with("--prune") + "; ";
    }

    /** Returns whether this push replaces everything that a change may have touched. */
    private boolean completes(IncompleteChange change, boolean prunes) {
        List<KeyValue> remaining = kept.stream()
                .filter(entry -> !prunes || isExcluded(entry.key().text()))
                .toList();
        if (change.isWiderThan(prefix.text()) || change.directories().stream().anyMatch(this::isExcluded)) {
            return false;
        }
        if (change.isNarrowerThan(prefix.text())) {
            return remaining.stream().map(KeyValue::key).noneMatch(change::contains)
                    && ((prunes && exclusions.isEmpty()) || fileKeys.stream().anyMatch(change::contains));
        }
        // This may be a repetition, which must be able to keep the same keys. Without --prune, it has a file in each
        // marked directory.
        Set<String> covered =
                fileKeys.stream().map(Markers::directoryOf).collect(Collectors.toCollection(HashSet::new));
        covered.add(prefix.text());
        return remaining.stream().noneMatch(change::mayHaveWritten)
                && (prunes || covered.containsAll(change.directories()));
    }

    /** Returns whether a push leaves an entry to other clients, even with {@code --prune}. */
    boolean isForeign(KeyValue entry) {
        Key key = entry.key();
        if (Markers.isMarker(key)) {
            return isExcluded(Markers.directoryOf(key)) || untouched.stream().anyMatch(change -> change.contains(key));
        }
        return !fileKeys.contains(key) && (entry.lease() != 0 || isExcluded(key.text()));
    }

    /** Prints the changes, but not the values of excluded and {@code hidden} keys. */
    void print(DifferencePrinter printer, Predicate<Key> hidden) throws IOException {
        for (Decision decision : decisions) {
            String reason = decision.skipReason();
            boolean isHidden =
                    EXCLUDED.equals(reason) || hidden.test(decision.difference().key());
            DifferencePrinter chosen = isHidden ? printer.withoutValues() : printer;
            if (reason == null) {
                chosen.print(decision.difference());
            } else {
                chosen.printSkipped(decision.difference(), reason);
            }
        }
    }

    private Stream<Difference> writes() {
        return decisions.stream()
                .filter(decision -> decision.skipReason() == null)
                .map(Decision::difference);
    }

    void addTo(WritePlan plan) throws IOException {
        for (Difference write : writes().toList()) {
            plan.add(write);
        }
    }

    long skipped() {
        return decisions.size() - writes().count();
    }
}
